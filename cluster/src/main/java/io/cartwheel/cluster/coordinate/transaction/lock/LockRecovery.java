package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Watches over the locks that one attempt holds at a shard. They last for as long as its executor
 * is at work on it. If it seems not to be, the witnesses decide: one that has the record delivers
 * it, and one that has not fences the attempt, unless it finds the executor at work after all. If
 * no witness can deliver the record any more, the locks are orphans.
 */
final class LockRecovery extends Operation {
  /** An executor or a witness may be silent for so many request timeouts. */
  private static final int PATIENCE = 3;

  /** A witness that has only stalled must get to answer, however short the request timeout is. */
  private static final long MIN_PATIENCE_NANOS =
      Consistency.MAX_STALL_MILLIS * NANOS_PER_MILLI * 3 / 2;

  /** What is known of an attempt whose locks are broken. */
  enum Fate {
    /** The attempt has been delivered, or can never commit. */
    ENDED,
    /** The attempt may still hold its locks at other owners, and commit or deliver its rows. */
    UNKNOWN
  }

  private final Attempt attempt;
  private final Consumer<Fate> onOrphaned;
  private final List<NodeName> denied = new ArrayList<>(0);

  private boolean asksWitnesses;

  /** When somebody was last at work on the attempt, or the witnesses were first asked. */
  private long heardNanos;

  LockRecovery(RequestShard shard, Attempt attempt, Consumer<Fate> onOrphaned) {
    super(shard);
    this.attempt = attempt;
    this.onOrphaned = onOrphaned;
    this.heardNanos = shard.time().nanos();
  }

  LockRecovery start() {
    setTimer(heardNanos, shard.settings().replicaTimeoutNanos());
    return this;
  }

  /** The attempt holds no more locks here. */
  void stop() {
    end();
  }

  @Override
  protected void onTimer() {
    long patienceNanos =
        Math.max(MIN_PATIENCE_NANOS, PATIENCE * shard.settings().requestTimeoutNanos());
    boolean isSilent = shard.time().nanos() - heardNanos >= patienceNanos;
    setTimer(shard.settings().replicaTimeoutNanos());
    if (asksWitnesses && isSilent) {
      giveUp(Fate.UNKNOWN);
    } else if (asksWitnesses) {
      askWitnesses();
    } else if (isSilent || !shard.health().mayBeServing(attempt.executor())) {
      turnToWitnesses();
    } else {
      call(attempt.executor(), this::onExecutor, id -> new Inquire(id, attempt, false));
    }
  }

  private void onExecutor(NodeName from, Message.Reply reply) {
    closeCall(reply.id());
    if (!asksWitnesses && reply instanceof Verdict isAtWork) {
      heardNanos = shard.time().nanos();
      if (!isAtWork.yes()) {
        turnToWitnesses();
      }
    }
  }

  private void turnToWitnesses() {
    asksWitnesses = true;
    heardNanos = shard.time().nanos();
    askWitnesses();
  }

  private void askWitnesses() {
    for (NodeName witness : attempt.witnesses()) {
      if (!denied.contains(witness)) {
        call(witness, this::onWitness, id -> new Inquire(id, attempt, true));
      }
    }
  }

  private void onWitness(NodeName from, Message.Reply reply) {
    closeCall(reply.id());
    if (!(reply instanceof Verdict isAtWork)) {
      return;
    }
    if (isAtWork.yes()) {
      heardNanos = shard.time().nanos();
    } else {
      denied.add(from);
      if (denied.containsAll(attempt.witnesses())) {
        giveUp(Fate.ENDED);
      }
    }
  }

  private void giveUp(Fate fate) {
    end();
    onOrphaned.accept(fate);
  }

  @Override
  protected void onReachable(NodeName peer) {
    // The next question is at most a replica timeout away.
  }
}
