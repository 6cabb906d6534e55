package io.cartwheel.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.membership.stored.PersistedRingState;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.MachineIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Planner;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.ring.SharedSettings;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.version.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the membership of one idle node sends in a large ring, whose other nodes only listen. */
@Tag("long")
@Tag("simulation")
class HeartbeatCostTest {
  private static final int HEARTBEATS_PER_SECOND = 5;
  private static final int MAX_HEARTBEAT_BYTES = 128;

  private final SimulatedTime time = new SimulatedTime(1);
  private final Peers peers = new Peers();

  @ParameterizedTest(name = "{0} nodes")
  @CsvSource({"10, 256", "100, 2048", "1000, 16384"})
  void eachPeer_getsAFewSmallMessages_whateverTheSizeOfTheRing(int nodes, int partitions) {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      String address = "10.1." + i / 250 + "." + i % 250 + ":16379";
      members.add(
          new Member(
              new NodeName("node-%04d".formatted(i)), i + 1, address, address, address, "", 1));
    }
    FakeEventLoop loop = time.newLoop();
    Membership membership = firstOf(members, partitions, loop);
    loop.execute(() -> {
      membership.events().start(peers, peers, peers);
      members.subList(1, nodes).forEach(membership.events()::onConnected);
    });
    time.advanceMillis(1_100);

    peers.messages = 0;
    peers.bytes = 0;
    time.advanceMillis(1_000);

    System.out.printf(
        "one of %,d nodes, per idle second: %,d messages in %,d bytes%n",
        nodes, peers.messages, peers.bytes);
    assertEquals(HEARTBEATS_PER_SECOND * (nodes - 1L), peers.messages);
    assertTrue(peers.bytes <= MAX_HEARTBEAT_BYTES * peers.messages, peers.bytes + " bytes");
  }

  /** The first member, with the ring on its disk. */
  private Membership firstOf(List<Member> members, int partitions, FakeEventLoop loop) {
    Member self = members.get(0);
    Memory memory = new SimulatedMember.MapMemory(self.dataId());
    Restore restore =
        new Restore(
            Restore.Settings.NONE,
            SimulatedMember.GRACE_MILLIS,
            memory,
            new HybridClock(time).expiry());
    restore.claim(new DirectoryOwner("test", self.name()), () -> 1);
    List<MemberState> seats =
        members.stream().map(member -> MemberState.of(member, MemberState.Status.MEMBER)).toList();
    PartitionTable table = Planner.firstTable(members, SimulatedMember.COPIES, partitions);
    memory.put(
        "ring", new PersistedRingState(List.of(), new TreeMap<>(), 1, seats, table, null).encode());
    return new Membership(
        new MemberRole(),
        new MembershipSettings(
            List.of(),
            false,
            partitions,
            FileKeyspaces.of(SimulatedMember.KEYSPACES),
            200,
            1_000,
            5_000,
            30_000,
            SharedSettings.UNSPECIFIED,
            MachineIdentity.UNKNOWN),
        self,
        memory,
        restore,
        loop,
        new MembershipPorts(
            time,
            new HybridClock(time),
            () -> false,
            Runnable::run,
            new VersionStore(memory, Build.UNMARKED),
            ahead -> {
              throw ahead;
            }));
  }

  /** All that surrounds the membership: peers that are never silent, and a node without hints. */
  private static final class Peers implements Network.Links, MembershipListener, HeldForOthers {
    long messages;
    long bytes;

    @Override
    public boolean send(int shard, NodeName to, Message message) {
      messages++;
      bytes += Wire.bytes(message).length;
      return true;
    }

    @Override
    public long silentNanos(NodeName peer) {
      return 0;
    }

    @Override
    public void disconnect(NodeName peer, String reason) {
      throw new AssertionError(peer + ": " + reason);
    }

    @Override
    public List<String> refusals() {
      return List.of();
    }

    @Override
    public byte[] hintsFor(NodeName peer) {
      return new byte[0];
    }

    @Override
    public byte[] handingOn() {
      return new byte[0];
    }

    @Override
    public boolean isAllHandedOn() {
      return true;
    }

    @Override
    public void dial(String address) {}

    @Override
    public void forget(String address) {}

    @Override
    public void checkPeers() {}

    @Override
    public void close() {}

    @Override
    public void onRing() {}

    @Override
    public void onReachability(NodeName peer, boolean reachable) {}

    @Override
    public void onHadUsDown(NodeName peer) {}

    @Override
    public void onForgotten(NodeName gateway) {}

    @Override
    public void onGateway(NodeName gateway, boolean reachable) {}

    @Override
    public void onTick() {}

    @Override
    public void onLeaveDue() {}

    @Override
    public @Nullable NodeName soleTarget() {
      return null;
    }

    @Override
    public @Nullable String observedAddress(NodeName peer) {
      return null;
    }

    @Override
    public List<RefusedPeer> refusedPeers() {
      return List.of();
    }
  }
}
