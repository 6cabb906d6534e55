package io.cartwheel.cluster.node;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.health.Heartbeats;
import io.cartwheel.cluster.replica.ReplicaService;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.version.ExpiryClock;
import java.util.function.LongSupplier;

/** Measures again and again what this node has to carry, for its heartbeats. */
final class OwnLoad {
  private static final int LOOK_MILLIS = 5_000;

  private final EventLoop control;
  private final Disk disk;
  private final ReplicaService replica;
  private final ExpiryClock expiry;
  private final Heartbeats heartbeats;
  private volatile LongSupplier requestsPerSecond = () -> 0;

  OwnLoad(
      EventLoop control,
      Disk disk,
      ReplicaService replica,
      ExpiryClock expiry,
      Heartbeats heartbeats) {
    this.control = control;
    this.disk = disk;
    this.replica = replica;
    this.expiry = expiry;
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
    disk.onIo(
        disk::rowBytes,
        control,
        bytes ->
            replica.countLive(
                expiry.knownMillis(),
                control,
                keys -> heartbeats.onLoad(new Load(keys, bytes, requestsPerSecond.getAsLong()))));
    control.schedule(LOOK_MILLIS, this::look);
  }
}
