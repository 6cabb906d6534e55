package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all shards in the node's one storage engine, and the threads that may wait for it.
 * Measures what it does. The first failure breaks it for good: it tells the node, which stops. From
 * then on it commits nothing and answers nothing, because nobody can tell what the disk kept. Safe
 * for use by all threads.
 */
public final class Disk {
  /** An engine that could not be reached is not asked for the same again any sooner. */
  private static final long AGAIN_MILLIS = 200;

  private final StorageEngine engine;
  private final Executor io;
  private final Executor readers;
  private final ReadLimiter limiter;
  private final Clock clock;
  private final StorageMetrics metrics;
  private final Consumer<StorageException> onBroken;
  private final SharedSync shared;
  private final AtomicBoolean broken = new AtomicBoolean();

  /** Numbers the commits; those up to {@link #syncedUpTo} are on the disk. */
  private final AtomicLong commits = new AtomicLong();

  private final AtomicLong syncedUpTo = new AtomicLong();

  private final RefusedBatches refused = new RefusedBatches();

  private volatile long lastProgressNanos;
  private volatile LongConsumer onCommitted = bytes -> {};
  private volatile BooleanSupplier hasRoom = () -> true;

  /** What {@link StorageEngine#progress} said when a batch was last refused. */
  private final AtomicLong progress = new AtomicLong();

  /** The last commit with a row that must be on the disk within a second. */
  private final AtomicLong lastToSync = new AtomicLong();

  /**
   * @param engine with the tables of {@link NodeStore}
   * @param io runs what may wait for the disk; needs more threads than there are shards, because
   *     each shard may have a long walk under way. A task that throws has broken an invariant. The
   *     owner stops it before closing the engine
   * @param readers runs reads of short rows, if the engine has {@linkplain
   *     StorageEngine#readThreads a use for more threads}; stopped like {@code io}
   * @param onBroken stops the process; called once, on any thread
   */
  public Disk(
      StorageEngine engine,
      Executor io,
      Executor readers,
      ReadLimiter limiter,
      Clock clock,
      StorageMetrics metrics,
      Consumer<StorageException> onBroken) {
    this.engine = engine;
    this.io = io;
    this.readers = readers;
    this.limiter = limiter;
    this.clock = clock;
    this.metrics = metrics;
    this.onBroken = onBroken;
    this.lastProgressNanos = clock.monotonicNanos();
    this.shared = new SharedSync(io, this::sync);
  }

  /** Sets who is told the size of each committed batch, on the loop that commits it. */
  public void listen(LongConsumer listener) {
    onCommitted = listener;
  }

  /** Sets who is asked before each commit; a batch that is not admitted is {@link #STALLED}. */
  public void limitBy(BooleanSupplier admitsWrite) {
    hasRoom = admitsWrite;
  }

  public boolean isBroken() {
    return broken.get();
  }

  /** Breaks the disk: what it holds can no longer be relied on. */
  public void fail(StorageException failure) {
    if (broken.compareAndSet(false, true)) {
      onBroken.accept(failure);
    }
  }

  public StorageMetrics metrics() {
    return metrics;
  }

  public long nanos() {
    return clock.monotonicNanos();
  }

  /**
   * Decodes a {@link #record} at once; null if only the disk knows it, if it is the header of a
   * split string, or if the disk is broken.
   */
  public <T> @Nullable T getIfWarm(EntryId id, Function<byte @Nullable [], T> decoder) {
    try {
      byte[] stored = recordIfWarm(id);
      return stored == StorageEngine.COLD || SplitRecords.isHeader(stored)
          ? null
          : decoder.apply(stored);
    } catch (StorageException failure) {
      fail(failure);
      return null;
    }
  }

  /**
   * The stored row of a key, or of an element of an unpacked collection; may wait for the disk, so
   * on an I/O thread only.
   *
   * @throws StorageException for whoever runs {@link #onIo} to handle
   */
  public StoredRow get(EntryId id) {
    return rowOf(id, record(id));
  }

  /** The same, given the entry's {@link #record}. */
  public StoredRow rowOf(EntryId id, byte @Nullable [] record) {
    if (!SplitRecords.isHeader(record)) {
      return RecordDecoder.decode(record);
    }
    // The header is read again, so that it and its blocks are of one moment.
    byte[] place = StorageKey.bytesOf(id);
    StorageKey next = new StorageKey(Arrays.copyOf(place, place.length + 1));
    try (UnpackingIterator rows = snapshot(new StorageKey(place), next)) {
      return rows.next() ? rows.row() : StoredRow.ABSENT;
    }
  }

  /** The entry's own record, undecoded; null if there is none. */
  public byte @Nullable [] record(EntryId id) {
    return limiter.read(() -> engine.get(NodeStore.ROWS, StorageKey.bytesOf(id)));
  }

  /** The same at once; {@link StorageEngine#COLD} if only the disk knows, or it is broken. */
  public byte @Nullable [] recordIfWarm(EntryId id) {
    return ifWarm(NodeStore.ROWS, StorageKey.bytesOf(id));
  }

  /** About how many bytes all rows take; may wait for the disk. */
  public long rowBytes() {
    return engine.approximateSizeBytes(NodeStore.ROWS, null, null);
  }

  /**
   * Runs {@code work} on an I/O thread, and then {@code then} with its result on {@code loop}. If
   * the disk is broken, or breaks meanwhile, {@code then} is not called. Where the engine cannot be
   * reached, the work is run again from its beginning, until it can.
   */
  public <T> void onIo(DiskWork<T> work, EventLoop loop, Consumer<T> then) {
    on(io, work, loop, then);
  }

  /** Runs a task on an I/O thread, once; a failure of the engine breaks the disk. */
  public void execute(Runnable task) {
    io.execute(() -> {
      try {
        task.run();
      } catch (StorageException failure) {
        fail(failure);
      }
    });
  }

  /**
   * As {@link #onIo}, on one of the {@link #readThreads}, where it holds up no sync and no walk.
   */
  public <T> void onReader(DiskWork<T> work, EventLoop loop, Consumer<T> then) {
    on(readers, work, loop, then);
  }

  /** As {@link StorageEngine#readThreads}. */
  public int readThreads() {
    return engine.readThreads();
  }

  private <T> void on(Executor threads, DiskWork<T> work, EventLoop loop, Consumer<T> then) {
    threads.execute(() -> {
      if (isBroken()) {
        return;
      }
      T result;
      try {
        result = work.run();
      } catch (UnavailableException away) {
        // Others need this thread meanwhile: the log is synced by one of them.
        loop.schedule(AGAIN_MILLIS, () -> on(threads, work, loop, then));
        return;
      } catch (StorageException failure) {
        fail(failure);
        return;
      }
      loop.execute(() -> {
        if (!isBroken()) {
          then.accept(result);
        }
      });
    });
  }

  /**
   * Work that may wait for the disk, and fail with it. After an {@link UnavailableException} it may
   * be run again: a walk that it does not begin itself goes on from where it was.
   */
  public interface DiskWork<T> {
    T run();
  }

  /**
   * A snapshot of the rows in a range, as of now, however stored. Creating it does not wait for the
   * disk; walking it does. To be created on the loop of the range's shard: it may need two
   * iterators, and a commit between them could pack a collection so that its elements are in
   * neither.
   */
  public UnpackingIterator snapshot(StorageKey from, StorageKey to) {
    // The blocks of the last key may lie beyond the end.
    StorageKey end =
        StorageKey.entryAt(to.bytes()) instanceof ElementId last && !from.isAfter(Key.of(last))
            ? StorageKey.afterKeyOf(last)
            : to;
    if (!(StorageKey.entryAt(from.bytes()) instanceof ElementId within)) {
      return new UnpackingIterator(iterate(from, end), null, from, to, limiter);
    }
    byte[] head = StorageKey.bytesOf(Key.of(within));
    StorageIterator firstKey =
        engine.iterate(NodeStore.ROWS, head, Arrays.copyOf(head, head.length + 1));
    return new UnpackingIterator(iterate(from, end), firstKey, from, to, limiter);
  }

  /** The same for all rows of a pin; from any thread. */
  public UnpackingIterator snapshotAt(Pin pin) {
    StorageKey from = StorageKey.startOf(0);
    StorageIterator records = pin.scan(NodeStore.ROWS, from.bytes(), StorageKey.END.bytes());
    return new UnpackingIterator(records, null, from, StorageKey.END, limiter);
  }

  /** The records of a range as they are stored, with packs, headers and blocks; from any thread. */
  public StorageIterator records(StorageKey from, StorageKey to) {
    return new LimitedIterator(iterate(from, to), limiter);
  }

  private StorageIterator iterate(StorageKey from, StorageKey to) {
    // A collection is likely to be read again; a pass over many keys would only flush the cache.
    return from.position() == to.position()
        ? engine.iterate(NodeStore.ROWS, from.bytes(), to.bytes())
        : engine.scan(NodeStore.ROWS, from.bytes(), to.bytes());
  }

  /**
   * A page of an index, null if there is none; {@link StorageEngine#COLD} if only the disk knows,
   * or it is broken.
   */
  public byte @Nullable [] pageIfWarm(byte[] place) {
    return ifWarm(NodeStore.PAGES, place);
  }

  private byte @Nullable [] ifWarm(Table table, byte[] place) {
    try {
      return isBroken() ? StorageEngine.COLD : engine.getIfWarm(table, place);
    } catch (StorageException failure) {
      fail(failure);
      return StorageEngine.COLD;
    }
  }

  /** The same on an I/O thread, which may wait for the disk. */
  public byte @Nullable [] page(byte[] place) {
    return engine.get(NodeStore.PAGES, place);
  }

  /** Like {@link #snapshot}, for pages. */
  public StorageIterator snapshotOfPages(byte[] from, byte[] to) {
    return engine.iterate(NodeStore.PAGES, from, to);
  }

  /** A record in the table of the expiry index, or null; on an I/O thread. */
  public byte @Nullable [] expiryRecord(byte[] key) {
    return engine.get(NodeStore.EXPIRIES, key);
  }

  /** Like {@link #snapshot}, for the expiry index. */
  public StorageIterator snapshotOfExpiries(byte[] from, byte[] to) {
    return engine.iterate(NodeStore.EXPIRIES, from, to);
  }

  /** Like {@link #snapshot}, for all hints. */
  public StorageIterator snapshotOfHints() {
    return engine.iterate(NodeStore.HINTS, null, null);
  }

  /**
   * Takes a {@link #snapshot} and walks it on an I/O thread; again if the engine is unreachable.
   */
  public <T> void walk(
      StorageKey from,
      StorageKey to,
      Function<? super UnpackingIterator, T> walker,
      EventLoop loop,
      Consumer<T> then) {
    Runnable again = () -> loop.schedule(AGAIN_MILLIS, () -> walk(from, to, walker, loop, then));
    UnpackingIterator snapshot;
    try {
      snapshot = snapshot(from, to);
    } catch (UnavailableException away) {
      again.run();
      return;
    } catch (StorageException failure) {
      fail(failure);
      return;
    }
    DiskWork<Runnable> work =
        () -> {
          try (snapshot) {
            T result = walker.apply(snapshot);
            return () -> then.accept(result);
          } catch (UnavailableException away) {
            return again;
          }
        };
    onIo(work, loop, Runnable::run);
  }

  public SummaryStore summaries() {
    return new SummaryStore(engine);
  }

  public WriteBatch newBatch() {
    return engine.newBatch();
  }

  /** What {@link #commit} returns if the disk is broken and nothing is known of the batch. */
  public static final long BROKEN = -1;

  /** What {@link #commit} returns if the engine takes no writes now; nothing was written. */
  public static final long STALLED = -2;

  /** What {@link #commit} returns if other batches have waited for longer; nothing was written. */
  public static final long QUEUED = -3;

  /**
   * Writes a batch; on a loop. Waits neither for the disk nor for the engine's background work.
   * Batches that the engine has not taken come in the order of their first attempts: where it takes
   * little at a time, a shard would else find others before it again and again.
   *
   * @param batch after {@link #STALLED} or {@link #QUEUED} to be tried again until it is taken; it
   *     may have grown
   * @param toSync whether the batch holds a row that must be on the disk within a second
   * @return the number of this commit, {@link #BROKEN}, {@link #STALLED}, or {@link #QUEUED}
   */
  public long commit(WriteBatch batch, boolean toSync) {
    if (isBroken()) {
      return BROKEN;
    }
    WriteBatch first = refused.first();
    if (first != null && first != batch) {
      refused.add(batch);
      return QUEUED;
    }
    long begun = clock.monotonicNanos();
    int rows = batch.size();
    int bytes = batch.end();
    try {
      if (!hasRoom.getAsBoolean() || !engine.tryWrite(batch, Durability.BUFFERED)) {
        long now = engine.progress();
        if (progress.getAndSet(now) != now) {
          lastProgressNanos = begun;
        }
        refused.add(batch);
        return STALLED;
      }
    } catch (StorageException failure) {
      fail(failure);
      return BROKEN;
    }
    if (first != null) {
      refused.removeFirst();
    }
    lastProgressNanos = begun;
    metrics.commitMicros.update(microsSince(begun));
    metrics.commitRows.update(rows);
    onCommitted.accept(bytes);
    long number = commits.incrementAndGet();
    if (toSync) {
      lastToSync.accumulateAndGet(number, Math::max);
    }
    return number;
  }

  /** When the engine last took a batch, of whatever shard, or came nearer to taking one. */
  public long lastProgressNanos() {
    return lastProgressNanos;
  }

  /** The number of the last commit, of whatever shard. */
  public long lastCommit() {
    return commits.get();
  }

  /** Whether a commit is on the disk by now. */
  public boolean isSynced(long commit) {
    return commit <= syncedUpTo.get();
  }

  /** The number of the last commit that is on the disk. */
  public long syncedCommits() {
    return syncedUpTo.get();
  }

  /** Whether a row is waiting that must be on the disk within a second. */
  boolean isSyncDue() {
    return lastToSync.get() > syncedUpTo.get();
  }

  /** As {@link SharedSync#await}. */
  public void afterSync(EventLoop loop, Runnable then) {
    shared.await(
        loop,
        () -> {
          if (!isBroken()) {
            then.run();
          }
        });
  }

  /**
   * Brings everything that was committed before to the disk.
   *
   * @return false if the disk is broken
   */
  public boolean sync() {
    if (isBroken()) {
      return false;
    }
    long committed = commits.get();
    long begun = clock.monotonicNanos();
    try {
      engine.sync();
    } catch (StorageException failure) {
      fail(failure);
      return false;
    }
    metrics.syncMicros.update(microsSince(begun));
    syncedUpTo.accumulateAndGet(committed, Math::max);
    return true;
  }

  public long microsSince(long begunNanos) {
    return TimeUnit.NANOSECONDS.toMicros(clock.monotonicNanos() - begunNanos);
  }
}
