package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.health.Heartbeats;
import io.cartwheel.cluster.ring.Load;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Measures again and again what this node has to carry, for its heartbeats. */
final class OwnLoad {
  private static final int LOOK_MILLIS = 5_000;

  private final EventLoop control;
  private final Consumer<Consumer<Load>> stored;
  private final Heartbeats heartbeats;
  private volatile LongSupplier requestsPerSecond = () -> 0;

  /**
   * @param stored measures the keys and bytes
   */
  OwnLoad(EventLoop control, Consumer<Consumer<Load>> stored, Heartbeats heartbeats) {
    this.control = control;
    this.stored = stored;
    this.heartbeats = heartbeats;
  }

  /** Sets who knows how much clients ask; from any thread. */
  void measure(LongSupplier perSecond) {
    requestsPerSecond = perSecond;
  }

  void start() {
    control.schedule(LOOK_MILLIS, this::look);
  }

  private void look() {
    stored.accept(load ->
        heartbeats.onLoad(new Load(load.keys(), load.bytes(), requestsPerSecond.getAsLong())));
    control.schedule(LOOK_MILLIS, this::look);
  }
}
