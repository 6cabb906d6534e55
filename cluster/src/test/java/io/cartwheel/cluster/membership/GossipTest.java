package io.cartwheel.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.membership.gossip.Founding;
import io.cartwheel.cluster.membership.gossip.FoundingGuard;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.membership.gossip.RingDigest;
import io.cartwheel.cluster.membership.gossip.RingGossip;
import io.cartwheel.cluster.membership.stored.PersistedRingState;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Planner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A thousand nodes hear of a newcomer. Only what they tell each other of the ring is simulated. */
@Tag("long")
@Tag("simulation")
class GossipTest {
  private static final int NODES = 1_000;
  private static final int PARTITIONS = 16_384;
  private static final int COPIES = 3;
  private static final int MAX_ROUNDS = 15;

  /** One message in this many is lost. */
  private static final int LOST_ONE_IN = 20;

  private final SplittableRandom random = new SplittableRandom(7);
  private final SortedMap<NodeName, Node> nodes = new TreeMap<>();
  private final SortedSet<NodeName> names = new TreeSet<>();

  /** What is on its way, and what waits for its loop. */
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  @Test
  void allNodesAgreeOnAChange_andAreToldLittleMoreThanThat() {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      members.add(member(i));
    }
    PartitionTable table = Planner.firstTable(members, COPIES, PARTITIONS);
    List<MemberState> seats = new ArrayList<>();
    members.forEach(member -> seats.add(MemberState.of(member, MemberState.Status.MEMBER)));
    MemberState newcomer = MemberState.of(member(NODES), MemberState.Status.WAITING);
    seats.add(newcomer);
    RingDigest digest = RingDigest.of(seats, table, RingDigest.NONE);
    PersistedRingState known =
        new PersistedRingState(List.of(), new TreeMap<>(), 1, seats, table, null);
    members.forEach(member -> nodes.put(member.name(), new Node(member, known, digest)));
    names.addAll(nodes.keySet());

    Node asked = nodes.get(members.get(17).name());
    asked.gossip.say(newcomer.plan(MemberState.Status.MEMBER, 1), () -> {});
    asked.gossip.commit(() -> {});
    int rounds = 0;
    long most = 0;
    long all = 0;
    do {
      assertTrue(rounds < MAX_ROUNDS, "no agreement after " + rounds + " rounds");
      rounds++;
      nodes.values().forEach(node -> node.sentBytes = 0);
      heartbeats();
      run();
      for (Node node : nodes.values()) {
        most = Math.max(most, node.sentBytes);
        all += node.sentBytes;
      }
    } while (!doAllAgree());
    System.out.printf(
        "%,d nodes agree after %d rounds; %,d bytes per node and round, %,d at most%n",
        NODES, rounds, all / rounds / NODES, most);
    assertEquals(MemberState.Status.MEMBER, statusEverywhere(newcomer.name()));
  }

  private static Member member(int number) {
    String name = String.format("node-%04d", number);
    String address = "10.1." + number / 250 + "." + number % 250 + ":16379";
    return new Member(new NodeName(name), number, address, address, address, "", 1);
  }

  private MemberState.Status statusEverywhere(NodeName name) {
    SortedSet<MemberState.Status> all = new TreeSet<>();
    for (Node node : nodes.values()) {
      node.formation.seats().stream()
          .filter(seat -> seat.name().equals(name))
          .forEach(seat -> all.add(seat.status()));
    }
    assertEquals(1, all.size());
    return all.first();
  }

  private boolean doAllAgree() {
    long first = nodes.get(nodes.firstKey()).view.digest().all();
    return nodes.values().stream().allMatch(node -> node.view.digest().all() == first);
  }

  private void heartbeats() {
    for (Node to : nodes.values()) {
      for (Node from : nodes.values()) {
        if (from != to) {
          to.gossip.onDigest(from.self.name(), from.view.digest().all());
        }
      }
    }
    nodes.values().forEach(node -> node.gossip.onTick());
  }

  /** A round lasts long enough for all answers to come. */
  private void run() {
    for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
      next.run();
    }
  }

  private final class Node implements RingGossip.Host {
    private final Member self;
    private final ClusterBootstrap formation;
    private final RingGossip gossip;
    private MembershipView view;
    private long sentBytes;

    Node(Member self, PersistedRingState known, RingDigest digest) {
      this.self = self;
      this.formation =
          new ClusterBootstrap(
              self,
              List.of(),
              PARTITIONS,
              SimulatedMember.KEYSPACES,
              new FoundingGuard(false),
              new Founding(self.name(), new FoundingGuard(false)));
      formation.recall(known, 0);
      this.view = view(digest);
      this.gossip =
          new RingGossip(
              self.name(),
              formation,
              this,
              NO_MEMORY,
              new Loop(),
              new SimulatedTime(0),
              task -> {},
              PARTITIONS);
    }

    private MembershipView view(RingDigest before) {
      RingDigest digest = RingDigest.of(formation.seats(), formation.table(), before);
      return new MembershipView(
          List.of(),
          List.of(),
          List.of(),
          formation.table(),
          digest,
          null,
          NodeNames.NONE,
          Long.MIN_VALUE,
          true,
          formation.keyspaces(),
          SimulatedMember.KEYSPACES,
          NodeNames.NONE,
          List.of());
    }

    @Override
    public MembershipView view() {
      return view;
    }

    @Override
    public void publish() {}

    @Override
    public void publishRing() {
      view = view(view.digest());
    }

    /** This node among them; what it tells itself is not sent. */
    @Override
    public SortedSet<NodeName> connected() {
      return names;
    }

    @Override
    public void disconnect(NodeName peer, String reason) {
      throw new AssertionError(peer + ": " + reason);
    }

    @Override
    public void send(NodeName peer, Control message) {
      Node to = nodes.get(peer);
      if (to == this) {
        return;
      }
      byte[] bytes = Wire.bytes(message);
      sentBytes += bytes.length;
      if (random.nextInt(LOST_ONE_IN) > 0) {
        tasks.add(() -> to.gossip.onMessage(self.name(), (Control) Wire.message(bytes)));
      }
    }
  }

  private static final Memory NO_MEMORY =
      new Memory() {
        @Override
        public byte[] get(String name) {
          return null;
        }

        @Override
        public void put(String name, byte[] value) {}
      };

  /** What a node does later, like writing the ring down, is never done here. */
  private final class Loop implements EventLoop {
    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Timer schedule(long delayMillis, Runnable task) {
      return () -> {};
    }

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public Phase running() {
      return null;
    }

    @Override
    public long step() {
      return 0;
    }

    @Override
    public void atTurnEnd(Phase phase, Runnable task) {
      tasks.add(task);
    }

    @Override
    public void handOver(Runnable task) {
      execute(task);
    }
  }
}
