package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The gateways of a simulated cluster. They get most of its clients, and half of its kills and
 * pauses. Without any, this draws no random number.
 */
@NullMarked
final class SimulatedGateways {
  /** Longer than a lease. */
  private static final int LONG_PAUSE_MILLIS = 3_500;

  final List<SimulatedNode> all = new ArrayList<>();
  private final Simulation simulation;
  private final Path directory;

  /** Of the gateways that are added from now on. */
  Build build = Build.GATEWAY;

  SimulatedGateways(Simulation simulation, Path directory) {
    this.simulation = simulation;
    this.directory = directory;
  }

  /** One more, which is not started yet. */
  SimulatedNode add() {
    SimulatedNode gateway =
        new SimulatedNode(all.size(), true, simulation.setup, simulation.network, directory);
    gateway.partitions = simulation.nodes.get(0).partitions;
    gateway.build = build;
    all.add(gateway);
    return gateway;
  }

  /** The same, whose work the simulation's meter counts. */
  SimulatedNode addMetered() {
    SimulatedNode gateway = add();
    gateway.meter = simulation.meter;
    return gateway;
  }

  /** Starts those that were added, and lets their first exchanges end. */
  void startAll() {
    all.forEach(SimulatedNode::start);
    simulation.awaitConvergence();
    simulation.time.advanceMillis(5_000);
  }

  /**
   * Starts two gateways with the members' limits, and waits for their leases. They share the
   * machines of the first two members, if those have names.
   */
  void startTwo() {
    for (int i = 0; i < 2; i++) {
      SimulatedNode gateway = add();
      SimulatedNode member = simulation.nodes.get(0);
      gateway.nodeLimits = member.nodeLimits;
      gateway.clusterThresholds = member.clusterThresholds;
      gateway.sessionThresholds = member.sessionThresholds;
      gateway.config.clientsMaxMemoryBytes = member.config.clientsMaxMemoryBytes;
      gateway.rack = simulation.nodes.get(i).rack;
      if (!simulation.nodes.get(i).machine.isEmpty()) {
        gateway.placeBeside(simulation.nodes.get(i));
      }
      gateway.start();
    }
    simulation.awaitConvergence();
  }

  /** The oracle for the end of a run: no request is left, and no row, hint or commit record. */
  void checkEmpty() {
    simulation.awaitQuiet("end of all requests in the gateways", this::haveRecovered);
    for (Table table : List.of(NodeStore.ROWS, NodeStore.HINTS, NodeStore.RECORDS)) {
      all.forEach(gateway -> assertFalse(gateway.stores(table), gateway + " has " + table));
    }
  }

  /** The nodes among which a client chooses, given the members that serve. */
  List<SimulatedNode> orMembers(List<SimulatedNode> members) {
    List<SimulatedNode> ready = all.stream().filter(SimulatedGateways::hasLease).toList();
    return !ready.isEmpty() && simulation.random.nextInt(4) > 0 ? ready : members;
  }

  /** The victim of a fault for which this member was drawn. */
  SimulatedNode victimOr(SimulatedNode member, Fault fault) {
    if (all.isEmpty() || simulation.random.nextBoolean()) {
      return member;
    }
    simulation.count(fault + " of gateways");
    // A machine's member stands for it, because only one member may be faulty at a time.
    return simulation.machineOf(simulation.any(all)).get(0);
  }

  /** By how much a fault that has just begun outlasts its drawn time. */
  long extraMillis(FaultTimeline.Window window) {
    boolean isLong =
        window.fault == Fault.PAUSE
            && !Collections.disjoint(window.nodes, all)
            && simulation.random.nextBoolean();
    if (isLong) {
      simulation.count("pauses beyond a lease");
    }
    return isLong ? LONG_PAUSE_MILLIS : 0;
  }

  boolean areInContact() {
    return all.stream().allMatch(gateway -> hasLease(gateway) && gateway.reachesAll());
  }

  boolean haveRecovered() {
    return areInContact()
        && all.stream().allMatch(gateway -> NodeProbe.leftovers(gateway.process().node()) == null);
  }

  private static boolean hasLease(SimulatedNode gateway) {
    return gateway.isServing() && !gateway.process().node().ring().lacksLease();
  }
}
