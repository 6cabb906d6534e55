package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** How a node without a ring comes by one. On the control loop, unless a method says otherwise. */
@NullMarked
public interface FirstRing {
  /** A gateway takes the ring of any member that accepts it, and founds none. */
  FirstRing FROM_ANY_MEMBER =
      new FirstRing() {
        @Override
        public boolean takesRingWith(@Nullable MemberState ownSeat) {
          return true;
        }

        @Override
        public void onNoTable(NodeName peer, boolean isConnected) {}

        @Override
        public boolean awaitsWordOf(NodeName peer) {
          return true;
        }

        @Override
        public String obstacle(Seeds seeds, Collection<Member> connected) {
          return "this gateway has been accepted by no member at its seeds "
              + String.join(", ", seeds.configured());
        }

        @Override
        public boolean mayBeFounder() {
          return false;
        }

        @Override
        public boolean hasMetFounder() {
          return false;
        }
      };

  /** A peer has told its ring. Returns false if the node must wait to be let in. */
  boolean takesRingWith(@Nullable MemberState ownSeat);

  /** A peer has said that it has no ring either. */
  void onNoTable(NodeName peer, boolean isConnected);

  /** Whether a connected peer is to be asked for its ring. */
  boolean awaitsWordOf(NodeName peer);

  /** Why the node founds no ring now, in one line, or null. */
  @Nullable String obstacle(Seeds seeds, Collection<Member> connected);

  /** False for a node that has met a ring without it; from any thread. */
  boolean mayBeFounder();

  /**
   * Whether this process has met another node while neither had a ring, as the first members of a
   * cluster do; from any thread.
   */
  boolean hasMetFounder();
}
