package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.VoteMessages;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.RecentCalls;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of {@link LockRecovery} for an attempt's strict keys. Silence decides nothing
 * here. The locks end without the attempt's rows only if it is <em>settled</em>: it can never
 * commit, or a majority has its rows. That is so if its executor says it, or if all witnesses have
 * fenced it.
 */
final class StrictRecovery extends Operation {
  /** The keys count as blocked after so many request timeouts without an executor at work. */
  private static final int BLOCKED_TIMEOUTS = 3;

  private final Attempt attempt;
  private final AwaitedNodes awaited;
  private final Supplier<List<Key>> keys;
  private final Runnable release;
  private final Consumer<Boolean> onBlocked;
  private final RecentCalls calls;
  private final Set<NodeName> denied = new TreeSet<>();
  private final Set<NodeName> abstained = new TreeSet<>();
  private boolean hasExecutorAbstained;

  /** When the executor was last at work on the attempt. */
  private long heardNanos;

  private int blockedKeys;
  private boolean isBlocked;

  /** Null until the attempt is settled. */
  private @Nullable LockRepair repair;

  /**
   * @param keys the strict keys that the attempt holds at this shard
   * @param onBlocked told when the executor goes missing, and when it is found at work again
   */
  StrictRecovery(
      RequestShard shard,
      Attempt attempt,
      AwaitedNodes awaited,
      Supplier<List<Key>> keys,
      Consumer<Boolean> onBlocked,
      Runnable release) {
    super(shard);
    this.attempt = attempt;
    this.awaited = awaited;
    this.keys = keys;
    this.release = release;
    this.onBlocked = onBlocked;
    this.calls = new RecentCalls(shard.calls());
    this.heardNanos = shard.time().nanos();
  }

  StrictRecovery start() {
    setTimer(shard.settings().replicaTimeoutNanos());
    return this;
  }

  /** The attempt holds no more locks here. */
  void stop() {
    end();
    calls.closeAll();
    countBlocked(0);
    if (repair != null) {
      repair.stop();
    }
  }

  @Override
  public boolean isBounded() {
    return false;
  }

  @Override
  protected void onTimer() {
    setTimer(shard.settings().replicaTimeoutNanos());
    long silentTimeouts =
        (shard.time().nanos() - heardNanos) / shard.settings().requestTimeoutNanos();
    countBlocked(silentTimeouts >= BLOCKED_TIMEOUTS ? keys.get().size() : 0);
    boolean isExecutorMissing =
        hasExecutorAbstained
            || silentTimeouts >= BLOCKED_TIMEOUTS
            || !shard.health().mayBeServing(attempt.executor());
    if (isExecutorMissing || isBlocked) {
      isBlocked = isExecutorMissing;
      onBlocked.accept(isBlocked);
    }
    if (repair != null) {
      repair.advance();
    } else if (shard.ring().table() != null) {
      if (!hasExecutorAbstained) {
        calls.ask(attempt.executor(), id -> new Inquire(id, attempt, false), this::onExecutor);
      }
      if (isExecutorMissing) {
        askWitnesses();
      }
    }
  }

  private void countBlocked(int now) {
    if (now > 0 && repair == null) {
      awaited.put(
          this,
          attempt.witnesses().stream()
              .filter(one -> !cannotDeliver(one) && !shard.health().isReachable(one))
              .toList());
    } else if (blockedKeys > 0) {
      awaited.remove(this);
    }

    shard.metrics().transactions.blockedKeys.inc(now - blockedKeys);
    blockedKeys = now;
  }

  private void onExecutor(NodeName from, Message.Reply reply) {
    if (reply instanceof VoteMessages.Abstention) {
      hasExecutorAbstained = true;
      askWitnesses();
    } else if (reply instanceof Verdict isAtWork && isAtWork.yes()) {
      heardNanos = shard.time().nanos();
    } else if (reply instanceof Verdict) {
      onSettled();
    }
  }

  private void askWitnesses() {
    for (NodeName witness : attempt.witnesses()) {
      if (!denied.contains(witness)) {
        calls.ask(witness, id -> new Inquire(id, attempt, true), this::onWitness);
      }
    }
  }

  private void onWitness(NodeName from, Message.Reply reply) {
    if (reply instanceof VoteMessages.Abstention) {
      abstained.add(from);
    } else if (reply instanceof Verdict isAtWork && !isAtWork.yes()) {
      denied.add(from);
      if (denied.containsAll(attempt.witnesses())) {
        onSettled();
      }
    }
  }

  /**
   * Takes the witnesses that are lost for good as having denied; returns how many keys that frees.
   */
  int unblock() {
    int freed = blockedKeys;
    if (freed == 0
        || repair != null
        || !attempt.witnesses().stream().allMatch(this::cannotDeliver)) {
      return 0;
    }
    onSettled();
    return freed;
  }

  private boolean cannotDeliver(NodeName witness) {
    return denied.contains(witness) || abstained.contains(witness) || shard.ring().isGone(witness);
  }

  private void onSettled() {
    calls.closeAll();
    repair = new LockRepair(shard, keys.get(), release);
    repair.advance();
  }
}
