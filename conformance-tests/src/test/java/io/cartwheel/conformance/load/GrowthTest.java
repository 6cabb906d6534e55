package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.FollowingClient;
import io.cartwheel.conformance.workload.Load;
import io.cartwheel.conformance.workload.ScanningClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes join and leave while clients write, read and scan. */
@Timeout(1_800)
@Tag("long")
@Tag("load")
class GrowthTest {
  private static final int KEYS = Tier.size(20_000, 100_000, 1_000_000);

  /** A million keys take a minute or two. */
  private static final int MOVE_MILLIS = Math.max(120_000, KEYS / 10 * 7);

  private static final int PER_WRITE = 500;
  private static final int LARGE_BYTES = 12 << 20;

  /** The nodes start while others work, on a machine that may be busy with more. */
  private static final String[] SETTINGS =
      Stream.concat(Stream.of(KillTest.PATIENT), Stream.of("cartwheel.cluster.partitions=64"))
          .toArray(String[]::new);

  @Test
  void threeNodesBecomeFive_andThreeAgain_unnoticed() throws IOException {
    try (TestCluster cluster = TestCluster.start(3, SETTINGS);
        Load load = new Load();
        FollowingClient lettuce = FollowingClient.lettuce(cluster.node(0));
        FollowingClient jedis = FollowingClient.jedis(cluster.node(0));
        FollowingClient redisCli = FollowingClient.redisCli(cluster.node(0))) {
      List<FollowingClient> clients = List.of(lettuce, jedis, redisCli);
      FaultyCluster.awaitReachable(cluster, 3);
      fill(cluster.node(0).port());
      // Longer than any message.
      String large = "x".repeat(LARGE_BYTES);
      assertEquals("+OK", ask(cluster.node(0), "SET", "large", large));
      int[] staying = {cluster.node(0).port(), cluster.node(1).port()};
      load.plain("moving:", staying).increments("moved", staying);
      load.awaitMore(500);

      TestNode fourth = cluster.add(SETTINGS).start();
      TestNode fifth = cluster.add(SETTINGS).start();
      for (TestNode newcomer : new TestNode[] {fourth, fifth}) {
        Await.until("it waits", 30_000, () -> ask(newcomer, "GET", "k").contains("RING JOIN"));
        assertEquals(
            "-CLUSTERDOWN not a member yet: RING JOIN "
                + name(newcomer)
                + ", then RING COMMIT, at any member",
            ask(newcomer, "GET", "k"));
        awaitKnown(newcomer, cluster.node(2));
      }
      assertEquals("+OK", ask(cluster.node(0), "RING", "JOIN", name(fourth)));
      assertEquals("+OK", ask(cluster.node(1), "CLUSTER", "MEET", "127.0.0.1", "" + fifth.port()));
      Await.until(
          "both are planned",
          10_000,
          () -> ask(cluster.node(2), "RING", "PLAN").split("then=member", -1).length == 6);
      commitWhileScanning(cluster.node(2), cluster.nodes().subList(0, 3));
      fourth.awaitServing();
      fifth.awaitServing();
      clients.forEach(client -> client.awaitNodes(5));
      assertTrue(Long.parseLong(ask(fifth, "DBSIZE").substring(1)) >= KEYS);
      load.awaitMore(500);

      for (int i = 2; i < 4; i++) {
        assertEquals("+OK", ask(fifth, "RING", "LEAVE", name(cluster.node(i))));
      }
      Await.until(
          "both are planned",
          10_000,
          () -> ask(cluster.node(0), "RING", "PLAN").split("then=leaving", -1).length == 3);
      commitWhileScanning(cluster.node(0), cluster.nodes());
      for (int i = 2; i < 4; i++) {
        TestNode gone = cluster.node(i);
        Await.until(
            "it is gone",
            60_000,
            () -> !ask(cluster.node(0), "RING", "NODES").contains("name=" + name(gone) + " "));
        assertFilled(gone);
      }
      load.awaitMore(500);
      clients.forEach(client -> client.awaitNodes(3));
      cluster.node(2).stop();
      cluster.node(3).stop();
      load.awaitMore(500);
      load.stop();
      clients.forEach(client -> assertEquals(List.of(), client.complaints()));
      assertEquals(List.of(), load.complaints());
      assertEquals(List.of(), load.check(fifth.port()));
      assertFilled(fifth);
      assertTrue(ask(fifth, "GET", "large").endsWith(large));
      String all = " keys=" + ask(fifth, "DBSIZE").substring(1) + " ";
      Await.until(
          "each of the three holds every key",
          60_000,
          () -> ask(fifth, "RING", "NODES").split(all, -1).length == 4);
    }
  }

  /** Its data are gone, and so is what only it had in hand. */
  @Test
  void aDeadNodeIsReplaced_andAllIsThereInThreeCopiesAgain() throws IOException {
    try (TestCluster cluster = TestCluster.start(3, SETTINGS);
        Load load = new Load()) {
      FaultyCluster.awaitReachable(cluster, 3);
      fill(cluster.node(0).port());
      load.plain("moving:", cluster.node(0).port(), cluster.node(1).port());
      load.awaitMore(500);
      TestNode dead = cluster.node(2);
      dead.destroy();
      dead.deleteData();
      TestNode fresh = cluster.add(SETTINGS).start();
      awaitKnown(fresh, cluster.node(0));
      assertEquals("+OK", ask(cluster.node(0), "RING", "REPLACE", name(dead), name(fresh)));
      long begun = System.nanoTime();
      commit(cluster.node(0));
      for (TestNode node : List.of(cluster.node(0), cluster.node(1), fresh)) {
        Await.until("all copies are whole", MOVE_MILLIS, () -> isCurrent(node));
      }
      System.out.println("replaced in " + (System.nanoTime() - begun) / 1_000_000 + " ms");
      load.awaitMore(500);
      load.stop();
      // Now one of the others may go.
      cluster.node(1).kill();
      assertEquals(List.of(), load.complaints());
      assertEquals(List.of(), load.check(fresh.port()));
      assertFilled(fresh);
    }
  }

  /** Its name and its data say who it is. */
  @Test
  void aMemberThatReturnsAtAnotherAddress_isFollowed() throws IOException {
    try (TestCluster cluster = TestCluster.start(3, SETTINGS)) {
      FaultyCluster.awaitReachable(cluster, 3);
      TestNode moved = cluster.node(2);
      moved.stop();
      int peerPort = TestCluster.freePorts(1).get(0);
      moved.with("cartwheel.peer.port=" + peerPort).start().awaitServing();
      FaultyCluster.awaitReachable(cluster, 3);
      // Also by who has only its old address among the seeds.
      cluster.node(0).kill();
      cluster.node(0).start().awaitServing();
      FaultyCluster.awaitReachable(cluster, 3);
      assertTrue(ask(cluster.node(0), "RING", "NODES").contains("peer=127.0.0.1:" + peerPort));
    }
  }

  /** The one that joins, one that gives to it, and the one that was told to commit. */
  @Test
  void nodesThatAreKilledInMidMove_goOnAfterTheirRestart() throws IOException {
    try (TestCluster cluster = TestCluster.start(3, SETTINGS);
        Load load = new Load()) {
      FaultyCluster.awaitReachable(cluster, 3);
      fill(cluster.node(0).port());
      load.plain("moving:", cluster.node(0).port());
      TestNode fresh = cluster.add(SETTINGS).start();
      awaitKnown(fresh, cluster.node(2));
      assertEquals("+OK", ask(cluster.node(2), "RING", "JOIN", name(fresh)));
      assertEquals("+OK", ask(cluster.node(2), "RING", "COMMIT"));
      for (TestNode victim : List.of(cluster.node(2), fresh, cluster.node(1))) {
        long before = toMove(cluster.node(0));
        victim.kill();
        victim.start();
        victim.awaitServing();
        System.out.println(before + " partitions were to move when a node was killed");
      }
      Await.until("all has moved", MOVE_MILLIS, () -> toMove(cluster.node(0)) == 0);
      load.awaitMore(500);
      load.stop();
      assertEquals(List.of(), load.complaints());
      for (TestNode node : cluster.nodes()) {
        assertEquals(List.of(), load.check(node.port()));
        assertFilled(node);
      }
    }
  }

  private static void awaitKnown(TestNode newcomer, TestNode member) {
    Await.until(
        "the members know it", 30_000, () -> ask(member, "RING", "NODES").contains(name(newcomer)));
  }

  private static long toMove(TestNode node) throws IOException {
    String transfers = ask(node, "RING", "TRANSFERS");
    return Long.parseLong(transfers.replaceAll("(?s).*partitions-to-move=(\\d+).*", "$1"));
  }

  private static long epoch(TestNode node) throws IOException {
    return Long.parseLong(
        ask(node, "CLUSTER", "INFO").replaceAll(".*cluster_current_epoch:(\\d+).*", "$1"));
  }

  private static boolean isCurrent(TestNode node) throws IOException {
    return ask(node, "INFO", "ring").contains("ring_partitions_not_current:0");
  }

  private static void assertFilled(TestNode node) throws IOException {
    for (int i = 0; i < KEYS; i += KEYS / 100) {
      assertTrue(ask(node, "GET", "filled:" + i).endsWith("v" + i), "filled:" + i);
    }
  }

  private static void fill(int port) throws IOException {
    try (RawClient client = new RawClient(port)) {
      for (int from = 0; from < KEYS; from += PER_WRITE) {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        for (int i = from; i < from + PER_WRITE; i++) {
          frames.writeBytes(RawClient.encode("SET", "filled:" + i, "v" + i));
        }
        client.sendRaw(frames.toByteArray());
        for (int i = 0; i < PER_WRITE; i++) {
          assertEquals("+OK", RawClient.shown(client.read()));
        }
      }
    }
  }

  private static void commitWhileScanning(TestNode at, List<TestNode> asked) throws IOException {
    ScanningClient scanning = new ScanningClient("filled:", KEYS, asked);
    try (scanning) {
      commit(at);
    }
  }

  private static void commit(TestNode at) throws IOException {
    long begun = System.nanoTime();
    String plan = ask(at, "RING", "PLAN");
    long epoch = epoch(at);
    assertEquals("+OK", ask(at, "RING", "COMMIT"));
    Await.until("all has moved", MOVE_MILLIS, () -> toMove(at) == 0);
    assertTrue(epoch(at) > epoch, "clients of Redis Cluster see a later epoch");
    System.out.println(
        plan.substring(plan.indexOf("copies-to-move"))
            + ", at least "
            + leastCopies(plan)
            + " copies for these shares, in "
            + (System.nanoTime() - begun) / 1_000_000
            + " ms");
  }

  /** What nodes are to own more than now has to come from others, whatever the plan. */
  private static long leastCopies(String plan) {
    return Pattern.compile("owned=(\\d+) to-own=(\\d+)")
        .matcher(plan)
        .results()
        .mapToLong(node -> Long.parseLong(node.group(2)) - Long.parseLong(node.group(1)))
        .filter(more -> more > 0)
        .sum();
  }

  static String name(TestNode node) {
    return "127.0.0.1:" + node.port();
  }

  private static String ask(TestNode node, String... words) throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      return client.ask(words);
    }
  }
}
