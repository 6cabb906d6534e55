package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Quorum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a node that wait for keys that are blocked, or of which too few owners are
 * reachable. A parked transaction is in no batch, and holds no lock, workspace or thread. One
 * {@link BlockedKeyProbe} at a time asks about each key, however many wait for it. Safe for use by
 * all threads.
 */
final class ParkedTransactions {
  private final Consumer<BatchMember<?>> resume;

  /** Looked up by key only, never iterated over. */
  private final Map<Key, Watch> watches = new HashMap<>();

  /** Changed under this object's monitor. While it is 0, transactions need no look-up. */
  private volatile int count;

  /**
   * @param resume takes a member whose key is no longer blocked, and which has its permit again
   */
  ParkedTransactions(Consumer<BatchMember<?>> resume) {
    this.resume = resume;
  }

  /**
   * Parks a member that has declared a key which is known to be blocked; returns whether it has.
   */
  boolean tryJoin(BatchMember<?> member) {
    Watch watch = count == 0 ? null : watchOf(member.request().keys());
    if (watch != null) {
      watch.shard.loop().execute(() -> park(watch.shard, member, watch.key));
    }
    return watch != null;
  }

  private synchronized @Nullable Watch watchOf(List<Key> keys) {
    return keys.stream().map(watches::get).filter(Objects::nonNull).findFirst().orElse(null);
  }

  /** On the shard's loop. */
  void park(RequestShard shard, BatchMember<?> member, Key key) {
    member.request().permit().release();
    if (!member.request().awaitsBlockedKeys()) {
      member.fail(shard, TransactionRequest.BLOCKED);
    } else if (!refuseInMinority(shard, member, key) && !tryAdd(shard, member, key)) {
      refuse(shard, member);
    }
  }

  /** Returns false if the missing owners may only have stalled. */
  private static boolean refuseInMinority(RequestShard shard, BatchMember<?> member, Key key) {
    KeyReplicas replicas = KeyReplicas.of(shard.ring(), key);
    AttemptResult refusal =
        FallbackRule.forLock(shard, replicas)
            .refusalOfMinority(replicas.owners(), replicas.policy().lock());
    if (refusal != null) {
      member.fail(shard, shard.failureOf(refusal, member.arrivalNanos(), false));
    }
    return refusal != null;
  }

  private synchronized boolean tryAdd(RequestShard shard, BatchMember<?> member, Key key) {
    if (count >= shard.settings().limits().requestsInFlight()) {
      return false;
    }
    count++;
    watches.computeIfAbsent(key, any -> new Watch(shard, key).start()).members.add(member);
    return true;
  }

  /** Takes members out of a watch, which ends with its last one. On the watch's loop. */
  private synchronized List<BatchMember<?>> remove(Watch watch, Predicate<BatchMember<?>> which) {
    List<BatchMember<?>> removed = new ArrayList<>();
    watch.members.removeIf(member -> which.test(member) && removed.add(member));
    count -= removed.size();
    if (watch.members.isEmpty()) {
      watches.remove(watch.key, watch);
      watch.stop();
    }
    return removed;
  }

  private static void refuse(RequestShard shard, BatchMember<?> member) {
    member.fail(shard, shard.failureOf(AttemptResult.BLOCKED, member.arrivalNanos(), false));
  }

  /** Polls one key. Most locks are decided within a round trip, so the first pauses are short. */
  private final class Watch {
    private final RequestShard shard;
    private final Key key;
    private final List<BatchMember<?>> members = new ArrayList<>();
    private int probes;

    /** Since when too few owners are reachable, by the machine's clock. */
    private long minorityNanos = Batch.NO_FAULT;

    private boolean isStopped;

    Watch(RequestShard shard, Key key) {
      this.shard = shard;
      this.key = key;
    }

    Watch start() {
      probeLater();
      return this;
    }

    void stop() {
      isStopped = true;
    }

    private void probeLater() {
      CoordinatorSettings settings = shard.settings();
      long pauseMillis =
          Backoff.doubled(settings.lockPollMillis(), probes++, settings.replicaTimeoutMillis());
      shard.loop().schedule(pauseMillis, this::probe);
    }

    private void probe() {
      AttemptResult minority = shard.minorityRefusal(key);
      if (minority == null) {
        minorityNanos = Batch.NO_FAULT;
        BlockedKeyProbe.start(shard, key, this::onProbed);
        return;
      }
      minorityNanos = Math.min(minorityNanos, shard.time().machineNanos());
      KeyReplicas replicas = KeyReplicas.of(shard.ring(), key);
      FallbackRule rule = FallbackRule.forLock(shard, replicas);
      Quorum quorum = replicas.policy().lock();
      boolean haveFailed = rule.refusalOfMinority(replicas.owners(), quorum) != null;
      boolean mayHaveStalled = rule.isAwaitingOwners(replicas.owners(), quorum);
      for (BatchMember<?> member :
          remove(this, one -> haveFailed || (!mayHaveStalled && isOutOfPatience(one)))) {
        member.fail(shard, shard.failureOf(minority, member.arrivalNanos(), false));
      }
      if (!isStopped) {
        probeLater();
      }
    }

    private boolean isOutOfPatience(BatchMember<?> member) {
      return shard
          .time()
          .isOutOfPatience(Math.max(minorityNanos, member.arrivalNanos()), Batch.PATIENCE);
    }

    private void onProbed(boolean isBlocked) {
      Predicate<BatchMember<?>> isOverdue =
          member -> !shard.time().mayAwaitLock(member.arrivalNanos());
      for (BatchMember<?> member : remove(this, isBlocked ? isOverdue : any -> true)) {
        if (isOverdue.test(member)) {
          refuse(shard, member);
        } else {
          member.request().permit().acquire(() -> resume.accept(member));
        }
      }
      if (!isStopped) {
        probeLater();
      }
    }
  }
}
