package io.cartwheel.cluster.kit;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.hints.HintBudget;
import io.cartwheel.cluster.replica.rows.PeerUpdates;
import io.cartwheel.cluster.replica.rows.RowLimits;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.RowWalk;
import io.cartwheel.cluster.replica.rows.Walker;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.BackgroundThrottle;
import io.cartwheel.cluster.shard.InSyncState;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Sender;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.version.DotAllocator;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VectorLimit;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/** What the tests of one shard's rows stand on, in virtual time. */
public final class OneShard {
  /** Keys that begin with "always:" are synced at once, those with "no:" never. */
  public static final Keyspaces KEYSPACES =
      new Keyspaces(
          List.of(
              keyspace("", Keyspace.Fsync.EVERYSEC),
              keyspace("always:", Keyspace.Fsync.ALWAYS),
              keyspace("no:", Keyspace.Fsync.NO)));

  public static final int MAX_WAITING = 4;

  public final SimulatedTime time;
  public final FakeEventLoop loop;
  public final FakeEngine engine;
  public final MetricRegistry metrics = new MetricRegistry();
  public final List<StorageException> broken = new ArrayList<>();
  public final HybridClock clock;
  private final DotAllocator dots;
  public final Disk disk;
  public final RowStore rows;
  public final BackgroundThrottle surveyThrottle;
  public final Walker walker;

  /** How many tasks the threads for short rows have got. */
  public int readerTasks;

  private long requests;

  public OneShard(long seed) {
    this(seed, new FakeEngine());
  }

  /** On what an earlier shard left in its engine. */
  public OneShard(long seed, FakeEngine engine) {
    this(seed, engine, row -> row);
  }

  public OneShard(long seed, FakeEngine engine, UnaryOperator<Row> vectorLimit) {
    this(new SimulatedTime(seed), engine, vectorLimit, null);
  }

  /**
   * @param io null for one that takes some virtual milliseconds
   */
  public OneShard(
      SimulatedTime time, FakeEngine engine, UnaryOperator<Row> vectorLimit, Executor io) {
    this(time, engine, vectorLimit, io, Unbounded.rowLimits(MAX_WAITING, 0));
  }

  /** On an empty engine, with these limits. */
  public OneShard(long seed, RowLimits limits) {
    this(new SimulatedTime(seed), new FakeEngine(), row -> row, null, limits);
  }

  private OneShard(
      SimulatedTime time,
      FakeEngine engine,
      UnaryOperator<Row> vectorLimit,
      Executor io,
      RowLimits limits) {
    this.time = time;
    this.engine = engine;
    this.surveyThrottle = new BackgroundThrottle(time::monotonicNanos);
    this.loop = time.newLoop();
    this.clock = new HybridClock(time);
    this.dots = new DotAllocator(time.newRandom(), time.newRandom().nextLong());
    this.disk = newDisk(engine, io == null ? time.newExecutor(1, 5) : io);
    this.walker = new Walker(loop, disk, surveyThrottle, 1);
    this.rows =
        new RowStore(
            loop,
            disk,
            KEYSPACES,
            (keyspace, before, row) -> vectorLimit.apply(row),
            limits,
            limits.newLargeRowCache(1));
  }

  /** The shard as its parts share it; they send nothing unless there is a sender. */
  public Shard in(Ring ring, Sender sender) {
    return new Shard(
        new Share(0, 1),
        loop,
        new Shard.Node(time, clock, ring, sender, ClusterThreshold.STANDARD),
        77L << 32);
  }

  /** All that a node with this shard has on the same disk; it does not see {@link #rows}. */
  public ReplicaService service(Shard shard, InSyncState inSync) {
    return service(shard, inSync, 0);
  }

  /** The same with caches. */
  public ReplicaService service(Shard shard, InSyncState inSync, long cacheBytes) {
    return new ReplicaService(
        new ReplicaService.Settings(
            shard.ring().table().partitions(),
            KEYSPACES,
            new VectorLimit(10, 0),
            30_000,
            Unbounded.rowLimits(100, cacheBytes)),
        disk,
        List.of(shard),
        inSync,
        new HintBudget(1 << 20, Unbounded.memory(), time, metrics),
        time.newRandom());
  }

  /** Its rows, to be walked in slices. */
  public RowWalk walk() {
    return new RowWalk(rows, disk, loop);
  }

  public RowSurvey survey(int partitions) {
    return new RowSurvey(new Share(0, 1), partitions, rows, disk, loop, walker);
  }

  private Disk newDisk(StorageEngine storage, Executor io) {
    return new Disk(
        storage,
        io,
        task -> onReader(io, task),
        ReadLimiter.NONE,
        time,
        new StorageMetrics(metrics, storage),
        broken::add);
  }

  private void onReader(Executor io, Runnable task) {
    readerTasks++;
    io.execute(task);
  }

  private static Keyspace keyspace(String prefix, Keyspace.Fsync fsync) {
    return new Keyspace(prefix, 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, fsync);
  }

  public static Key key(String name) {
    return new Key(name.getBytes(StandardCharsets.UTF_8));
  }

  /** The row after a write that has seen all of it. */
  public StoredRow overwritten(StoredRow row, String value) {
    return overwritten(row, value, Sibling.NO_EXPIRY);
  }

  /**
   * @param value null for a tombstone
   */
  public StoredRow overwritten(StoredRow row, String value, long expiryMillis) {
    return dots.stamp(row, row.row().context(), newValue(value, expiryMillis), clock);
  }

  private DotAllocator.NewValue newValue(String value, long expiryMillis) {
    byte[] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
    return new DotAllocator.NewValue(
        bytes, Sibling.STRING, expiryMillis, new RequestId(1, ++requests), false);
  }

  /** A row that somebody else has written. */
  public Row foreign(String value) {
    return overwritten(StoredRow.ABSENT, value).row();
  }

  /** The values of a row, separated by commas. */
  public static String text(StoredRow row) {
    return text(row.row());
  }

  public static String text(Row row) {
    List<String> values = new ArrayList<>();
    for (Sibling s : row.siblings()) {
      values.add(s.value() == null ? "-" : new String(s.value(), StandardCharsets.UTF_8));
    }
    return String.join(",", values);
  }

  /** Makes the row of a key cold. */
  public void evict(Key key) {
    engine.evict(StorageKey.bytesOf(key));
  }

  /** How often the disk was synced. */
  public int syncs() {
    return engine.syncs;
  }

  /** What the engine holds for the key. */
  public StoredRow onDisk(Key key) {
    return RecordDecoder.decode(engine.get(NodeStore.ROWS, StorageKey.bytesOf(key)));
  }

  /** Updates a row as a peer would; returns false if that is refused. */
  public boolean tryUpdate(EntryId id, PeerUpdates.Step step, Runnable stored) {
    return new PeerUpdates(rows).tryUpdate(id, 0, step, false, stored);
  }
}
