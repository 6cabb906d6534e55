package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.Stalls;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.FetchMessages.LockedAndFetched;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Chooses which nodes stall together, and whether the run's victim fails at that moment. */
final class StallFaults {
  private static final int LOCKS_ONE_IN = 8;
  private static final int MAX_AIMED_PER_STORM = 4;

  private final Plan plan;
  private final SplittableRandom random;
  private final List<Machine> machines;
  private final Stalls<Machine> stalls;
  private final Consumer<Fault> failVictim;

  /** For each executor, the owner that has last granted it a lock since its last commit. */
  private final Map<Machine, Machine> grantors = new HashMap<>();

  private int aimed;

  StallFaults(
      Plan plan,
      SplittableRandom random,
      List<Machine> machines,
      Stalls<Machine> stalls,
      Consumer<Fault> failVictim) {
    this.plan = plan;
    this.random = random;
    this.machines = machines;
    this.stalls = stalls;
    this.failVictim = failVictim;
  }

  void onStorm() {
    aimed = 0;
  }

  /**
   * Quorums are at their weakest just when a node fails, so half of the stalls coincide with that.
   */
  void strike(Machine first) {
    strike(List.of(first), random.nextBoolean());
  }

  private void strike(List<Machine> first, boolean withFailure) {
    stalls.strike(
        first, machines, plan.has(Fault.LONG_STALLS) ? Stalls.LONG_MILLIS : Stalls.BRIEF_MILLIS);
    if (withFailure) {
      StallPlans.FAILURES.stream().filter(plan::has).forEach(failVictim);
    }
  }

  /** Now and then strikes both nodes that hold a lock, just as the executor sends its record. */
  boolean mayStrikeAt(List<Message> sent, Machine from, Machine to) {
    if (sent.stream()
        .anyMatch(
            one -> one instanceof BulkMessages.LockedAll || one instanceof LockedAndFetched)) {
      grantors.merge(
          to, from, (earlier, later) -> earlier.index == plan.victim() ? earlier : later);
    }
    Machine owner =
        sent.stream().anyMatch(TransactionMessages.StoreRecord.class::isInstance)
            ? grantors.remove(from)
            : null;
    return owner != null && mayStrikeHolders(owner, from);
  }

  private boolean mayStrikeHolders(Machine owner, Machine executor) {
    boolean fails =
        plan.victim() == owner.index && StallPlans.FAILURES.stream().anyMatch(plan::has);
    if (aimed == MAX_AIMED_PER_STORM
        || machines.stream().anyMatch(one -> !one.isRunning() || one.isPaused())
        || (!fails && random.nextInt(LOCKS_ONE_IN) > 0)) {
      return false;
    }
    aimed++;
    strike(fails ? List.of(executor) : List.of(executor, owner), fails);
    return true;
  }
}
