package io.cartwheel.cluster.membership.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.membership.MemberRole;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.transport.Network;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A gateway that misses one member asks another, which sees it at a new IP address. */
class DialledAddressesTest {
  private static final NodeName MOVED = new NodeName("moved");
  private static final NodeName OTHER = new NodeName("other");
  private static final List<MemberState> SEATS = List.of(seat(MOVED), seat(OTHER));

  private final DialledAddresses gateway =
      new DialledAddresses(new NodeName("gateway"), MemberState::isMember, List.of("10.0.0.9:1"));
  private final FakeLinks links = new FakeLinks();

  private static MemberState seat(NodeName name) {
    Member member =
        new Member(name, 1, name + ".test:1", name + ".test:2", name + ".test:3", "", 1);
    return MemberState.of(member, MemberState.Status.MEMBER);
  }

  @BeforeEach
  void learnTheRing() {
    gateway.dialAll(links);
    gateway.onRing(SEATS, links);
  }

  private void tickUntilItAsks(NodeName... connected) {
    for (int i = 0; i < 10; i++) {
      gateway.onTick(SEATS, new TreeSet<>(List.of(connected)), links);
    }
  }

  private void assertDialsAlso(String... addresses) {
    Set<String> all = new TreeSet<>(List.of("10.0.0.9:1", "moved.test:1", "other.test:1"));
    all.addAll(List.of(addresses));
    assertEquals(all, links.dialled);
  }

  @Test
  void latestObservedAddress_isDialled_untilTheMemberIsConnected() {
    links.observed = "10.0.0.11:1";
    tickUntilItAsks(OTHER);
    assertDialsAlso("10.0.0.11:1");

    links.observed = "10.0.0.12:1";
    tickUntilItAsks(OTHER);
    assertDialsAlso("10.0.0.12:1");

    tickUntilItAsks(OTHER, MOVED);
    assertDialsAlso();
  }

  @Test
  void waitingNode_isDialledOnlyByMembers_untilItIsRemoved() {
    MemberState waiting = seat(new NodeName("new")).become(MemberState.Status.WAITING);

    gateway.onRing(List.of(waiting), links);
    assertDialsAlso();

    DialledAddresses member = new DialledAddresses(OTHER, new MemberRole()::dials, List.of());
    member.onRing(List.of(waiting), links);
    assertDialsAlso("new.test:1");

    member.onRing(List.of(waiting.become(MemberState.Status.GONE)), links);
    assertDialsAlso();
  }

  @Test
  void observedAddressThatIsASeed_isKept() {
    links.observed = "10.0.0.9:1";
    tickUntilItAsks(OTHER);

    tickUntilItAsks(OTHER, MOVED);

    assertDialsAlso();
  }

  /** The gateway's links, which also play the member that it asks. */
  private final class FakeLinks implements Network.Links {
    final SortedSet<String> dialled = new TreeSet<>();
    String observed;

    @Override
    public boolean send(int shard, NodeName to, Message message) {
      Control.TellAddresses answer =
          DialledAddresses.answer(
              (Control.AskAddresses) message, SEATS, new TreeSet<>(List.of(MOVED)), this);
      gateway.onTold((Control.TellAddresses) Wire.message(Wire.bytes(answer)), this);
      return true;
    }

    @Override
    public String observedAddress(NodeName peer) {
      return observed;
    }

    @Override
    public void dial(String address) {
      dialled.add(address);
    }

    @Override
    public void forget(String address) {
      dialled.remove(address);
    }

    @Override
    public List<String> refusals() {
      return List.of();
    }

    @Override
    public long silentNanos(NodeName peer) {
      return 0;
    }

    @Override
    public void disconnect(NodeName peer, String reason) {}

    @Override
    public void checkPeers() {}

    @Override
    public void close() {}

    @Override
    public List<RefusedPeer> refusedPeers() {
      return List.of();
    }
  }
}
