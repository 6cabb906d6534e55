package io.cartwheel.cluster.coordinate;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Reservation;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.shard.LeaseStatus;
import io.cartwheel.cluster.version.Reading;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A gateway's coordinator. The requests that are under way when a lease ends must end before the
 * next one begins, so most of them fail. This repeats those that have had no effect, under the new
 * lease. The front end begins no command meanwhile, which bounds their number. Safe for use by all
 * threads.
 *
 * <p>Scans are not repeated: a script may be waiting for one, and the lease for that script.
 */
@NullMarked
public record LeaseRetries(Coordinator behind, LeaseStatus lease, EventLoop control)
    implements Coordinator {
  private static final long POLL_MILLIS = 10;

  @Override
  public void get(GetRequest request, Consumer<Result<Reading>> done) {
    behind.get(request, retrying(() -> get(request, done), done));
  }

  @Override
  public <R> void write(WriteRequest<R> request, Consumer<Result<R>> done) {
    behind.write(request, retrying(() -> write(request, done), done));
  }

  @Override
  public <R> void query(QueryRequest<R> request, Consumer<Result<R>> done) {
    behind.query(request, retrying(() -> query(request, done), done));
  }

  @Override
  public <R> void transact(TransactionRequest<R> request, Consumer<Result<R>> done) {
    Runnable retry =
        () -> {
          // A transaction can fail with or without its permit.
          request.permit().release();
          request.permit().acquire(() -> transact(request, done));
        };
    behind.transact(request, retrying(retry, done));
  }

  private <R> Consumer<Result<R>> retrying(Runnable retry, Consumer<Result<R>> done) {
    long term = lease.term();
    return result -> {
      if (isUnexecuted(result.failure()) && (lease.isAwaited() || lease.term() != term)) {
        control.execute(() -> awaitLease(retry, () -> done.accept(result)));
      } else {
        done.accept(result);
      }
    };
  }

  private static boolean isUnexecuted(@Nullable Failure failure) {
    return failure instanceof Failure.NotReady
        || (failure instanceof Failure.NoQuorum none && !none.mayTakeEffect());
  }

  private void awaitLease(Runnable retry, Runnable fail) {
    if (lease.isAwaited()) {
      control.schedule(POLL_MILLIS, () -> awaitLease(retry, fail));
    } else if (lease.isMissing()) {
      fail.run();
    } else {
      retry.run();
    }
  }

  @Override
  public Reservation reserve(Caller caller, long holdMillis) {
    return behind.reserve(caller, holdMillis);
  }

  @Override
  public void expect(List<Key> keys) {
    behind.expect(keys);
  }

  @Override
  public void scan(ScanRequest request, Consumer<Result<ScanPage>> done) {
    behind.scan(request, done);
  }

  @Override
  public void countKeys(PartitionSet partitions, Consumer<Result<List<KeyCount>>> done) {
    behind.countKeys(partitions, done);
  }

  @Override
  public void randomKey(
      int database, PartitionSet partitions, Consumer<Result<byte @Nullable []>> done) {
    behind.randomKey(database, partitions, done);
  }

  @Override
  public void copies(CopiesRequest request, Consumer<Result<Copies>> done) {
    behind.copies(request, done);
  }

  @Override
  public void onLookedUp(Key key, boolean exists) {
    behind.onLookedUp(key, exists);
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return behind.keyspaceOf(key);
  }

  @Override
  public int copiesOf(Key key) {
    return behind.copiesOf(key);
  }

  @Override
  public long nowMillis() {
    return behind.nowMillis();
  }

  @Override
  public boolean isAskingForTime() {
    return behind.isAskingForTime();
  }

  @Override
  public boolean awaitsLease() {
    return lease.isAwaited();
  }
}
