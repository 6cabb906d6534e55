package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Message.AboutAttempt;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.TransactionMessages.ForgetRecord;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.RequestId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who connects to whom, by how many sockets, and how a lost connection comes back. */
class ConnectionsTest {
  @RegisterExtension private final SocketNodes nodes = new SocketNodes();

  @ParameterizedTest
  @CsvSource({"1,1", "3,1", "1,3"})
  void heldUpShards_keepNobodyFromHearingOfEachOther(int loopsOfA, int loopsOfB) {
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(loopsOfA));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(loopsOfB));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    CountDownLatch goOn = new CountDownLatch(1);
    for (SocketNode node : List.of(a, b)) {
      for (int i = 0; i < node.config.loops(); i++) {
        node.loops.loop(i).execute(() -> SocketNode.awaitUnchecked(goOn));
      }
    }
    for (int i = 1; i <= 3; i++) {
      int sent = i;
      assertTrue(a.send(Share.CONTROL, b.name, SocketNode.heartbeat(a.name, i)));
      assertTrue(b.send(Share.CONTROL, a.name, new Control.AskTable()));
      SocketNode.await(
          "told meanwhile", () -> a.arrived.size() == sent && b.arrived.size() == sent);
      for (SocketNode node : List.of(a, b)) {
        assertEquals(Share.CONTROL, node.arrived.get(i - 1).shard());
        assertTrue(node.arrived.get(i - 1).onItsLoop());
      }
    }
    SocketNode c = nodes.start("c");
    c.links.dial(a.config.address());
    SocketNode.await("c is answered meanwhile", () -> !c.events.isEmpty());
    goOn.countDown();
    SocketNode.await("and connected in the end", () -> c.sees(a) && a.sees(c));
  }

  @ParameterizedTest
  @CsvSource({"a,b", "b,a"})
  void oneSeed_isEnoughWhicheverNameIsSmaller(String dialling, String dialled) {
    SocketNode first = nodes.start(new SocketNode.Builder(dialling).loops(2));
    SocketNode second = nodes.start(new SocketNode.Builder(dialled).loops(2));
    first.links.dial(second.config.address());
    SocketNode.awaitLinked(first, second);
    SocketNode.awaitLinked(second, first);
    assertEquals(List.of("connected " + first.name), second.changes());
    assertEquals(
        "answered " + second.config.address() + " " + second.name,
        first.events.get(0),
        "who answers is told before the connection stands");
  }

  @ParameterizedTest
  @CsvSource({"1,1", "3,3", "1,3", "3,1", "2,3"})
  void lanes_areAsManyAsTheDialersLoopsAndEachServesBothWays(int loopsOfA, int loopsOfB) {
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(loopsOfA));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(loopsOfB));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    int requests = 16;
    for (int p = 0; p < requests; p++) {
      assertTrue(a.send(p % loopsOfA, b.name, new ReadRow(p, p, 1, new Key(new byte[] {1}), true)));
      assertTrue(b.send(p % loopsOfB, a.name, new ReadRow(p, p, 1, new Key(new byte[] {1}), true)));
    }
    SocketNode.await(
        "all arrive", () -> a.arrived.size() == requests && b.arrived.size() == requests);
    for (SocketNode node : List.of(a, b)) {
      for (SocketNode.Arrived arrived : node.arrived) {
        int partition = ((ReadRow) arrived.message()).partition();
        assertEquals(partition % node.config.loops(), arrived.shard());
        assertTrue(arrived.onItsLoop());
      }
    }
    // A dials, whose name is the smaller; introductions are over.
    int lanes = loopsOfA + 1;
    SocketNode.await("one socket for each lane", () -> a.links.connections() == lanes);
    SocketNode.await("one socket for each lane", () -> b.links.connections() == lanes);
  }

  @ParameterizedTest
  @CsvSource({"2,1", "3,1", "4,2"})
  void gateways_spreadOverAMembersLoops_eachWhereItsAttemptsAreHandled(int loops, int ofGateway) {
    SocketNode member = nodes.start(new SocketNode.Builder("member").loops(loops));
    Set<Integer> used = new HashSet<>();
    for (int i = 0; i < loops / ofGateway; i++) {
      SocketNode gateway =
          nodes.start(
              new SocketNode.Builder("gateway-" + i).loops(ofGateway).announced("127.0.0.1:0"));
      gateway.links.dial(member.config.address());
      SocketNode.await("linked", () -> gateway.sees(member) && member.sees(gateway));
      for (int shard = 0; shard < ofGateway; shard++) {
        RequestId attempt =
            new RequestId(1, AboutAttempt.shardNumberOf(gateway.name, shard, ofGateway));
        assertEquals(shard, AboutAttempt.shardOf(attempt, ofGateway));
        int home = AboutAttempt.shardOf(attempt, loops);
        used.add(home);

        // The message arrives only if its lane needs no other loop.
        CountDownLatch goOn = holdAllLoopsBut(member, home);
        try {
          int before = member.arrived.size();
          assertTrue(gateway.send(shard, member.name, new ForgetRecord(1, attempt)));
          SocketNode.await("it arrives", () -> member.arrived.size() > before);
        } finally {
          goOn.countDown();
        }
      }
    }
    assertEquals(loops, used.size());
  }

  private static CountDownLatch holdAllLoopsBut(SocketNode node, int free) {
    CountDownLatch goOn = new CountDownLatch(1);
    CountDownLatch held = new CountDownLatch(node.config.loops() - 1);
    for (int i = 0; i < node.config.loops(); i++) {
      if (i != free) {
        node.loops
            .loop(i)
            .execute(() -> {
              held.countDown();
              SocketNode.awaitUnchecked(goOn);
            });
      }
    }
    SocketNode.awaitUnchecked(held);
    return goOn;
  }

  @Test
  void threeNodes_connectToEachOtherFromAnySeedList() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(2));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(2));
    SocketNode c = nodes.start(new SocketNode.Builder("c").loops(2));
    SocketNode.dial(a, b, c);
    List<SocketNode> all = List.of(a, b, c);
    for (SocketNode x : all) {
      for (SocketNode y : all) {
        if (x != y) {
          SocketNode.await(x.name + " sees " + y.name, () -> x.sees(y));
        }
      }
    }
    for (SocketNode x : all) {
      SocketNode.await(
          "each hears who listens at its own address",
          () -> x.events.contains("answered " + x.config.address() + " " + x.name));
      assertFalse(x.events.contains("connected " + x.name));
    }
  }

  @ParameterizedTest
  @CsvSource({"a", "b"})
  void peer_thatStartsAnewIsConnectedAgainWithinASecond(String restarted) {
    SocketNode.Builder config = new SocketNode.Builder(restarted).loops(2);
    SocketNode other =
        nodes.start(new SocketNode.Builder(restarted.equals("a") ? "b" : "a").loops(2));
    SocketNode first = nodes.start(config);
    SocketNode.dial(first, other);
    SocketNode.awaitLinked(other, first);
    first.close();
    SocketNode.await("loss is seen", () -> !other.sees(first));
    assertFalse(other.send(0, first.name, SocketNode.heartbeat(other.name, 0)));
    long since = System.nanoTime();
    SocketNode second = nodes.start(config);
    second.links.dial(other.config.address());
    SocketNode.await("a new connection", () -> other.sees(second) && second.sees(other));
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since);
    assertTrue(tookMillis < 1_000, "took " + tookMillis + " ms");
    SocketNode.await("told", () -> other.changes().size() == 3);
    assertEquals(
        List.of("connected " + restarted, "disconnected " + restarted, "connected " + restarted),
        other.changes());
  }

  @ParameterizedTest
  @CsvSource({"a", "b"})
  void peer_thatComesUpLaterIsFoundByBackOff(String late) {
    SocketNode.Builder config = new SocketNode.Builder(late);
    SocketNode early = nodes.start(new SocketNode.Builder(late.equals("a") ? "b" : "a"));
    early.links.dial(config.address());
    early.links.dial("no-such-host.invalid:1");
    SocketNode there = nodes.start(config);
    // It has no seeds itself.
    SocketNode.awaitLinked(early, there);
  }

  @Test
  void lostLane_endsTheWholeLinkAndItComesBack() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(3));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(3));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    b.links.disconnect(a.name, "a test");
    SocketNode.await("b is told", () -> b.changes().size() == 3);
    SocketNode.await("a is told", () -> a.changes().size() == 3);
    List<String> expected = List.of("connected a", "disconnected a", "connected a");
    assertEquals(expected, b.changes());
    SocketNode.awaitLinked(a, b);
    assertTrue(a.send(2, b.name, SocketNode.heartbeat(a.name, 0)));
    SocketNode.await("messages flow", () -> b.arrived.size() == 1);
  }

  @Test
  void silence_isMeasuredFromTheLastThingHeard() {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start("b");
    assertEquals(Long.MAX_VALUE, a.links.silentNanos(b.name));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    SocketNode.await(
        "silence", () -> a.links.silentNanos(b.name) > TimeUnit.MILLISECONDS.toNanos(50));
    b.send(0, a.name, SocketNode.heartbeat(b.name, 0));
    SocketNode.await(
        "it is broken", () -> a.links.silentNanos(b.name) < TimeUnit.MILLISECONDS.toNanos(50));
  }

  @Test
  void closedTransport_reportsNothingAndSendsNothing() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").loops(2));
    SocketNode b = nodes.start(new SocketNode.Builder("b").loops(2));
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    a.links.close();
    SocketNode.await("b is told", () -> b.changes().size() == 2);
    assertEquals(List.of("connected b"), a.changes());
    assertFalse(a.send(0, b.name, SocketNode.heartbeat(a.name, 0)));
    assertEquals(0, a.links.connections());
  }
}
