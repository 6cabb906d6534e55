package io.cartwheel.resp.fake;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction of an {@link InMemoryCoordinator}. A key that it has not declared must be fetched
 * first, and a rollback restores the keys. It is not isolated: each command takes effect at once.
 */
final class InMemoryTransaction<R> implements TransactionRun<R> {
  private final InMemoryCoordinator store;
  private final RequestId id;
  private final long nowMillis;
  private final Consumer<Result<R>> done;
  private final Set<Key> locked;
  private final Set<Key> wanted = new HashSet<>();
  private final Map<Key, Runnable> restorers = new HashMap<>();
  private int owners = Result.NOT_WRITTEN;

  /** Null unless the run has been aborted. */
  private Failure failure;

  InMemoryTransaction(
      InMemoryCoordinator store,
      RequestId id,
      TransactionRequest<R> request,
      Consumer<Result<R>> done) {
    this.store = store;
    this.id = id;
    this.nowMillis = store.nowMillis();
    this.locked = new HashSet<>(request.keys());
    this.done = done;
  }

  @Override
  public RequestId id() {
    return id;
  }

  @Override
  public long nowMillis() {
    return nowMillis;
  }

  @Override
  public <T> Result<T> tryExecute(List<Key> keys, Update<T> update) {
    if (keys.isEmpty() || Set.copyOf(keys).size() < keys.size()) {
      throw new AssertionError("a command on the keys " + keys);
    }
    if (!locked.containsAll(keys)) {
      expect(keys);
      return null;
    }
    keys.forEach(key -> restorers.computeIfAbsent(key, store::restorerOf));
    Result<T> result = store.runInTransaction(keys, update, nowMillis);
    owners = Math.max(owners, result.owners());
    failure = failure != null ? failure : result.failure();
    return failure == null ? result : new Result<>(null, new Failure.Aborted());
  }

  @Override
  public void fetch(Runnable ready) {
    locked.addAll(wanted);
    wanted.clear();
    ForkJoinPool.commonPool().execute(ready);
  }

  @Override
  public void validate(Runnable ready) {
    ready.run();
  }

  @Override
  public boolean expect(List<Key> keys) {
    wanted.addAll(keys);
    return locked.containsAll(keys);
  }

  @Override
  public boolean isAborted() {
    return failure != null;
  }

  @Override
  public long sizeBytes() {
    return 0;
  }

  @Override
  public long limitBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public void reserve(long bytes) {
    // The fake has memory for everything.
  }

  @Override
  public void commit(R result) {
    if (isAborted()) {
      rollback(result);
    } else {
      done.accept(new Result<>(result, null, owners));
    }
  }

  @Override
  public void rollback(R result) {
    restorers.values().forEach(Runnable::run);
    done.accept(new Result<>(failure == null ? result : null, failure));
  }

  @Override
  public <T> @Nullable Result<T> tryExecuteShared(List<Key> keys, Update<T> update) {
    return tryExecute(keys, update);
  }

  @Override
  public boolean tryBeginCommand(long arrivalMicros) {
    return true;
  }

  @Override
  public void requireNoEarlierChanges() {
    // Each transaction runs alone.
  }

  /** Its changes are in the store at once, and so in every count. */
  @Override
  public boolean existedBefore(Key key) {
    AtomicBoolean exists = new AtomicBoolean();
    store.get(new Coordinator.GetRequest(key, 0), result -> exists.set(result.value().exists()));
    return exists.get();
  }

  @Override
  public void abort() {
    failure = new Failure.Aborted();
  }
}
