package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FaultInjector;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Fails all nodes of one machine at once, which counts as one fault. The other machines' clients
 * wait no longer than for one silent node, and at the higher levels they get no error.
 */
final class MachineOutages {

  /**
   * @param endNanos when the machine comes back
   */
  record Outage(
      FaultInjector.Outage kind, List<SimulatedNode> nodes, long beganNanos, long endNanos) {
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
  FaultTimeline.Window begin(FaultInjector.Outage kind, SimulatedNode victim, long millis) {
    List<SimulatedNode> nodes = simulation.machineOf(victim);
    long now = simulation.time.monotonicNanos();
    all.add(new Outage(kind, nodes, now, now + TimeUnit.MILLISECONDS.toNanos(millis)));
    simulation.log(() -> kind + " of " + nodes + " for " + millis + " ms");
    simulation.count(kind + " of machines");
    boolean dies = kind == FaultInjector.Outage.KILL || kind == FaultInjector.Outage.POWER_LOSS;
    FaultTimeline.Window window =
        simulation.timeline.open(dies ? Fault.KILL : Fault.MACHINE).hit(nodes);
    Runnable end = simulation.injector.begin(kind, nodes);
    simulation.time.afterMillis(
        millis,
        () -> {
          simulation.log(() -> nodes + " are back");
          end.run();
          window.closeOnRecovery();
        });
    return window;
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
