package io.cartwheel.cluster.system;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests that wait for a majority of the members. A member that has done its part for one request
 * has done it for all earlier ones, so they end in order, and only the first is examined. Time is
 * counted in timer ticks, so that a pause of this process does not count against its peers. On the
 * shard's loop only.
 */
final class MajorityWaits {
  private static final int TICK_MILLIS = 25;

  /** While all members are reachable, a silent one is taken to be busy for so many timeouts. */
  private static final int TIMEOUTS_WHILE_HEALTHY = 12;

  /**
   * @param isDone whether a member has done its part
   * @param awaitsLinks whether unreachable members may be about to connect
   * @param done told why there was no majority, or null
   */
  private record Wait(
      Predicate<NodeName> isDone,
      boolean awaitsLinks,
      long begunMillis,
      Consumer<@Nullable Failure> done) {}

  private final Shard shard;
  private final Supplier<List<NodeName>> members;
  private final int timeoutMillis;
  private final int graceMillis;
  private final boolean areWrites;
  private final Queue<Wait> waits = new ArrayDeque<>();
  private long tickedMillis;
  private boolean isTicking;

  /**
   * @param members empty while this node knows no ring
   * @param graceMillis how long a request waits for reachable members beyond a majority
   */
  MajorityWaits(
      Shard shard,
      Supplier<List<NodeName>> members,
      int timeoutMillis,
      int graceMillis,
      boolean areWrites) {
    this.shard = shard;
    this.members = members;
    this.timeoutMillis = timeoutMillis;
    this.graceMillis = graceMillis;
    this.areWrites = areWrites;
  }

  static int majorityOf(List<NodeName> members) {
    return members.size() / 2 + 1;
  }

  /** The request ends in a later {@link #check}. */
  void add(Predicate<NodeName> isDone, boolean awaitsLinks, Consumer<@Nullable Failure> done) {
    waits.add(new Wait(isDone, awaitsLinks, tickedMillis, done));
  }

  /** Ends the requests that can end. */
  void check() {
    boolean hasEnded = true;
    while (hasEnded && !waits.isEmpty()) {
      hasEnded = tryEnd(waits.element());
    }
    if (!waits.isEmpty() && !isTicking) {
      isTicking = true;
      shard.loop().schedule(TICK_MILLIS, this::tick);
    }
  }

  private void tick() {
    isTicking = false;
    tickedMillis += TICK_MILLIS;
    check();
  }

  private boolean tryEnd(Wait wait) {
    List<NodeName> all = members.get();
    int needed = majorityOf(all);
    int done = 0;
    int pending = 0;
    for (NodeName member : all) {
      if (wait.isDone.test(member)) {
        done++;
      } else if (shard.health().isReachable(member)) {
        pending++;
      }
    }
    long waitedMillis = tickedMillis - wait.begunMillis;
    long limitMillis =
        done >= needed
            ? graceMillis
            : shard.health().isHealthy() && pending > 0
                ? (long) TIMEOUTS_WHILE_HEALTHY * timeoutMillis
                : timeoutMillis;
    // A deleted user must not log in at a gateway after the command has been answered.
    boolean awaitsGateway =
        areWrites && done >= needed && !shard.health().gateways().stream().allMatch(wait.isDone);
    boolean mayImprove = pending > 0 || awaitsGateway || (done < needed && wait.awaitsLinks);
    if (mayImprove && waitedMillis < limitMillis) {
      return false;
    }
    waits.remove();
    if (all.isEmpty()) {
      wait.done.accept(new Failure.NotReady("this node is not in a ring yet"));
    } else {
      wait.done.accept(
          done >= needed ? null : new Failure.NoQuorum(done, needed, waitedMillis, areWrites));
    }
    return true;
  }
}
