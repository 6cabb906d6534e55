package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * When and where each fault could affect commands: from its start until the cluster was seen to
 * have recovered from it.
 */
final class FaultTimeline {
  private static final long POLL_MILLIS = 40;

  private final SimulatedTime time;
  private final BooleanSupplier hasRecovered;
  private final List<Window> windows = new ArrayList<>();

  /** One occurrence of a fault, with its aftermath. */
  final class Window {
    final Fault fault;

    /** The nodes that it has struck. */
    final Set<SimulatedNode> nodes = new HashSet<>();

    /** The other ends of their faulty links; empty for a fault of the nodes themselves. */
    final Set<SimulatedNode> peers = new HashSet<>();

    private final long beganNanos = time.monotonicNanos();
    private long recoveredNanos = Long.MAX_VALUE;

    private Window(Fault fault) {
      this.fault = fault;
    }

    Window hit(Collection<SimulatedNode> struck) {
      return hit(struck, List.of());
    }

    Window hit(Collection<SimulatedNode> struck, Collection<SimulatedNode> otherEnds) {
      nodes.addAll(struck);
      peers.addAll(otherEnds);
      return this;
    }

    boolean overlaps(long fromNanos, long toNanos) {
      return beganNanos <= toNanos && fromNanos <= recoveredNanos;
    }

    boolean isClosed() {
      return recoveredNanos != Long.MAX_VALUE;
    }

    /** To be called when the fault itself has ended. */
    void closeOnRecovery() {
      time.afterMillis(
          POLL_MILLIS,
          () -> {
            if (hasRecovered.getAsBoolean()) {
              recoveredNanos = time.monotonicNanos();
            } else {
              closeOnRecovery();
            }
          });
    }
  }

  FaultTimeline(SimulatedTime time, BooleanSupplier hasRecovered) {
    this.time = time;
    this.hasRecovered = hasRecovered;
  }

  Window open(Fault fault) {
    Window window = new Window(fault);
    windows.add(window);
    return window;
  }

  /**
   * The faults of nodes and links during an interval, or before the cluster has recovered from
   * those.
   */
  List<Window> untilRecovery(long fromNanos, long toNanos) {
    List<Window> ofCluster = windows.stream().filter(one -> one.fault != Fault.DISCONNECT).toList();
    long endNanos =
        ofCluster.stream()
            .filter(one -> one.overlaps(fromNanos, toNanos))
            .mapToLong(one -> one.recoveredNanos)
            .reduce(toNanos, Math::max);
    return ofCluster.stream().filter(one -> one.overlaps(fromNanos, endNanos)).toList();
  }

  List<Window> between(long fromNanos, long toNanos) {
    return windows.stream().filter(window -> window.overlaps(fromNanos, toNanos)).toList();
  }
}
