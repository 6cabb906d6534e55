package io.cartwheel.resp.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.resp.fake.FixedRing;
import io.cartwheel.resp.fake.ManualClock;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The Sentinels of several nodes under virtual time. Node i has the address 127.0.0.1:700i. */
class SentinelTest {
  private final ManualClock clock = new ManualClock(0);
  private final List<Node> nodes = new ArrayList<>();
  private final Random random = new Random(1);
  private boolean[][] isCut;

  private final class Node implements ClusterBus.Listener {
    final int index;
    final FixedRing ring = new FixedRing(isCut.length, 4);
    final List<String> events = new ArrayList<>();
    final Sentinel sentinel;
    boolean isAlive = true;

    Node(int index) {
      this.index = index;
      ring.self(name(index));
      SentinelBus bus = new SentinelBus("m");
      bus.listen(this);
      sentinel = new Sentinel(ring, clock, "id" + index, "h:2600" + index, bus::onUpdate);
    }

    @Override
    public int onPublished(byte[] channel, byte[] payload, boolean sharded) {
      events.add(new String(channel, UTF_8) + " " + new String(payload, UTF_8));
      return 1;
    }

    long switches() {
      return events.stream().filter(event -> event.startsWith("+switch-master")).count();
    }

    /** A peer's heartbeat arrives before every second update. */
    void update() {
      int reached = 0;
      for (Node peer : nodes) {
        if (!peer.isAlive || isCut[index][peer.index]) {
          ring.unreachable(name(peer.index));
          continue;
        }
        reached++;
        ring.reachable(name(peer.index));
        byte[] state = peer.ring.applicationState(peer.ring.self());
        if (state != null && (clock.wallMillis() / 100 + peer.index) % 2 == 0) {
          ring.applicationStates.put(peer.ring.self(), state);
        }
      }
      ring.loseQuorum(reached < 2 ? "no quorum" : null);
      sentinel.update();
    }
  }

  private static String name(int index) {
    return String.valueOf((char) ('a' + index));
  }

  private void start(int size) {
    isCut = new boolean[size][size];
    IntStream.range(0, size).forEach(index -> nodes.add(new Node(index)));
    run(5_000);
    assertMaster(0);
  }

  private void run(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      clock.advance(100);
      List<Node> order = new ArrayList<>(nodes);
      Collections.shuffle(order, random);
      order.stream().filter(node -> node.isAlive).forEach(Node::update);
    }
  }

  private void cut(int one, boolean cut, int... others) {
    for (int other : others) {
      isCut[one][other] = cut;
      isCut[other][one] = cut;
    }
  }

  private Set<Master> masters() {
    return nodes.stream()
        .filter(node -> node.isAlive)
        .map(node -> node.sentinel.topology().master())
        .map(master -> new Master(master.epoch(), master.address(), 0))
        .collect(Collectors.toSet());
  }

  private void assertMaster(int index) {
    assertEquals(
        List.of("127.0.0.1:700" + index), masters().stream().map(Master::address).toList());
  }

  /** The node to which this one's Sentinel sends clients. */
  private int namedBy(int index) {
    Reply.Array address =
        (Reply.Array)
            new SentinelReplies("m", nodes.get(index).sentinel.forClients()).masterAddress();
    return Integer.parseInt(new String(((Reply.Bulk) address.items().get(1)).bytes(), UTF_8))
        - 7000;
  }

  @Test
  void killedMaster_hasAStandInBeforeTheVote() {
    start(3);

    nodes.get(0).isAlive = false;

    for (int tick = 0; tick < 20; tick++) {
      run(100);
      assertEquals(List.of(1, 1), List.of(namedBy(1), namedBy(2)));
    }
  }

  @Test
  void isolatedOneOfFive_namesMostlyTheSuccessorAndTheOthersInTurn_andPublishesNoGuess() {
    start(5);

    cut(0, true, 1, 2, 3, 4);
    List<Integer> named = new ArrayList<>();
    for (int second = 0; second < 9; second++) {
      run(1_000);
      named.add(namedBy(0));
    }

    assertEquals(List.of(1, 1, 1, 1, 1, 1, 2, 3, 4), named.stream().sorted().toList());
    assertEquals(0, nodes.get(0).switches());
  }

  @Test
  void killedMaster_isReplacedOnceAtAllNodes_andDoesNotTakeItsRoleBack() {
    start(5);

    nodes.get(0).isAlive = false;
    run(5_000);
    assertMaster(1);
    nodes.set(0, new Node(0));
    run(5_000);

    assertMaster(1);
    assertEquals(List.of(0L, 1L, 1L, 1L, 1L), nodes.stream().map(Node::switches).toList());
    String replica = " slave 127.0.0.1:7000 127.0.0.1 7000 @ m 127.0.0.1 7001";
    List<String> events = nodes.get(4).events;
    assertEquals(
        List.of(
            "+switch-master m 127.0.0.1 7000 127.0.0.1 7001",
            "+slave" + replica,
            "+sdown" + replica,
            "-sdown" + replica),
        events.subList(events.size() - 4, events.size()));
  }

  @Test
  void brokenLinkToTheMaster_andBriefOutage_moveNobody() {
    start(3);

    cut(0, true, 1);
    run(10_000);
    assertEquals(0, namedBy(1));
    cut(0, true, 2);
    run(200);
    cut(0, false, 1, 2);
    run(5_000);

    assertEquals(Set.of(new Master(1, "127.0.0.1:7000", 0)), masters());
  }

  @Test
  void isolatedMaster_namesAnotherNode_andFollowsTheOthersAfterwards() {
    start(3);

    cut(0, true, 1, 2);
    run(5_000);
    assertEquals(1, namedBy(0));
    assertFalse(nodes.get(0).sentinel.failOver());
    cut(0, false, 1, 2);
    run(5_000);

    assertEquals(Set.of(new Master(2, "127.0.0.1:7001", 0)), masters());
  }

  @Test
  void stoppingMaster_isReplacedWhileItIsStillReachable() {
    start(3);

    nodes.get(0).sentinel.stop();
    assertEquals(1, nodes.get(0).switches());
    assertEquals(1, namedBy(0));
    run(5_000);

    assertMaster(1);
  }

  @Test
  void forcedFailover_isAdoptedByAll() {
    start(3);

    assertTrue(nodes.get(2).sentinel.failOver());
    run(5_000);

    assertMaster(1);
  }

  @Test
  void whicheverLinksAreBroken_theChoiceSettles_andIsOneAfterTheRepair() {
    start(5);
    for (int round = 0; round < 40; round++) {
      for (int one = 0; one < 5; one++) {
        for (int other = 0; other < one; other++) {
          cut(one, random.nextBoolean(), other);
        }
      }
      run(10_000);
      Set<Master> settled = masters();
      run(3_000);
      assertEquals(settled, masters(), "round " + round);
    }

    isCut = new boolean[5][5];
    run(5_000);

    assertEquals(1, masters().size());
  }

  @Test
  void ipv6Hosts_areReportedWithoutBrackets() {
    assertEquals(new Endpoint("::1", "7001"), Endpoint.of("[::1]:7001"));
  }
}
