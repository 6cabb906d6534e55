package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.TransactionMessages.Lock;
import io.cartwheel.cluster.ring.Quorum;
import org.jspecify.annotations.Nullable;

/**
 * The read-check of requests on elements. For each key it compares digests, and {@linkplain
 * CollectionReadRepair pulls} the difference into this node's own rows.
 *
 * <p>What comes from one replica may be just what another has removed. So replicas are asked again
 * while elements arrive, a few times; after that only while values arrive that are older than what
 * the replicas knew at first. A later value cannot have been removed before the requests began, so
 * another coordinator's writes do not keep these waiting.
 */
public final class CollectionReadCheck extends ReadCheck {
  private static final int EAGER_ROUNDS = 3;

  private final PinnedKeys held;
  private final long deadlineNanos;
  private final @Nullable Lock locker;

  /** Null unless the requests are queries on strict keys. */
  private @Nullable ExactReadCheck exact;

  private boolean isLocked;
  private boolean isBlocked;
  private @Nullable AttemptResult unread;
  private boolean hasPulled;

  /** The latest write that others told of in the first round: a removal is stored with a head. */
  private long toldTime;

  // The counts of the held keys when this round began.
  private long arrivals;
  private long departures;

  /**
   * @param locker for which the replicas that are asked set their locks; null for none
   */
  public CollectionReadCheck(
      RequestShard shard,
      PinnedKeys held,
      Purpose purpose,
      long deadlineNanos,
      @Nullable Lock locker,
      Listener listener) {
    super(shard, held.replicas(), purpose, listener);
    this.locker = locker;
    this.held = held;
    this.deadlineNanos = deadlineNanos;
  }

  /** Before the start: the requests take no lock, and must not see a part of a transaction. */
  CollectionReadCheck exact() {
    exact = new ExactReadCheck(shard, held);
    return this;
  }

  /** A lock is set at a write quorum too, so that every read quorum meets it. */
  @Override
  @Nullable Quorum quorumFor(KeyReplicas key) {
    Quorum read = super.quorumFor(key);
    Quorum write = key.policy().write(0);
    if (locker == null || write.isOne()) {
      return read;
    }
    return read == null ? write : read.and(write);
  }

  @Override
  void onRound() {
    hasPulled = false;
    if (exact != null) {
      exact.onRound();
    } else if (round() == EAGER_ROUNDS) {
      held.watchArrivals();
    }
    arrivals = held.arrivals();
    departures = held.departures();
  }

  @Override
  void ask(int k, Quorum quorum) {
    long timeoutNanos =
        Math.min(shard.settings().attemptTimeoutNanos(), deadlineNanos - shard.time().nanos());
    new CollectionReadRepair(
            shard,
            held.get(k),
            planOf(quorum, essential(keys.get(k)), timeoutNanos),
            locker,
            repair -> onRepaired(keys.get(k), repair))
        .start(purpose != Purpose.LOCAL_READ);
  }

  private Quorum essential(KeyReplicas key) {
    return locker == null ? key.policy().read() : key.policy().lock();
  }

  private void onRepaired(KeyReplicas key, CollectionReadRepair repair) {
    Quorum read = essential(key);
    isLocked |= repair.isLocked();
    isBlocked |= repair.isBlocked();
    hasPulled |= repair.hasPulled();
    if (exact != null) {
      exact.onAnswers(repair.answers());
    }
    if (round() == 1 && !read.isOne()) {
      toldTime = Math.max(toldTime, repair.latestTime());
    }
    if (!repair.hasMet(read)) {
      unread = AttemptResult.of(Outcome.UNREAD, repair.heard(), read.size());
    } else if (repair.isWithoutOwners()) {
      shard.events().onReadWithoutOwners(key.entry());
    }
    onAnswered(repair.hasHeardAllOwners());
  }

  @Override
  @Nullable AttemptResult refusal() {
    if (isLocked) {
      return isBlocked && locker != null ? AttemptResult.BLOCKED : AttemptResult.LOCKED;
    }
    boolean isOutdated =
        held.departures() != departures
            || (purpose == Purpose.LOCAL_READ && held.arrivals() != arrivals);
    return unread == null && isOutdated ? nobodyHeard() : unread;
  }

  @Override
  boolean isStable() {
    if (exact != null) {
      return exact.areWhole();
    }
    return round() < EAGER_ROUNDS
        ? held.arrivals() == arrivals && !(hasPulled && keys.size() > 1)
        : held.takeOldestArrival() >= toldTime;
  }

  @Override
  @Nullable AttemptResult retryRefusal() {
    if (exact != null && round() >= EAGER_ROUNDS) {
      // A request that is sent back from a lock gets a rank, and so a moment without writers.
      return AttemptResult.LOCKED;
    }
    return round() < EAGER_ROUNDS || shard.time().nanos() < deadlineNanos ? null : nobodyHeard();
  }

  private AttemptResult nobodyHeard() {
    return AttemptResult.of(Outcome.UNREAD, 0, keys.get(0).policy().read().size());
  }
}
