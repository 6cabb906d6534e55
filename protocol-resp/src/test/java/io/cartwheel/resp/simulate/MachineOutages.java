package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Fails all nodes of one machine at once, which counts as one fault. The other machines' clients
 * wait no longer than for one silent node, and at the higher levels they get no error.
 */
final class MachineOutages {
  enum Kind {
    /** The processes die, and their peers see the connections end. */
    KILL,
    /** The machine falls silent, and its disk loses what was not synced. */
    POWER_LOSS,
    /** The processes are suspended. */
    FREEZE,
    /** The nodes reach each other and their clients, but no other machine. */
    CUT
  }

  /**
   * @param endNanos when the machine comes back
   */
  record Outage(Kind kind, List<SimulatedNode> nodes, long beganNanos, long endNanos) {
    boolean strikes(SimulatedNode node, long nanos) {
      return nodes.contains(node) && beganNanos <= nanos && nanos < endNanos;
    }
  }

  /** In the order in which they began. */
  final List<Outage> all = new ArrayList<>();

  private final Simulation simulation;

  MachineOutages(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Begins an outage of this node's machine, which ends by itself. */
  FaultTimeline.Window begin(Kind kind, SimulatedNode victim, long millis) {
    List<SimulatedNode> nodes = simulation.machineOf(victim);
    long now = simulation.time.monotonicNanos();
    all.add(new Outage(kind, nodes, now, now + TimeUnit.MILLISECONDS.toNanos(millis)));
    simulation.log(() -> kind + " of " + nodes + " for " + millis + " ms");
    simulation.count(kind + " of machines");
    boolean dies = kind == Kind.KILL || kind == Kind.POWER_LOSS;
    FaultTimeline.Window window =
        simulation.timeline.open(dies ? Fault.KILL : Fault.MACHINE).hit(nodes);
    nodes.forEach(node -> strike(kind, node));
    simulation.time.afterMillis(
        millis,
        () -> {
          simulation.log(() -> nodes + " are back");
          simulation.network.restoreLinks();
          for (SimulatedNode node : nodes) {
            node.setPaused(false);
            node.start();
          }
          window.closeOnRecovery();
        });
    return window;
  }

  private void strike(Kind kind, SimulatedNode node) {
    switch (kind) {
      case KILL -> node.kill();
      case POWER_LOSS -> {
        simulation.network.vanish(node.address);
        node.kill();
        if (node.hasFallibleDisk()) {
          node.disk().losePower();
        }
      }
      case FREEZE -> node.setPaused(true);
      case CUT -> {
        for (SimulatedNode other : simulation.allNodes()) {
          if (!other.sharesMachineWith(node)) {
            simulation.network.mute(node.address, other.address);
            simulation.network.mute(other.address, node.address);
          }
        }
      }
    }
  }

  /** The outage from which a node suffered at that time. */
  Optional<Outage> at(SimulatedNode node, long nanos) {
    return all.stream().filter(outage -> outage.strikes(node, nanos)).findAny();
  }

  /** The oracle for a command that has ended. */
  void check(Call call) {
    Outage latest = all.isEmpty() ? null : all.get(all.size() - 1);
    if (latest == null || latest.nodes.contains(call.node)) {
      return;
    }
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(call.endedNanos - call.beganNanos);
    if (waitedMillis > Simulation.SILENT_WAIT_MILLIS && !call.mayTakeLong) {
      throw new AssertionError(
          latest + " has held up " + call + " at " + call.node + " for " + waitedMillis + " ms");
    }
    if (simulation.isTransactional() && call.hasFaultError()) {
      throw new AssertionError(latest + " has failed " + call + " at " + call.node);
    }
  }
}
