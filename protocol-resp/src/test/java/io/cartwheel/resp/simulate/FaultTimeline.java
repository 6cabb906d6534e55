package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.SimulatedTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * When each fault could affect commands: from its start until the cluster was seen to have
 * recovered from it.
 */
final class FaultTimeline {
  private static final long POLL_MILLIS = 40;

  private final SimulatedTime time;
  private final BooleanSupplier hasRecovered;
  private final List<Window> windows = new ArrayList<>();

  /** One occurrence of a fault, with its aftermath. */
  final class Window {
    private final Fault fault;
    private final long beganNanos = time.monotonicNanos();
    private long recoveredNanos = Long.MAX_VALUE;

    private Window(Fault fault) {
      this.fault = fault;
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

  /** The faults whose windows overlap this interval. */
  Set<Fault> between(long fromNanos, long toNanos) {
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (Window window : windows) {
      if (window.beganNanos <= toNanos && fromNanos <= window.recoveredNanos) {
        faults.add(window.fault);
      }
    }
    return faults;
  }
}
