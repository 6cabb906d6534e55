package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.MemberState.Status;
import io.cartwheel.cluster.state.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Changes the ring and the consistency level while faults go on, and repeats what they undo. */
final class Operator {
  private static final long POLL_MILLIS = 50;
  private static final int GATEWAY_POLLS = 30;

  /** A time in which the keys were linearizable. */
  static final class Period {
    private final long fromNanos;
    private long untilNanos = Long.MAX_VALUE;

    private Period(long fromNanos) {
      this.fromNanos = fromNanos;
    }

    boolean contains(Call call) {
      return fromNanos <= call.beganNanos && call.endedNanos < untilNanos;
    }
  }

  final List<Period> periods = new ArrayList<>();
  final KeyspaceEdits keyspaces;
  private final Simulation simulation;
  private final List<SimulatedNode> nodes;
  private boolean isReplacing;
  private boolean isRemoving;
  private boolean isChangingLevel;
  private @Nullable SimulatedNode lastVictim;

  Operator(Simulation simulation) {
    this.simulation = simulation;
    this.nodes = simulation.nodes;
    this.keyspaces = new KeyspaceEdits(simulation);
  }

  boolean isIdle() {
    return !isReplacing && !isChangingLevel && keyspaces.areDone();
  }

  /** The keys are linearizable from now on. */
  void beginPeriod() {
    periods.add(new Period(simulation.time.monotonicNanos()));
  }

  /** The manual promises nothing for a second lost disk before the first has been refilled. */
  boolean mayLoseDisk() {
    return !isRemoving
        && !isChangingLevel
        && nodes.stream()
            .allMatch(node -> node.reachesAll() && node.count("ring.partitions.without-vote") == 0);
  }

  /**
   * Returns the node that may fail now. Most promises hold for one faulty node, and one that has
   * lost rows stays faulty after its restart. So a run with such nodes hits the same one until it
   * has caught up.
   */
  SimulatedNode admitVictim(SimulatedNode drawn) {
    if (lastVictim == null
        || !simulation.setup.hasAny(
            Fault.DAMAGE, Fault.LEAVE, Fault.BRIEF_STALLS, Fault.LONG_STALLS)
        || hasCaughtUp(lastVictim)) {
      lastVictim = drawn;
    }
    return lastVictim;
  }

  private static boolean hasCaughtUp(SimulatedNode node) {
    return node.isServing()
        && node.process().node().ring().members().stream().allMatch(RingView.Peer::reachable)
        && !node.process().node().ring().state().has(Condition.SALVAGED)
        && node.gauge("ring.partitions.not-current") == 0
        && node.count("ring.partitions.without-vote") == 0;
  }

  /**
   * Takes a node out of the ring, and joins it again with an empty disk. With automatic joins, one
   * that leaves does so by itself, and comes back on its old disk.
   */
  void replace(SimulatedNode victim, boolean dies) {
    if (isReplacing || victim == console()) {
      return;
    }
    isReplacing = true;
    isRemoving = dies && mayLoseDisk();
    Status way = isRemoving ? Status.GONE : Status.LEAVING;
    boolean retires = victim.autoJoins && !isRemoving;
    int[] gatewayPolls = {GATEWAY_POLLS};
    simulation.log(() -> victim + " is to be " + way);
    if (isRemoving) {
      retire(victim);
    } else if (simulation.setup.hasAny(Fault.LEAVE)) {
      // Its clients lose their connections, as in a clean stop.
      victim.onLeaving =
          () -> simulation.timeline.open(Fault.KILL).hit(List.of(victim)).closeOnRecovery();
    }
    inTurn(
        List.of(
            () -> {
              if (retires && victim.isServing()) {
                victim.admin().retire(refusal -> {});
              } else if (!retires) {
                decide(victim, Status.MEMBER, way);
              }
              return isSettledAs(victim, Status.GONE);
            },
            // The gateway that has taken its place serves some clients.
            () -> isRemoving || --gatewayPolls[0] <= 0,
            () -> {
              if (simulation.setup.hasAny(Fault.LEAVE)) {
                if (admitVictim(victim) != victim) {
                  return false;
                }
                // For its clients, and the transactions that it executes, this is a kill.
                simulation.timeline.open(Fault.KILL).hit(List.of(victim)).closeOnRecovery();
                victim.isJoining = true;
              }
              if (victim.isSuccessor()) {
                simulation.count("restarts as a gateway");
              }
              simulation.log(() -> victim + " starts again, " + (retires ? "as it is" : "empty"));
              retire(victim);
              if (!retires) {
                victim.disk().erase();
              }
              victim.isRetired = false;
              victim.start();
              return true;
            },
            () -> {
              if (!victim.autoJoins) {
                decide(victim, Status.WAITING, Status.MEMBER);
              }
              return victim.isServing() && isSettledAs(victim, Status.MEMBER);
            },
            () -> {
              simulation.count(isRemoving ? "removals" : "leaves");
              if (victim.autoJoins) {
                simulation.count("automatic joins");
              }
              if (victim.disk().count(NodeStore.ROWS) > 0) {
                simulation.count("joins that moved rows");
              }
              simulation.log(() -> victim + " has joined");
              victim.isJoining = false;
              isReplacing = false;
              isRemoving = false;
              return true;
            }));
  }

  /** Starts a node that is not a founder, and waits until it has its partitions. */
  void join(SimulatedNode joiner) {
    joiner.start();
    simulation.await(
        "join of " + joiner,
        () -> {
          decide(joiner, Status.WAITING, Status.MEMBER);
          return joiner.isServing()
              && nodes.subList(0, nodes.indexOf(joiner)).stream()
                  .allMatch(node -> seesSettledAs(node, joiner, Status.MEMBER));
        });
  }

  private static void retire(SimulatedNode node) {
    node.isRetired = true;
    node.kill();
  }

  /** Where the operator's commands go. */
  private SimulatedNode console() {
    return nodes.get(0);
  }

  private void decide(SimulatedNode victim, Status from, Status to) {
    MemberState seat = seatAt(console(), victim);
    if (seat != null && seat.status() == from) {
      RingAdmin admin = console().admin();
      admin.say(seat.plan(to, seat.plannedWeight()), () -> admin.commit(() -> {}));
    }
  }

  private static @Nullable MemberState seatAt(SimulatedNode node, SimulatedNode of) {
    return !node.isServing()
        ? null
        : node.admin().seats().stream()
            .filter(seat -> seat.name().value().equals(of.name))
            .findAny()
            .orElse(null);
  }

  private boolean isSettledAs(SimulatedNode victim, Status status) {
    return nodes.stream()
        .filter(node -> node != victim)
        .allMatch(node -> seesSettledAs(node, victim, status));
  }

  private static boolean seesSettledAs(SimulatedNode node, SimulatedNode victim, Status status) {
    MemberState seat = seatAt(node, victim);
    return seat != null
        && (seat.status() == status || (status == Status.GONE && seat.status() == Status.WAITING))
        && node.process()
            .node()
            .ring()
            .ownership()
            .all()
            .allMatch(owners -> owners.committed().equals(owners.wanted()));
  }

  /** Changes the level, and changes it back once that is done. */
  void changeLevel() {
    if (isChangingLevel) {
      return;
    }
    isChangingLevel = true;
    periods.get(periods.size() - 1).untilNanos = simulation.time.monotonicNanos();
    Consistency other =
        simulation.any(
            Stream.of(Consistency.values()).filter(level -> level != simulation.level()).toList());
    inTurn(
        List.of(
            () -> reach(other),
            () -> reach(simulation.level()),
            () -> {
              simulation.count("changes of level");
              simulation.log(() -> simulation.level().word() + " again");
              beginPeriod();
              isChangingLevel = false;
              return true;
            }));
  }

  private boolean reach(Consistency level) {
    if (!console().isServing()) {
      return false;
    }
    KeyspaceChange change = NodeProbe.keyspaceChange(console().process().node());
    if (change.to().at(Database.ALL, "").consistency() == level) {
      return !change.isUnderWay();
    }
    console()
        .admin()
        .keyspaces()
        .change(all -> all.with(all.at(Database.ALL, "").atLevel(level)), false, refusal -> {});
    return false;
  }

  /** From now on, frees the keys whose executor has died and whose witness has lost its disk. */
  void keepUnblocking() {
    for (SimulatedNode node : nodes) {
      if (node.isServing() && node.count("transaction.blocked-keys") > 0) {
        node.admin()
            .unblock(keys -> {
              if (keys > 0) {
                simulation.count("unblockings");
                simulation.log(() -> node + " is unblocked");
              }
            });
      }
    }
    simulation.time.afterMillis(10 * POLL_MILLIS, this::keepUnblocking);
  }

  /** Repeats each step until it returns true. */
  private void inTurn(List<BooleanSupplier> steps) {
    if (!steps.isEmpty()) {
      List<BooleanSupplier> rest = steps.subList(steps.get(0).getAsBoolean() ? 1 : 0, steps.size());
      simulation.time.afterMillis(POLL_MILLIS, () -> inTurn(rest));
    }
  }
}
