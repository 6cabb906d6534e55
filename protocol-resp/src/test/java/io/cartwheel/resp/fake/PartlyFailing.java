package io.cartwheel.resp.fake;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.version.Reading;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/** A coordinator that fails requests for some keys, always or a few times. */
public final class PartlyFailing implements Coordinator {
  private record Fault(Failure failure, int times) {}

  private final Coordinator healthy;
  private final Map<String, Fault> faults = new TreeMap<>();

  /** Told of the keys of each write and query before it is carried out. */
  public volatile Consumer<List<? extends EntryId>> beforeWrite = request -> {};

  /** Told of the update of each write. */
  public volatile Consumer<Update<?>> onWrite = update -> {};

  /** Is given each answer to a write, and may hold it back. */
  public volatile Executor answers = Runnable::run;

  /** Is given each read of a key, and may hold it back. */
  public volatile Executor reads = Runnable::run;

  /** Pages of a scan end after this many keys, as if they had met many tombstones. */
  public volatile int maxPageKeys = Integer.MAX_VALUE;

  /** So many of the next counts find the owners still scanning. */
  public final AtomicInteger unfinishedCounts = new AtomicInteger();

  /** Is given each scan, and may return a failure for it. */
  public volatile Function<ScanRequest, Failure> onScan = request -> null;

  public final AtomicInteger transactions = new AtomicInteger();

  public PartlyFailing(Coordinator healthy) {
    this.healthy = healthy;
  }

  public synchronized void fail(String key, Failure failure, int times) {
    faults.put(key, new Fault(failure, times));
  }

  private synchronized Failure next(Key key) {
    String name = key.toString();
    Fault fault = faults.get(name);
    if (fault == null || fault.times == 0) {
      return null;
    }
    faults.put(name, new Fault(fault.failure, fault.times - 1));
    return fault.failure;
  }

  @Override
  public void get(GetRequest request, Consumer<Result<Reading>> done) {
    Failure failure = next((Key) request.entry());
    if (failure == null) {
      reads.execute(() -> healthy.get(request, done));
    } else {
      done.accept(new Result<>(null, failure));
    }
  }

  @Override
  public <R> void write(WriteRequest<R> request, Consumer<Result<R>> done) {
    onWrite.accept(request.update());
    run(request.entries(), to -> healthy.write(request, to), done);
  }

  @Override
  public <R> void query(QueryRequest<R> request, Consumer<Result<R>> done) {
    run(request.keys(), to -> healthy.query(request, to), done);
  }

  @Override
  public <R> void transact(TransactionRequest<R> request, Consumer<Result<R>> done) {
    transactions.incrementAndGet();
    run(request.keys(), to -> healthy.transact(request, to), done);
  }

  private <R> void run(
      List<? extends EntryId> keys,
      Consumer<Consumer<Result<R>>> request,
      Consumer<Result<R>> done) {
    beforeWrite.accept(keys);
    Failure failure = keys.isEmpty() ? null : next((Key) keys.get(0));
    if (failure == null) {
      request.accept(result -> answers.execute(() -> done.accept(result)));
    } else {
      done.accept(new Result<>(null, failure));
    }
  }

  @Override
  public void scan(ScanRequest request, Consumer<Result<ScanPage>> done) {
    Failure failure = onScan.apply(request);
    if (failure != null) {
      done.accept(new Result<>(null, failure));
      return;
    }
    healthy.scan(
        new ScanRequest(
            request.database(),
            request.from(),
            request.to(),
            Math.min(request.limit(), maxPageKeys),
            request.granularityBits(),
            request.misses(),
            request.partitions(),
            request.types(),
            request.filter(),
            request.includesHidden(),
            request.prefix(),
            request.names(),
            request.holdsLocks()),
        done);
  }

  @Override
  public void countKeys(PartitionSet partitions, Consumer<Result<List<KeyCount>>> done) {
    if (unfinishedCounts.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
      done.accept(new Result<>(null, Failure.NotReady.COUNTING));
    } else {
      healthy.countKeys(partitions, done);
    }
  }

  @Override
  public void randomKey(int database, PartitionSet partitions, Consumer<Result<byte[]>> done) {
    healthy.randomKey(database, partitions, done);
  }

  @Override
  public void copies(CopiesRequest request, Consumer<Result<Copies>> done) {
    healthy.copies(request, done);
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return healthy.keyspaceOf(key);
  }

  @Override
  public int copiesOf(Key key) {
    return healthy.copiesOf(key);
  }

  @Override
  public long nowMillis() {
    return healthy.nowMillis();
  }

  @Override
  public void expect(List<Key> keys) {}
}
