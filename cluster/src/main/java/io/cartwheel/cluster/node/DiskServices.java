package io.cartwheel.cluster.node;

import io.cartwheel.cluster.membership.CopyDetector;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import java.util.function.Consumer;

/**
 * Assembles the protocols by which a node learns whether its data directory can be trusted, and
 * passes the peers' events to them. On the control loop.
 */
final class DiskServices implements CopyDetector.Host {
  final RefillWatch refill;
  private final CopyDetector copies;
  private final LocalData data;
  private final Outbox outbox;

  DiskServices(
      ControlPlane control,
      LocalData data,
      Outbox outbox,
      SystemDatabase system,
      Consumer<Throwable> onBroken) {
    this.data = data;
    this.outbox = outbox;
    NodePorts ports = control.ports;
    this.refill = new RefillWatch(control, data, system, this::send, onBroken);
    this.copies =
        new CopyDetector(
            control.self.name(),
            control.membership,
            control.restore,
            new CopyDetector.Machine(
                control.store,
                ports.control(),
                data.disk::execute,
                control.clock.expiry(),
                ports.random().split()::nextLong,
                onBroken::accept),
            this);
    if (copies.needsConfirmation()) {
      outbox.holdUntilConfirmed();
    }
  }

  void start() {
    copies.start();
    refill.start();
  }

  void onConnected(NodeName peer) {
    copies.onConnected(peer);
    refill.onLinkChanged(peer);
  }

  void onDisconnected(NodeName peer) {
    copies.onDisconnected(peer);
    refill.onLinkChanged(peer);
    outbox.onDisconnected(peer);
  }

  void onMessage(NodeName from, Control.OfDisk message) {
    copies.onMessage(from, message);
    refill.onMessage(from, message);
  }

  @Override
  public void send(NodeName peer, Control message) {
    outbox.send(Share.CONTROL, peer, message);
  }

  @Override
  public void onConfirmed(NodeName peer) {
    outbox.onConfirmed(peer);
  }

  @Override
  public long syncedCommits() {
    return data.disk.syncedCommits();
  }
}
