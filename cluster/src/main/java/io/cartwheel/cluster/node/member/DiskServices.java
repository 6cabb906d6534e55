package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.membership.CopyDetector;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.ControlPlane;
import io.cartwheel.cluster.node.MessageRouter;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.RequestServices;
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
  private final MessageRouter outbox;

  DiskServices(
      RequestServices requests,
      DataDirectory directory,
      LocalData data,
      Consumer<Throwable> onBroken) {
    ControlPlane control = requests.layer.control;
    this.data = data;
    this.outbox = requests.layer.outbox;
    NodePorts ports = control.ports;
    this.refill = new RefillWatch(control, directory, data, requests.system, this::send, onBroken);
    this.copies =
        new CopyDetector(
            control.self.name(),
            control.membership,
            control.restore,
            new CopyDetector.Machine(
                directory.store,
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
