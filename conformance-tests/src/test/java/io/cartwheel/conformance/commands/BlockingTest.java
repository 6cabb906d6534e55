package io.cartwheel.conformance.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Clients that block at different nodes. */
@ExtendWith(SharedCluster.class)
@Tag("faults")
@Tag("slow")
class BlockingTest {
  private final List<RawClient> clients = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
  }

  @Test
  void waitersAtAllNodes_areServedInOrderOfArrival_beforeANewcomer(TestCluster cluster)
      throws IOException {
    List<RawClient> waiters = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      waiters.add(blocked(cluster.node(i % 3), "BLPOP block:order 0"));
    }
    RawClient newcomer = connect(cluster.node(1));
    newcomer.sendRaw(
        "RPUSH block:order 0 1 2 3 4 5 6 7 8 9\r\nBLPOP block:order 0\r\n".getBytes(ISO_8859_1));
    assertEquals(":10\r\n", newcomer.read());
    waiters.add(newcomer);
    for (int i = 0; i < waiters.size(); i++) {
      assertEquals(List.of("block:order", "" + i), texts(waiters.get(i)));
    }
  }

  /** The first waiter's destination is a string, so it must pass its turn on. */
  @Test
  void movesAcrossSlots_areServedInOrderOfArrival(TestCluster cluster) throws IOException {
    RawClient pusher = connect(cluster.node(2));
    pusher.call("SET", "block:text", "v");
    RawClient refused = blocked(cluster.node(1), "BRPOPLPUSH block:todo block:text 0");
    List<RawClient> waiters = new ArrayList<>();
    for (int node : new int[] {0, 0, 1, 2, 0}) {
      waiters.add(blocked(cluster.node(node), "BLMOVE block:todo block:done LEFT RIGHT 0"));
    }

    pusher.call("RPUSH", "block:todo", "0", "1", "2", "3", "4");

    assertTrue(refused.read().startsWith("-WRONGTYPE"));
    for (int i = 0; i < waiters.size(); i++) {
      assertEquals("" + i, RawClient.text(waiters.get(i).read()));
    }
    pusher.send("LRANGE", "block:done", "0", "-1");
    assertEquals(List.of("0", "1", "2", "3", "4"), texts(pusher));
  }

  @Test
  void consumerOfStreamsInSeveralSlots_isWokenByATransaction(TestCluster cluster)
      throws IOException {
    RawClient writer = connect(cluster.node(0));
    writer.call("XGROUP", "CREATE", "block:x", "g", "$", "MKSTREAM");
    writer.call("XGROUP", "CREATE", "block:y", "g", "$", "MKSTREAM");
    // It gives up before it would try again by itself.
    RawClient consumer =
        blocked(cluster.node(1), "XREADGROUP GROUP g c BLOCK 4900 STREAMS block:x block:y > >");

    writer.call("TXN SET block:sent 1 CALL 5 XADD block:y 1 f v".split(" "));

    assertEquals("*1 *2 $7 block:y *1 *2 $3 1-0 *2 $1 f $1 v", RawClient.shown(consumer.read()));
  }

  @Test
  void waitersOnSeveralKeys_areServedInOrderOfArrival_whicheverKeyIsFilled(TestCluster cluster)
      throws IOException {
    List<RawClient> waiters = new ArrayList<>();
    for (int node : new int[] {0, 1, 2, 0, 0, 1}) {
      waiters.add(blocked(cluster.node(node), "BLPOP block:fifo0 block:fifo1 0"));
    }
    RawClient pusher = connect(cluster.node(2));
    for (int i = 0; i < waiters.size(); i++) {
      pusher.call("RPUSH", "block:fifo" + i % 2, "" + i);
      assertEquals(List.of("block:fifo" + i % 2, "" + i), texts(waiters.get(i)));
    }
  }

  /** The timeout is shorter than the interval at which blocked clients renew their places. */
  @Test
  void blockedClaim_getsNewEntries_andThoseThatBecomeIdle(TestCluster cluster) throws IOException {
    RawClient writer = connect(cluster.node(0));
    writer.call("XGROUP", "CREATE", "block:claim", "g", "0", "MKSTREAM");
    String read = "XREADGROUP GROUP g c BLOCK %d CLAIM %d STREAMS block:claim >";
    RawClient reader = blocked(cluster.node(1), read.formatted(0, 3_600_000));
    writer.call("XADD", "block:claim", "1", "f", "v");
    assertEquals(
        "*1 *2 $11 block:claim *1 *4 $3 1-0 *2 $1 f $1 v :0 :0", RawClient.shown(reader.read()));

    String claimed = reader.ask(read.formatted(4_000, 200).split(" "));

    assertEquals(
        "*1 *2 $11 block:claim *1 *4 $3 1-0 *2 $1 f $1 v :IDLE :1",
        claimed.replaceFirst(":\\d{3,}", ":IDLE"));
  }

  @Test
  void keysFilledInOneTransaction_areTakenInTheWaitersOrderOfPreference(TestCluster cluster)
      throws IOException {
    List<RawClient> waiters = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      waiters.add(blocked(cluster.node(0), "BLPOP {prefer}high {prefer}low 0"));
    }
    connect(cluster.node(1))
        .sendRaw(
            "MULTI\r\nRPUSH {prefer}low c\r\nRPUSH {prefer}high a b\r\nEXEC\r\n"
                .getBytes(ISO_8859_1));
    assertEquals(List.of("{prefer}high", "a"), texts(waiters.get(0)));
    assertEquals(List.of("{prefer}high", "b"), texts(waiters.get(1)));
    assertEquals(List.of("{prefer}low", "c"), texts(waiters.get(2)));
  }

  /** These keys are eventual, because pops that run as transactions are served node by node. */
  @Test
  void consumersOfSeveralStreams_shareABacklog(TestCluster cluster) throws IOException {
    RawClient writer = connect(cluster.node(0));
    writer.call("XGROUP", "CREATE", "newest:{share}a", "g", "$", "MKSTREAM");
    writer.call("XGROUP", "CREATE", "newest:{share}b", "g", "$", "MKSTREAM");
    List<RawClient> consumers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      consumers.add(
          blocked(
              cluster.node(i % 2),
              "XREADGROUP GROUP g c"
                  + i
                  + " COUNT 1 BLOCK 0 STREAMS newest:{share}a newest:{share}b > >"));
    }
    writer.call(
        "EVAL",
        "for i = 1, 4 do redis.call('xadd', KEYS[1], i, 'f', 'v') end",
        "1",
        "newest:{share}b");
    for (int i = 0; i < consumers.size(); i++) {
      String reply = consumers.get(i).read();
      assertTrue(
          reply.contains("newest:{share}b") && reply.contains("\r\n" + (i + 1) + "-0\r\n"), reply);
    }
  }

  @Test
  void whoHasGoneOrTimedOut_takesNothing_andHoldsUpNobody(TestCluster cluster) throws IOException {
    RawClient gone = blocked(cluster.node(0), "BLPOP block:gone 0");
    RawClient pusher = connect(cluster.node(0));
    assertEquals("*-1\r\n", pusher.call("BLPOP", "block:gone", "0.01"));
    gone.close();
    Await.quietly(
        "the node has noticed", 20_000, () -> !pusher.call("CLIENT", "LIST").contains("cmd=blpop"));
    // It gives up before it would try again by itself.
    RawClient waiter = blocked(cluster.node(1), "BLPOP block:gone 4.9");
    pusher.call("RPUSH", "block:gone", "a");
    assertEquals(List.of("block:gone", "a"), texts(waiter));
  }

  @Test
  void move_wakesWhoWaitsForItsTarget_andNotWhoWantsAnotherType(TestCluster cluster)
      throws IOException {
    RawClient sorted = blocked(cluster.node(0), "BZPOPMIN {block}to 0");
    RawClient popper = blocked(cluster.node(1), "BRPOP {block}none {block}to 0");
    RawClient mover = blocked(cluster.node(2), "BLMOVE {block}from {block}to LEFT LEFT 0");
    connect(cluster.node(0)).call("RPUSH", "{block}from", "a");
    assertEquals("a", RawClient.text(mover.read()));
    assertEquals(List.of("{block}to", "a"), texts(popper));
    mover.call("ZADD", "{block}to", "1", "m");
    assertEquals(List.of("{block}to", "m", "1"), texts(sorted));
  }

  @Test
  void entry_wakesEveryReader_andOneConsumerOfEachGroup(TestCluster cluster) throws IOException {
    RawClient writer = connect(cluster.node(0));
    List<RawClient> served = new ArrayList<>();
    List<RawClient> left = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      writer.call("XGROUP", "CREATE", "block:s", "g" + i, "$", "MKSTREAM");
      String consume = "XREADGROUP GROUP g" + i + " c BLOCK 0 STREAMS block:s >";
      served.add(blocked(cluster.node(i), consume));
      left.add(blocked(cluster.node(2), consume));
      served.add(blocked(cluster.node(i), "XREAD BLOCK 0 STREAMS block:s $"));
    }
    writer.call("XADD", "block:s", "*", "f", "v");
    String entry = writer.call("XREAD", "STREAMS", "block:s", "0");
    for (RawClient client : served) {
      assertEquals(entry, client.read());
    }
    writer.call("XGROUP", "DESTROY", "block:s", "g0");
    assertTrue(left.get(0).read().startsWith("-NOGROUP No such key"));
    writer.call("DEL", "block:s");
    assertTrue(left.get(1).read().startsWith("-NOGROUP No such key"));
  }

  @Test
  void workersOnQueuesOfSeveralSlots_getEachJobOnce(TestCluster cluster) throws IOException {
    int workers = Tier.isLong() ? 300 : 30;
    int jobsEach = 5;
    for (int i = 0; i < workers; i++) {
      connect(cluster.node(i % 3))
          .sendRaw("BRPOP block:q0 block:q1 block:q2 0\r\n".repeat(jobsEach).getBytes(ISO_8859_1));
    }
    RawClient pusher = connect(cluster.node(0));
    Set<List<String>> jobs = new HashSet<>();
    for (int i = 0; i < workers * jobsEach; i++) {
      pusher.call("LPUSH", "block:q" + i % 3, "" + i);
      jobs.add(List.of("block:q" + i % 3, "" + i));
    }
    for (int i = 0; i < workers * jobsEach; i++) {
      List<String> job = texts(clients.get(i % workers));
      assertTrue(jobs.remove(job), job.toString());
    }
    assertEquals(":0", pusher.ask("EXISTS", "block:q0", "block:q1", "block:q2"));
  }

  @Test
  @Tag("long")
  void nodeDies_waitersOfOtherNodesGoOn_whetherItHadTheirKeyOrWaitersBeforeThem()
      throws IOException {
    try (TestCluster cluster = TestCluster.start(3, "cartwheel.request-timeout=5s")) {
      List<RawClient> waiters = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        blocked(cluster.node(1), "BLPOP q" + i + " 0");
        waiters.add(blocked(cluster.node(0), "BLPOP q" + i + " 0"));
      }
      cluster.node(1).kill();
      RawClient pusher = connect(cluster.node(2));
      for (int i = 0; i < waiters.size(); i++) {
        String key = "q" + i;
        Await.quietly(
            "a push is taken", 30_000, () -> pusher.ask("RPUSH", key, "a").startsWith(":"));
        assertEquals(List.of(key, "a"), texts(waiters.get(i)));
      }
    }
  }

  private RawClient connect(TestNode node) throws IOException {
    RawClient client = new RawClient(node.port());
    clients.add(client);
    return client;
  }

  private RawClient blocked(TestNode node, String command) throws IOException {
    RawClient client = connect(node);
    String id = client.ask("CLIENT", "ID").substring(1);
    client.send(command.split(" "));
    try (RawClient observer = new RawClient(node.port())) {
      Await.quietly(
          command + " waits",
          20_000,
          () -> observer.call("CLIENT", "LIST", "ID", id).contains(" flags=b "));
    }
    return client;
  }

  private static List<String> texts(RawClient client) throws IOException {
    String reply = client.read();
    assertTrue(reply.startsWith("*"), reply);
    return RawClient.elements(reply).stream().map(RawClient::text).toList();
  }
}
