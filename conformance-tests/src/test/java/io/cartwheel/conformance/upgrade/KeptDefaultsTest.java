package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster of 1.7.0 whose files name no level, no fsync and no secret behaves as before. */
@Tag("long")
@Tag("upgrade")
@Timeout(900)
class KeptDefaultsTest {
  private static final String OLD = "conflicts=siblings default-ttl=0ms fsync=everysec";

  @Test
  void defaults_outlastTheUpgrade_alsoAtEmptiedAndAddedMembers() {
    try (TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT)) {
      PreviousRelease.V1_7_0.start(cluster);
      TestNode first = cluster.node(0);
      String token = RedisCli.run(first.port(), "GET", "cart", "CONTEXT");
      List.of("tea", "rice")
          .forEach(item -> assertEquals("+OK", first.ask("SET", "cart", item, "CONTEXT", token)));

      upgrade(cluster);
      cluster.nodes().forEach(KeptDefaultsTest::assertAsBefore);
      PreviousRelease.finalizeUpgrade(cluster);
      first.stop();
      first.deleteData();
      first.start();
      FaultyCluster.awaitWhole(cluster);
      TestNode added = cluster.add(KillTest.PATIENT).start();
      Await.quietly(
          "the plan takes the node",
          60_000,
          () -> first.ask("RING", "JOIN", "127.0.0.1:" + added.port()).equals("+OK"));
      Await.quietly("the join begins", 60_000, () -> first.ask("RING", "COMMIT").equals("+OK"));
      FaultyCluster.awaitWhole(cluster);

      cluster.nodes().forEach(KeptDefaultsTest::assertAsBefore);
    }
  }

  @Test
  void passwordWithoutASecret_splitsNothing_andHoldsUpTheFinalization() {
    try (TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT)) {
      cluster
          .nodes()
          .forEach(node ->
              node.without("cartwheel.cluster.secret")
                  .with("cartwheel.requirepass=open-sesame")
                  .withLogin(SocketFactory.getDefault(), "open-sesame"));
      cluster.nodes().forEach(node -> node.withJars(PreviousRelease.V1_7_0.jars()).start());
      awaitContact(cluster);
      PreviousRelease.awaitStatus(cluster, "state=finalized");

      upgrade(cluster);
      String refusal = cluster.node(0).ask("RING", "UPGRADE", "FINALIZE");
      assertTrue(refusal.contains("nodes no secret; first send"), refusal);

      cluster
          .nodes()
          .forEach(node ->
              assertEquals(
                  "+OK", node.ask("CONFIG", "SET", "cluster.secret", "of-the-test-cluster")));
      cluster
          .nodes()
          .forEach(
              node -> assertEquals("+OK", node.ask("CONFIG", "SET", "cluster.old-secret", "")));
      PreviousRelease.finalizeUpgrade(cluster);
    }
  }

  private static void upgrade(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      node.stop();
      node.withOwnClasses().start();
      awaitContact(cluster);
    }
  }

  private static void awaitContact(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      Await.quietly(
          "contact with all members",
          120_000,
          () -> node.ask("INFO", "ring").contains("members_reachable:3"));
    }
  }

  private static void assertAsBefore(TestNode node) {
    String keyspaces = node.ask("RING", "KEYSPACE", "LIST");
    assertTrue(keyspaces.contains(OLD) && !keyspaces.contains("transactional"), keyspaces);
    assertEquals(
        List.of("rice", "tea"),
        RedisCli.run(node.port(), "GET", "cart").lines().skip(1).sorted().toList());
    assertEquals(
        "resp.pubsub-scope\nnode", RedisCli.run(node.port(), "CONFIG", "GET", "resp.pubsub-scope"));
  }
}
