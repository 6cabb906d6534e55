package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * The keyspaces of the configuration file, from which a node takes {@code fsync} and {@code
 * default-ttl} until a command has changed any. A gateway executes transactions, so it needs both.
 * It uses the file of the member that it has connected to last, which after a rolling restart is an
 * edited one. On the control loop.
 */
@NullMarked
final class ConfiguredKeyspaces {
  private final boolean isGateway;
  private final RingGossip.Host host;
  private final SortedSet<NodeName> unanswered = new TreeSet<>();
  private volatile Keyspaces keyspaces;
  private boolean areKnown;

  ConfiguredKeyspaces(Keyspaces own, boolean isGateway, RingGossip.Host host) {
    this.keyspaces = own;
    this.isGateway = isGateway;
    this.host = host;
    this.areKnown = !isGateway;
  }

  Keyspaces get() {
    return keyspaces;
  }

  boolean areKnown() {
    return areKnown;
  }

  void onConnected(NodeName peer) {
    if (isGateway) {
      unanswered.add(peer);
      host.send(peer, new Control.AskConfigured());
    }
  }

  void onTick(SortedSet<NodeName> connected) {
    unanswered.retainAll(connected);
    unanswered.forEach(peer -> host.send(peer, new Control.AskConfigured()));
  }

  void onTold(NodeName peer, Control.TellConfigured told) {
    if (!unanswered.remove(peer)) {
      return;
    }
    areKnown = true;
    if (!told.keyspaces().equals(keyspaces)) {
      keyspaces = told.keyspaces();
      if (host.view().table() != null) {
        host.publishRing();
      }
    }
  }
}
