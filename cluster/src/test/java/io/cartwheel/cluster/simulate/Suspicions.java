package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Records the verdicts of the nodes' failure detectors, as of each message that they send. */
final class Suspicions {
  private final SimulatedTime time;
  private final List<Machine> machines;

  /** When each node was last down, or taken for failed by any node. */
  private final Map<Integer, Long> suspectedNanos = new HashMap<>();

  /** When each node last suspected nobody. */
  private final Map<Integer, Long> trustingNanos = new HashMap<>();

  Suspicions(SimulatedTime time, List<Machine> machines) {
    this.time = time;
    this.machines = machines;
  }

  void observe(Machine observer) {
    if (!observer.isRunning()) {
      return;
    }
    // A restart resets the peers' connections, which can be back before the next message is sent.
    for (Machine other : machines) {
      if (!other.isRunning()) {
        suspectedNanos.put(other.index, time.monotonicNanos());
      }
    }
    Ring ring = NodeProbe.ring(observer.node);
    if (ring.health().isHealthy()) {
      trustingNanos.put(observer.index, time.monotonicNanos());
    }
    if (ring.health().reachable().size() + 1 < machines.size() && ring.table() != null) {
      for (Machine other : machines) {
        if (!ring.health().isReachable(new NodeName(other.toString()))) {
          suspectedNanos.put(other.index, time.monotonicNanos());
        }
      }
    }
  }

  /** How many of these nodes have counted as failed at some time since then. */
  long suspectedSince(IntStream nodes, long nanos) {
    machines.forEach(this::observe);
    return nodes.filter(node -> suspectedNanos.getOrDefault(node, -1L) >= nanos).count();
  }

  /** Whether the node has reached all others at some time since then. */
  boolean hasReachedAllSince(Machine node, long nanos) {
    observe(node);
    return trustingNanos.getOrDefault(node.index, -1L) >= nanos;
  }
}
