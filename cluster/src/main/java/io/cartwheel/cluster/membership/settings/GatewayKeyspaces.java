package io.cartwheel.cluster.membership.settings;

import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * A gateway executes transactions, so it needs the members' configured keyspaces. It uses the file
 * of the member that it has connected to last, which after a rolling restart is an edited one. On
 * the control loop.
 */
@NullMarked
public final class GatewayKeyspaces implements ConfiguredKeyspaces {
  private final RingGossip.Host host;
  private final SortedSet<NodeName> unanswered = new TreeSet<>();
  private volatile Keyspaces keyspaces;
  private boolean areKnown;

  public GatewayKeyspaces(Keyspaces own, RingGossip.Host host) {
    this.keyspaces = own;
    this.host = host;
  }

  @Override
  public Keyspaces get() {
    return keyspaces;
  }

  @Override
  public boolean areKnown() {
    return areKnown;
  }

  @Override
  public void onConnected(NodeName peer) {
    unanswered.add(peer);
    host.send(peer, new Control.AskConfigured());
  }

  @Override
  public void onTick(SortedSet<NodeName> connected) {
    unanswered.retainAll(connected);
    unanswered.forEach(peer -> host.send(peer, new Control.AskConfigured()));
  }

  @Override
  public void onTold(NodeName peer, Control.TellConfigured told) {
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
