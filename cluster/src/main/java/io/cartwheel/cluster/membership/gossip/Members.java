package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Collection;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which node may use which name: a name is alive at only one address, and a data
 * directory's id belongs to one name. A name that comes back with a different id has lost its disk.
 * Safe for use by all threads, because a transport asks in the middle of a handshake.
 */
public final class Members {
  private final Member self;
  private final SortedMap<NodeName, Member> known = new TreeMap<>();
  private final SortedSet<NodeName> alive = new TreeSet<>();

  /**
   * @param remembered from earlier runs; this node may be among them
   */
  public Members(Member self, Collection<Member> remembered) {
    this.self = self;
    for (Member member : remembered) {
      known.put(member.name(), member);
    }
    known.put(self.name(), self);
  }

  public Member self() {
    return self;
  }

  /** Why a peer that introduces itself like this may not connect, in one line, or null. */
  public synchronized @Nullable String refuse(Member peer) {
    if (peer.equals(self)) {
      return null;
    }
    if (peer.name().equals(self.name())) {
      return "node name '" + peer.name() + "' is taken: " + places(self, peer);
    }
    Member before = known.get(peer.name());
    if (before != null && before.isGateway() != peer.isGateway()) {
      return "a gateway and a node share the name '" + peer.name() + "': " + places(before, peer);
    }
    if (before != null
        && alive.contains(peer.name())
        && !before.peerAddress().equals(peer.peerAddress())) {
      return "node name '" + peer.name() + "' is taken: " + places(before, peer);
    }
    for (Member other : known.values()) {
      if (other.dataId() == peer.dataId() && !other.name().equals(peer.name())) {
        return "node '"
            + peer.name()
            + "' at "
            + peer.peerAddress()
            + " has the data directory of node '"
            + other.name()
            + "' at "
            + other.peerAddress()
            + ": a copy?";
      }
    }
    return null;
  }

  /**
   * Takes note of a peer that was not refused.
   *
   * @return the member that was last known by its name, or null
   */
  public synchronized @Nullable Member onConnected(Member peer) {
    alive.add(peer.name());
    return known.put(peer.name(), peer);
  }

  /** The name is free for another address from now on. */
  public synchronized void onGone(NodeName name) {
    alive.remove(name);
  }

  public synchronized void forget(NodeName gateway) {
    known.remove(gateway);
  }

  /** The peer is heard from again on a connection that was never lost. */
  public synchronized void onBack(NodeName name) {
    alive.add(name);
  }

  /** The id of the data directory that was last known under this name; 0 for none. */
  public synchronized long directoryOf(NodeName name) {
    Member member = known.get(name);
    return member == null ? 0 : member.dataId();
  }

  private static String places(Member one, Member other) {
    return "one node at " + one.peerAddress() + ", another at " + other.peerAddress();
  }
}
