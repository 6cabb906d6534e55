package io.cartwheel.resp.fake;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.kit.MillisClock;
import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.DotAllocator;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.collection.Together;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A whole cluster in a map: a single replica, always current, that stamps and reads like the real
 * ones, so that siblings and tokens behave. It answers before it returns, in the caller's thread,
 * and can be made to fail the next requests.
 */
public final class InMemoryCoordinator implements Coordinator {
  /** How many partitions the ring has that it stands for. */
  public static final int PARTITIONS = 16;

  private static final int SIBLING_LIMIT = 100;
  private static final int MAX_BYTES = 64 << 20;

  /** A command that needs more has forgotten to fetch its elements together. */
  private static final int MAX_RUNS = 200;

  /** How often an update has been run on drafts. */
  public final AtomicLong runsOnDrafts = new AtomicLong();

  /** The elements that completed runs have read or changed. */
  public final AtomicLong work = new AtomicLong();

  public volatile int clusterVersion = DataFormat.SUPPORTED.newest();

  /** Says whose turn it is. */
  public volatile BlockingQueues lines = BlockingQueues.NONE;

  private final TreeMap<Key, StoredRow> rows = new TreeMap<>();
  private final Map<Key, InMemoryKey> collections = new HashMap<>();
  private final Keyspaces keyspaces;
  private final Update.Decoder decoder;
  private final HybridClock clock;
  private long process = 1;
  private DotAllocator dots = new DotAllocator(new SplittableRandom(process), process);
  private final AtomicLong requests = new AtomicLong();
  private final int copies;
  private Failure failure;
  public volatile WriteRequest<?> lastWrite;
  public volatile TransactionRequest<?> lastTransaction;

  /** Its place in the preference list of every key. */
  public volatile int place;

  /** Hears of each row that a command on elements stores. */
  public volatile Consumer<Draft.Made> onMade = made -> {};

  /** How many owners hold what is asked about; two have stored a write when it is acknowledged. */
  public volatile ToIntFunction<CopiesRequest> holders = request -> 2;

  /** Three copies, siblings shown, the machine's clock. */
  public InMemoryCoordinator(Update.Decoder decoder) {
    this(
        decoder,
        new Keyspaces(
            List.of(
                new Keyspace(
                    "", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC))),
        new MillisClock() {
          @Override
          public long wallMillis() {
            return System.currentTimeMillis();
          }

          @Override
          public long monotonicNanos() {
            return System.nanoTime();
          }
        },
        3);
  }

  public InMemoryCoordinator(Update.Decoder decoder, Keyspaces keyspaces, Clock clock, int copies) {
    this.decoder = decoder;
    this.keyspaces = keyspaces;
    this.clock = new HybridClock(clock);
    this.copies = copies;
  }

  /** The row is gone, as a tombstone is once it has been reaped. */
  public synchronized void reap(Key key) {
    rows.remove(key);
  }

  /** How many snapshots of collections it keeps. */
  public synchronized int snapshots() {
    return collections.values().stream().mapToInt(InMemoryKey::snapshots).sum();
  }

  /** It goes on as another process, with other actors. */
  public synchronized void restartAs(long next) {
    process = next;
    dots = new DotAllocator(new SplittableRandom(process), process);
  }

  /** Merges all rows of the other side of a cut, which must be {@linkplain #restartAs another}. */
  public synchronized void learnFrom(InMemoryCoordinator other) {
    other.rows.forEach(
        (key, row) -> rows.put(key, rows.getOrDefault(key, StoredRow.ABSENT).merge(row.row())));
    other.collections.forEach(
        (key, theirs) -> collections.computeIfAbsent(key, InMemoryKey::new).learnFrom(theirs));
  }

  /** How many writes and queries there have been. */
  public long requests() {
    return requests.get();
  }

  /** From now on every request fails like this; null ends it. */
  public synchronized void failWith(Failure reason) {
    failure = reason;
  }

  @Override
  public void get(GetRequest request, Consumer<Result<Reading>> done) {
    done.accept(getNow(request));
  }

  private synchronized Result<Reading> getNow(GetRequest request) {
    return failure != null
        ? new Result<>(null, failure)
        : new Result<>(reading((Key) request.entry()), null);
  }

  @Override
  public <R> void write(WriteRequest<R> request, Consumer<Result<R>> done) {
    lastWrite = request;
    done.accept(
        request.update().traits().has(Trait.USES_UNDECLARED_KEYS)
            ? transactNow(
                request.entries().stream().map(Key.class::cast).toList(), request.update())
            : decoded(writeNow(request), request.update()));
  }

  @Override
  public <R> void query(QueryRequest<R> request, Consumer<Result<R>> done) {
    done.accept(
        request.update().traits().has(Trait.USES_UNDECLARED_KEYS)
            ? transactNow(request.keys(), request.update())
            : decoded(queryNow(request), request.update()));
  }

  /** A transaction of one update. Here it holds no more than a step does. */
  private synchronized <R> Result<R> transactNow(List<Key> keys, Update<R> update) {
    if (failure != null) {
      return new Result<>(null, failure);
    }
    boolean isQuery = update.traits().access() == Access.QUERY;
    Result<R> result = onDrafts(keys, update.inTransaction()::execute, isQuery, nowMillis());
    return result.failure() instanceof Failure.TooLarge
        ? new Result<>(null, new Failure.TransactionTooLarge(MAX_BYTES))
        : result;
  }

  @Override
  public <R> void transact(TransactionRequest<R> request, Consumer<Result<R>> done) {
    lastTransaction = request;
    InMemoryTransaction<R> run = new InMemoryTransaction<>(this, nextId(), request, done);
    if (request.thread() == null) {
      request.body().accept(run);
    } else {
      request.thread().execute(() -> request.body().accept(run));
    }
  }

  /** Neither the update nor its result is encoded, as at the node that executes a transaction. */
  synchronized <R> Result<R> runInTransaction(List<Key> keys, Update<R> update, long nowMillis) {
    return failure != null
        ? new Result<>(null, failure)
        : onDrafts(keys, update::execute, false, nowMillis);
  }

  /** Returns what makes the key again what it is now. */
  public synchronized Runnable restorerOf(Key key) {
    StoredRow head = rows.get(key);
    InMemoryKey elements = collections.computeIfAbsent(key, InMemoryKey::new).copy();
    return () -> {
      synchronized (this) {
        rows.compute(key, (same, changed) -> head);
        collections.put(key, elements);
      }
    };
  }

  private RequestId nextId() {
    return new RequestId(process, requests.incrementAndGet());
  }

  /** Updates and results pass through their encodings, as they do at another node. */
  private static <R> Result<R> decoded(Result<byte[]> result, Update<R> update) {
    return new Result<>(
        result.failure() == null ? update.results().decode(result.value()) : null,
        result.failure(),
        result.owners());
  }

  private static <R> byte[] encodedResult(Update<R> update, WorkingSet keys) {
    R result = update.execute(keys);
    byte[] encoded = update.results().encode(result);
    if (update.results().sizeOf(result) < encoded.length) {
      throw new AssertionError("a result is longer than it says: " + result);
    }
    return encoded;
  }

  private synchronized Result<byte[]> queryNow(QueryRequest<?> request) {

    return failure != null
        ? new Result<>(null, failure)
        : run(request.keys(), request.update(), true);
  }

  private synchronized Result<byte[]> writeNow(WriteRequest<?> request) {
    if (failure != null) {
      return new Result<>(null, failure);
    }
    List<Key> keys = request.entries().stream().map(Key.class::cast).toList();

    if (request.update().traits().has(Trait.USES_ELEMENTS)) {
      return run(keys, request.update(), false);
    }
    WorkingSet values =
        WorkingSet.ofValues(keys.stream().map(this::reading).toList(), nowMillis(), false);
    byte[] reply;
    try {
      reply = encodedResult(decoder.decode(request.update().encode()), values);
    } catch (StepTooLarge tooMuch) {
      return new Result<>(null, new Failure.TooLarge());
    }
    List<Update.Change> changes = IntStream.range(0, keys.size()).mapToObj(values::change).toList();
    Map<Key, StoredRow> after = new TreeMap<>(rows.comparator());
    RequestId id = nextId();
    for (int i = 0; i < keys.size(); i++) {
      StoredRow stamped = apply(keys.get(i), changes.get(i), request, id);
      if (stamped.row().liveCount(nowMillis()) > SIBLING_LIMIT) {
        return new Result<>(null, new Failure.TooManySiblings(SIBLING_LIMIT));
      }
      boolean isOver =
          !changes.get(i).equals(Update.Change.NONE)
              && stamped.row().siblings().stream().noneMatch(Sibling::isCollection);
      after.put(
          keys.get(i),
          isOver
              ? new StoredRow(
                  stamped
                      .row()
                      .knowing(
                          stamped.row().elements().without(stamped.row().elements().written())),
                  stamped.mint())
              : stamped);
    }
    after.values().removeIf(StoredRow::isAbsent);
    rows.putAll(after);
    boolean isUnchanged = changes.stream().allMatch(Update.Change.NONE::equals);
    return new Result<>(reply, null, isUnchanged ? Result.NOT_WRITTEN : 2);
  }

  private Result<byte[]> run(List<Key> keys, Update<?> sent, boolean isQuery) {
    Update<?> update = decoder.decode(sent.encode());
    return onDrafts(keys, drafts -> encodedResult(update, drafts), isQuery, nowMillis());
  }

  private <R> Result<R> onDrafts(
      List<Key> keys, Function<WorkingSet, R> update, boolean isQuery, long nowMillis) {
    Map<Key, InMemoryKey> stored = new HashMap<>();
    RequestId id = nextId();
    for (int runs = 0; runs < MAX_RUNS; runs++) {
      ExecutionContext execution =
          new ExecutionContext(
              new ExecutionContext.Coordinator(dots, clock, place, MAX_BYTES, clusterVersion),
              id,
              nowMillis,
              lines);
      Function<Key, Draft> draftOf =
          key -> new Draft(stored.computeIfAbsent(key, this::withHead), keyspaceOf(key), execution);
      try {
        List<Draft> drafts = keys.stream().map(draftOf).toList();
        runsOnDrafts.incrementAndGet();
        R reply =
            update.apply(
                WorkingSet.ofTransaction(
                    drafts,
                    nowMillis,
                    false,
                    (others, reader) ->
                        Together.map(others, key -> read(draftOf.apply(key), reader))));
        List<Draft.Made> made =
            isQuery
                ? List.of()
                : drafts.stream().flatMap(draft -> draft.finish().stream()).toList();
        made.forEach(this::store);
        made.forEach(onMade);
        work.addAndGet(execution.work());
        return new Result<>(reply, null, made.isEmpty() ? Result.NOT_WRITTEN : 2);
      } catch (CacheMiss missing) {
        stored.values().forEach(InMemoryKey::fetch);
      } catch (StepTooLarge tooMuch) {
        return new Result<>(null, new Failure.TooLarge());
      }
    }
    throw new AssertionError("run " + MAX_RUNS + " times");
  }

  private static Draft read(Draft key, Consumer<Draft> reader) {
    reader.accept(key);
    return key;
  }

  private InMemoryKey withHead(Key key) {
    InMemoryKey stored = collections.computeIfAbsent(key, InMemoryKey::new);
    stored.store(key, rows.getOrDefault(key, StoredRow.ABSENT));
    return stored;
  }

  /** Merges one row of a collection from another replica. */
  public synchronized void learn(EntryId id, Row row) {
    if (id instanceof Key key) {
      rows.put(key, rows.getOrDefault(key, StoredRow.ABSENT).merge(row));
    } else {
      collections.computeIfAbsent(Key.of(id), InMemoryKey::new).learn(id, row);
    }
  }

  private void store(Draft.Made made) {
    collections.get(Key.of(made.id())).store(made.id(), made.after());
    if (made.id() instanceof Key key) {
      rows.put(key, made.after());
    }
  }

  private StoredRow apply(Key key, Update.Change change, WriteRequest<?> request, RequestId id) {
    StoredRow held = rows.getOrDefault(key, StoredRow.ABSENT);
    boolean rmw = false;
    VersionVector past = held.row().context();
    switch (request.kind()) {
      case PLAIN, ELEMENT_OVERWRITE -> {}
      case READ_MODIFY_WRITE -> rmw = true;
      case CONTEXT -> past = request.past();
    }
    if (change instanceof Update.Change.Put put) {
      StoredRow stamped =
          dots.stamp(
              held,
              past,
              new DotAllocator.NewValue(put.value(), put.type(), put.expiryMillis(), id, rmw),
              clock);
      return put.isIncrement() ? DotAllocator.counted(stamped, reading(key)) : stamped;
    }
    if (change instanceof Update.Change.Edit edit) {
      DotAllocator.NewValue value =
          new DotAllocator.NewValue(null, edit.type(), edit.expiryMillis(), id, rmw, edit.value());
      StoredRow stamped = dots.stamp(held, past, value, clock);
      return edit.isIncrement() ? DotAllocator.counted(stamped, reading(key)) : stamped;
    }
    if (change instanceof Update.Change.Delete) {
      return held.isAbsent() && past.isEmpty()
          ? held
          : dots.stamp(held, past, new DotAllocator.NewValue(null, (byte) 0, 0, id, rmw), clock);
    }
    return held;
  }

  @Override
  public void scan(ScanRequest request, Consumer<Result<ScanPage>> done) {
    done.accept(scanNow(request));
  }

  private synchronized Result<ScanPage> scanNow(ScanRequest request) {
    if (failure != null) {
      return new Result<>(null, failure);
    }
    List<Key> keys = new ArrayList<>();
    long lastRun = 0;
    for (Key key : rows.keySet()) {
      long position = key.position();
      if (Long.compareUnsigned(position, request.from()) < 0) {
        continue;
      }
      if (request.to() != 0 && Long.compareUnsigned(position, request.to()) >= 0) {
        break;
      }
      long run = runOf(position, request.granularityBits());
      if (keys.size() >= request.limit() && run != lastRun) {
        return new Result<>(new ScanPage(keys, run), null);
      }
      if (Database.contains(request.database(), key)
          && request.partitions().contains(key.partition(PARTITIONS))
          && (request.names() == null || request.names().test(key.bytes()))
          && reading(key).live().stream().anyMatch(value -> request.types().test(value.type()))) {
        keys.add(key);
      }
      lastRun = run;
    }
    return new Result<>(new ScanPage(keys, 0), null);
  }

  /** The first position with the same top bits. */
  private static long runOf(long position, int bits) {
    return bits == 0 ? 0 : position >>> (64 - bits) << (64 - bits);
  }

  @Override
  public void countKeys(PartitionSet partitions, Consumer<Result<List<KeyCount>>> done) {
    done.accept(countNow(partitions));
  }

  private synchronized Result<List<KeyCount>> countNow(PartitionSet partitions) {
    List<KeyCount> each =
        live(Database.ALL, partitions)
            .map(key -> new KeyCount(key.database(), 1, expires(key) ? 1 : 0))
            .toList();
    return new Result<>(KeyCount.byDatabase(each), failure);
  }

  private boolean expires(Key key) {
    return reading(key).live().stream().allMatch(s -> s.expiryMillis() != Sibling.NO_EXPIRY);
  }

  private Stream<Key> live(int database, PartitionSet of) {
    return rows.keySet().stream()
        .filter(key -> Database.contains(database, key))
        .filter(key -> of.contains(key.partition(PARTITIONS)) && reading(key).exists());
  }

  @Override
  public void randomKey(int database, PartitionSet partitions, Consumer<Result<byte[]>> done) {
    done.accept(randomKeyNow(database, partitions));
  }

  private synchronized Result<byte[]> randomKeyNow(int database, PartitionSet partitions) {
    return new Result<>(
        live(database, partitions).findFirst().map(Key::bytes).orElse(null), failure);
  }

  @Override
  public void copies(CopiesRequest request, Consumer<Result<Copies>> done) {
    done.accept(new Result<>(new Copies(holders.applyAsInt(request), null), null));
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return keyspaces.of(key);
  }

  @Override
  public int copiesOf(Key key) {
    return keyspaceOf(key).quorums(copies).n();
  }

  @Override
  public long nowMillis() {
    return clock.nowMillis();
  }

  @Override
  public void expect(List<Key> keys) {}

  private Reading reading(Key key) {
    StoredRow held = rows.getOrDefault(key, StoredRow.ABSENT);
    boolean newest = keyspaceOf(key).conflicts() == Keyspace.Conflicts.NEWEST;
    return Reading.of(held.row(), newest, nowMillis());
  }
}
