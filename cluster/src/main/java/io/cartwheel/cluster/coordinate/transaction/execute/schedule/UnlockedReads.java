package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.bulk.SkippedKeys;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.UnlockedAttempt;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a shard's transactions run as an {@link UnlockedAttempt}, and when they give
 * that up and lock their keys. On the shard's loop only, except where noted.
 */
@NullMarked
final class UnlockedReads {
  /** After so many conflicts a reader locks, so that writers cannot starve it. */
  private static final int ATTEMPTS = 2;

  /** A large or unsuitable key wastes one attempt in this time. */
  private static final long UNSUITABLE_NANOS = 2_000_000_000;

  /** Short, because readers take turns meanwhile, also if the writers have gone. */
  private static final long CONTENDED_NANOS = 100_000_000;

  private final ExecutorShard executor;
  private final RequestShard shard;
  private final Consumer<BatchMember<?>> lockingPath;
  private final SkippedKeys skipped = new SkippedKeys();

  UnlockedReads(ExecutorShard executor, Consumer<BatchMember<?>> lockingPath) {
    this.executor = executor;
    this.shard = executor.shard();
    this.lockingPath = lockingPath;
  }

  /** Whether the request is worth an attempt, by its first key; from any thread. */
  boolean mayTake(TransactionRequest<?> request) {
    if (!request.isLikelyReadOnly() || request.keys().size() > UnlockedAttempt.MAX_KEYS) {
      return false;
    }
    KeyReplicas first = KeyReplicas.of(shard.ring(), firstKeyOf(request));
    return executor.reader().canRead(first, first.policy().read());
  }

  /** A script need not declare any. */
  private static Key firstKeyOf(TransactionRequest<?> request) {
    return request.keys().isEmpty() ? Key.EMPTY : request.keys().get(0);
  }

  void submit(BatchMember<?> member) {
    List<Key> keys = member.request().keys();
    long nowNanos = shard.time().machineNanos();
    boolean isSkipped = keys.isEmpty() && skipped.contains(Key.EMPTY, nowNanos);
    for (int k = 0; k < keys.size() && !isSkipped; k++) {
      isSkipped = skipped.contains(keys.get(k), nowNanos);
    }
    // The locking path queues what is too much, and leaves room for the shard's other requests.
    if (isSkipped || shard.underWay().count() >= shard.settings().limits().requestsInFlight() / 2) {
      lockingPath.accept(member);
    } else {
      attempt(member, 1);
    }
  }

  private void attempt(BatchMember<?> member, int number) {
    new UnlockedAttempt(executor, member, (why, key) -> onFailed(member, number, why, key)).start();
  }

  private void onFailed(
      BatchMember<?> member, int number, UnlockedAttempt.Why why, @Nullable Key key) {
    boolean isConflict = why == UnlockedAttempt.Why.CONFLICT;
    if (isConflict) {
      shard.metrics().transactions.staleReads.inc();
    }
    if (isConflict && number < ATTEMPTS) {
      attempt(member, number + 1);
      return;
    }
    if (key != null) {
      // Only the declared keys are known in advance.
      skipped.add(
          member.request().keys().contains(key) ? key : firstKeyOf(member.request()),
          shard.time().machineNanos(),
          why == UnlockedAttempt.Why.UNSUITABLE ? UNSUITABLE_NANOS : CONTENDED_NANOS);
    }
    lockingPath.accept(member);
  }
}
