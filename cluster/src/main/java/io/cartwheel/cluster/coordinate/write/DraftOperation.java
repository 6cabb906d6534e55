package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.CatchUp;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.OwnElements;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates requests on elements that begin together. First this node {@linkplain CatchUp catches
 * up} with as many replicas as a read needs; then the requests run on its own rows, in one {@link
 * DraftStep} if all is at hand, else in several. No other write of their keys begins meanwhile.
 *
 * <p>What comes from one replica may be just what another has removed, and a write of several keys
 * may reach a replica between two answers. So replicas are asked again while something comes, a few
 * times; after that only while values come that are older than what the replicas knew at first. A
 * later one cannot have been removed before the requests began, so another coordinator's writes do
 * not keep these waiting.
 */
final class DraftOperation extends Operation {
  private static final int EAGER_ROUNDS = 3;

  private final Turns turns;
  private final KeyQueues.Group<PendingWrite> group;
  private final PutRow[] rows;
  private final List<OwnElements.Held> keys = new ArrayList<>(1);
  private final long deadlineNanos;

  /** Those that have not run yet. */
  private List<PendingWrite> left;

  private int rounds;
  private int catching;
  private boolean hasPulled;
  private boolean hasHeardAllOwners;
  private @Nullable Ended unread;

  /** The latest write that others told of in the first round: a removal is stored with a head. */
  private long toldTime;

  /** When this round began. */
  private long arrivals;

  private long departures;

  /** When the first step began; 0 before. */
  private long nowMillis;

  DraftOperation(RequestShard shard, Turns turns, KeyQueues.Group<PendingWrite> group) {
    super(shard);
    this.turns = turns;
    this.group = group;
    this.rows = PutRow.of(shard, group.keys());
    this.left = group.writes();
    this.deadlineNanos = new WriteGroup(left).lastDeadlineNanos();
  }

  void start() {
    if (!refuses(rows)) {
      group.keys().forEach(key -> keys.add(shard.elements().hold(Key.of(key))));
      catchUp();
    }
  }

  private boolean refuses(PutRow[] now) {
    Outcome refusal = PutRow.refusal(now, left);
    if (refusal != null) {
      finish(Ended.refused(refusal));
    }
    return refusal != null;
  }

  private void catchUp() {
    rounds++;
    hasPulled = false;
    hasHeardAllOwners = true;
    if (rounds == EAGER_ROUNDS) {
      takeOldestArrival();
    }
    arrivals = sum(OwnElements.Held::arrivals);
    departures = sum(OwnElements.Held::departures);
    boolean knowsAll =
        (isOnTrial() || rows[0].isFirstOwner(shard.self()))
            && shard.freshness().isCurrent(rows[0].owners().partition());
    long untilNanos =
        Math.min(
            deadlineNanos,
            shard.time().nanos() + shard.settings().attemptTimeoutMillis() * NANOS_PER_MILLI);
    boolean readsSnapshots = readsOnlySnapshots();
    boolean asksAll = Handback.wantsAllOwners(shard, left, rows[0].owners().partition());
    catching = 1;
    for (int k = 0; k < rows.length; k++) {
      PutRow row = rows[k];
      OwnElements.Held key = keys.get(k);
      int usual = knowsAll ? row.r() : row.replicasToAsk();
      int needed = asksAll ? row.owners().copies() : usual;
      if (readsSnapshots || (knowsAll && needed == 1)) {
        hasHeardAllOwners &= readsSnapshots || row.owners().copies() == 1;
      } else {
        catching++;
        new CatchUp(shard, key, needed, untilNanos, caught -> onCaughtUp(key, row, caught))
            .start(!isOnTrial());
      }
    }
    onOneLess();
  }

  private boolean readsOnlySnapshots() {
    for (PendingWrite write : left) {
      if (write.update().place() == Update.ANY_PLACE) {
        return false;
      }
    }
    return true;
  }

  private boolean isOnTrial() {
    return group.writes().get(0).isOnTrial;
  }

  private long sum(ToLongFunction<OwnElements.Held> count) {
    long sum = 0;
    for (OwnElements.Held key : keys) {
      sum += count.applyAsLong(key);
    }
    return sum;
  }

  private long takeOldestArrival() {
    long time = Long.MAX_VALUE;
    for (OwnElements.Held key : keys) {
      time = Math.min(time, key.takeOldestArrival());
    }
    return time;
  }

  private void onCaughtUp(OwnElements.Held key, PutRow row, CatchUp caught) {
    hasPulled |= caught.hasPulled();
    hasHeardAllOwners &= caught.hasHeardAllOwners();
    if (rounds == 1 && row.r() > 1) {
      toldTime = Math.max(toldTime, caught.latestTime());
    }
    if (caught.heard() < row.r()) {
      unread = Ended.unread(caught.heard(), row.r());
    } else if (caught.isWithoutOwners()) {
      shard.events().onReadWithoutOwners(key.key());
    }
    onOneLess();
  }

  private void onOneLess() {
    if (--catching == 0) {
      step();
    }
  }

  private void step() {
    PutRow[] now = PutRow.of(shard, group.keys());
    if (isEnded() || refuses(now)) {
      return;
    }
    for (PendingWrite write : left) {
      if (Handback.holdsUp(shard, write, now, hasHeardAllOwners)) {
        finish(Ended.refused(Outcome.BUSY));
        return;
      }
    }

    if (unread != null
        || sum(OwnElements.Held::departures) != departures
        || (isOnTrial() && sum(OwnElements.Held::arrivals) != arrivals)) {
      finish(unread != null ? unread : Ended.unread(0, rows[0].r()));
      return;
    }
    if (rounds < EAGER_ROUNDS
        && ((hasPulled && keys.size() > 1) || sum(OwnElements.Held::arrivals) != arrivals)) {
      catchUp();
      return;
    }
    if (rounds >= EAGER_ROUNDS && takeOldestArrival() < toldTime) {
      if (shard.time().nanos() < deadlineNanos) {
        catchUp();
      } else {
        finish(Ended.unread(0, rows[0].r()));
      }
      return;
    }
    nowMillis = nowMillis == 0 ? shard.hybrid().expiry().nowMillis() : nowMillis;
    left = new DraftStep(shard, now, keys, nowMillis).run(left, turns);
    if (left.isEmpty() || keys.stream().anyMatch(OwnElements.Held::isCrowded)) {
      boolean neverFits =
          group.writes().size() == 1
              && !left.isEmpty()
              && keys.stream().anyMatch(OwnElements.Held::isTooLarge);
      finish(Ended.refused(neverFits ? Outcome.TOO_LARGE : Outcome.BUSY));
      return;
    }
    setTimer(
        isOnTrial()
            ? shard.settings().replicaTimeoutNanos()
            : shard.settings().requestTimeoutNanos());
    catching = keys.size();
    keys.forEach(key -> key.whenAtHand(this::onOneLess));
  }

  /**
   * @param ofTheRest how those end that have not run
   */
  private void finish(Ended ofTheRest) {
    end();
    keys.forEach(OwnElements.Held::release);
    turns.onStamped(group);
    left.forEach(write -> write.end(ofTheRest));
  }

  @Override
  protected void onReachable(NodeName peer) {
    // Whoever asks other replicas tries again by itself.
  }

  /** The disk takes long, or much is to be sifted. */
  @Override
  protected void onTimer() {
    finish(Ended.refused(Outcome.BUSY));
  }
}
