package io.cartwheel.cluster.node;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one shard of a restarted node wants to send to peers that have not {@linkplain
 * io.cartwheel.cluster.membership.CopyDetector confirmed} its directory yet. An old copy must not
 * vote, and must not spread its rows. The wait lasts one round trip. On the shard's loop only.
 */
final class HeldMessages {
  /** Beyond that, a message is refused as by a full queue. */
  private static final int MAX_PER_PEER = 256;

  private final Set<NodeName> confirmed = new TreeSet<>();
  private final Map<NodeName, List<Message>> held = new TreeMap<>();

  boolean mustHold(NodeName peer) {
    return !confirmed.contains(peer);
  }

  /** Returns false if there is no room. */
  boolean hold(NodeName peer, Message message) {
    List<Message> messages = held.computeIfAbsent(peer, name -> new ArrayList<>());
    return messages.size() < MAX_PER_PEER && messages.add(message);
  }

  /** Returns what can be sent now. */
  List<Message> onConfirmed(NodeName peer) {
    confirmed.add(peer);
    List<Message> messages = held.remove(peer);
    return messages == null ? List.of() : messages;
  }

  void onDisconnected(NodeName peer) {
    held.remove(peer);
  }

  void forget(NodeName gateway) {
    confirmed.remove(gateway);
  }
}
