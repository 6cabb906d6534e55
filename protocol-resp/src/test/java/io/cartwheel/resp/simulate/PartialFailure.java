package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.Stalls;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A fault that leaves most of the cluster in order, and lasts. Once the nodes have had time to
 * detect it, no new command may end in doubt, and only a gateway that misses several members may
 * refuse one.
 */
@NullMarked
final class PartialFailure {
  enum Kind {
    /** The link between a member and any other node fails, in one direction or both. */
    ONE_LINK,
    /** Any set of one gateway's links fails. */
    GATEWAY_LINKS,
    /** The members and the gateway of one zone die or freeze. */
    LOST_ZONE,
    /** One node freezes, and another stalls for up to two seconds as that begins. */
    FREEZE_AND_STALL,
    /** A member runs for only a fifth of the time. No command may fail, even at first. */
    SLOW_MEMBER,
    /** The same for a gateway. */
    SLOW_GATEWAY;

    static Kind of(long seed) {
      return List.of(values()).get((int) (seed % values().length));
    }
  }

  /** The failure timeout, and a heartbeat each to notice it and to tell the gateways. */
  private static final long DETECTION_MILLIS = 1_500;

  private final Simulation simulation;
  private final Set<SimulatedNode> stopped = new HashSet<>();
  private final Set<SimulatedNode> withoutQuorum = new HashSet<>();
  private Runnable endStarvation = () -> {};
  private long detectedNanos = Long.MAX_VALUE;
  private long endedNanos = Long.MAX_VALUE;

  PartialFailure(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Returns what ends the fault. */
  Runnable inject(FaultTimeline.Window window) {
    detectedNanos =
        simulation.time.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(DETECTION_MILLIS);
    Kind kind = Kind.of(simulation.setup.seed());
    simulation.count(kind.name());
    switch (kind) {
      case ONE_LINK -> {
        SimulatedNode member = simulation.any(simulation.nodes);
        breakLink(anyNodeBut(member), member, window);
      }
      case GATEWAY_LINKS -> breakLinksOf(simulation.any(simulation.gateways.all), window);
      case SLOW_MEMBER -> starve(simulation.any(simulation.nodes), window);
      case SLOW_GATEWAY -> starve(simulation.any(simulation.gateways.all), window);
      case LOST_ZONE -> loseZone(simulation.any(simulation.nodes).rack);
      case FREEZE_AND_STALL -> freezeAndStall(simulation.any(allNodes().toList()), window);
    }
    window.hit(stopped);
    return this::end;
  }

  private void starve(SimulatedNode node, FaultTimeline.Window window) {
    int pauseMillis = simulation.any(List.of(60, 120, 200));
    simulation.log(() -> node + " keeps pausing for " + pauseMillis + " ms");
    window.hit(List.of(node));
    detectedNanos = 0;
    endStarvation = LastingFault.starve(node, simulation.time, pauseMillis);
  }

  private void breakLinksOf(SimulatedNode gateway, FaultTimeline.Window window) {
    int count = 1 + simulation.random.nextInt(simulation.nodes.size());
    simulation.some(count, simulation.nodes).forEach(member -> breakLink(gateway, member, window));
    if (count > 1) {
      withoutQuorum.add(gateway);
    }
  }

  private void breakLink(SimulatedNode one, SimulatedNode other, FaultTimeline.Window window) {
    window.hit(List.of(one), List.of(other));
    boolean losesOutput = simulation.random.nextBoolean();
    boolean losesInput = simulation.random.nextBoolean();
    if (losesOutput) {
      mute(one, other);
    }
    if (losesInput) {
      mute(other, one);
    }
    if (!losesOutput && !losesInput) {
      simulation.log(() -> one + " is disconnected from " + other);
      simulation.injector.cut(List.of(one), List.of(other));
    }
  }

  private void mute(SimulatedNode from, SimulatedNode to) {
    simulation.log(() -> from + " cannot send to " + to);
    simulation.injector.mute(List.of(from), List.of(to));
  }

  private void loseZone(String zone) {
    boolean dies = simulation.random.nextBoolean();
    for (SimulatedNode node : allNodes().filter(it -> it.rack.equals(zone)).toList()) {
      simulation.log(() -> node + (dies ? " dies" : " freezes") + " with its zone");
      stopped.add(node);
      if (dies) {
        node.kill();
      } else {
        node.setPaused(true);
      }
    }
  }

  private void freezeAndStall(SimulatedNode frozen, FaultTimeline.Window window) {
    SimulatedNode stalled = anyNodeBut(frozen);
    long millis =
        simulation.any(simulation.isTransactional() ? Stalls.LONG_MILLIS : Stalls.BRIEF_MILLIS);
    simulation.log(() -> frozen + " freezes, and " + stalled + " stalls for " + millis + " ms");
    window.hit(List.of(stalled));
    stopped.add(frozen);
    frozen.setPaused(true);
    stalled.setPaused(true);
    simulation.time.afterMillis(millis, () -> stalled.setPaused(false));
    detectedNanos += TimeUnit.MILLISECONDS.toNanos(millis);
  }

  private void end() {
    endedNanos = simulation.time.monotonicNanos();
    endStarvation.run();
    simulation.network.restoreLinks();
    allNodes()
        .filter(stopped::contains)
        .forEach(node -> {
          node.setPaused(false);
          node.start();
        });
  }

  private Stream<SimulatedNode> allNodes() {
    return simulation.allNodes().stream();
  }

  private SimulatedNode anyNodeBut(SimulatedNode excluded) {
    return simulation.any(allNodes().filter(node -> node != excluded).toList());
  }

  /**
   * Whether the command was sent to a running node, while the fault was detected and the only one.
   */
  boolean covers(Call call) {
    return detectedNanos <= call.beganNanos
        && call.beganNanos < endedNanos
        && !stopped.contains(call.node);
  }

  /** The oracle for a command that has ended. */
  void check(Call call) {
    if (covers(call) && call.reply != null) {
      simulation.count(call.outcome + " during a detected fault");
      if (call.isUnknown() || (call.hasFaultError() && !withoutQuorum.contains(call.node))) {
        throw new AssertionError("a detected fault has failed " + call + " at " + call.node);
      }
    }
  }
}
