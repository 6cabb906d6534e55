package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member's first ring. It waits until it has met all configured seeds, and each of them has said
 * that it has no ring either; then the first of them by name founds the ring. A node that meets a
 * ring without it waits to be let in. A {@link FoundingGuard} holds the founding back where a ring
 * may exist.
 */
@NullMarked
public final class Founding implements FirstRing {
  private final NodeName self;
  private final FoundingGuard guard;
  private final SortedSet<NodeName> saidNoTable = new TreeSet<>();

  /** What a node waits for that has met a ring without it. */
  private volatile @Nullable String waiting;

  private volatile boolean hasMetFounder;

  public Founding(NodeName self, FoundingGuard guard) {
    this.self = self;
    this.guard = guard;
  }

  @Override
  public boolean takesRingWith(@Nullable MemberState ownSeat) {
    boolean isMember = ownSeat != null && ownSeat.isMember();
    if (!isMember) {
      waiting = "not a member yet: RING JOIN " + self + ", then RING COMMIT, at any member";
    }
    return isMember;
  }

  @Override
  public void onNoTable(NodeName peer, boolean isConnected) {
    saidNoTable.add(peer);
    if (isConnected) {
      hasMetFounder = true;
    }
  }

  /** Who waits to be let in is told. */
  @Override
  public boolean awaitsWordOf(NodeName peer) {
    return waiting == null && !saidNoTable.contains(peer);
  }

  @Override
  public boolean mayBeFounder() {
    return waiting == null;
  }

  @Override
  public boolean hasMetFounder() {
    return hasMetFounder;
  }

  @Override
  public @Nullable String obstacle(Seeds seeds, Collection<Member> connected) {
    if (waiting != null) {
      return waiting;
    }
    String amongSeeds = guard.knowsOfRing() ? guard.obstacle() : seeds.obstacle();
    if (amongSeeds != null) {
      return amongSeeds;
    }
    SortedMap<NodeName, Member> met = seeds.members();
    for (Member peer : connected) {
      boolean joinsLater =
          saidNoTable.contains(peer.name()) && guard.mayJoinLater(peer.name(), met.firstKey());
      if (!met.containsKey(peer.name()) && !joinsLater) {
        return "node '"
            + peer.name()
            + "' at "
            + peer.peerAddress()
            + " has connected, but is not among the seeds";
      }
    }
    List<String> unheard =
        met.keySet().stream()
            .filter(name -> !name.equals(self) && !saidNoTable.contains(name))
            .map(NodeName::value)
            .toList();
    if (!unheard.isEmpty()) {
      return "waiting for nodes "
          + String.join(", ", unheard)
          + " to say what they know of the ring";
    }
    NodeName founder = met.firstKey();
    return founder.equals(self)
        ? guard.obstacle()
        : "waiting for node " + founder + " to form the ring";
  }
}
