package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.DEBIAN;
import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.redis;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Redis keeps its copy while nodes, the cluster, the export or the Redis itself die. */
@Tag("long")
@Tag("migration")
class ExportUnderFaultsTest {
  private final long seed = Long.getLong("cartwheel.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final Map<LargeKey, Long> sizes = new EnumMap<>(LargeKey.class);

  @TempDir Path directory;

  @Test
  void largeKeysThatKeepGrowing_neverShrinkAtTheRedis_whateverDies() throws Exception {
    try (TestCluster cluster = SharedCluster.start(3);
        RealRedis target = redis("valkey-9.1.0", directory)) {
      WayBack.letScansSpareANode(cluster);
      TestNode writer = cluster.node(2);
      for (LargeKey key : LargeKey.values()) {
        key.fill(writer.port(), key.name());
        sizes.put(key, (long) LargeKey.ELEMENTS);
      }
      try (WayBack killed = new WayBack(cluster.node(0), target, directory)) {
        killed.awaitFollowing();
        growUntilCopied(killed, writer, target);
      }
      requireNoShrinking(target);

      try (WayBack export = new WayBack(cluster.node(0), target, directory)) {
        export.awaitFollowing();
        growUntilCopied(export, writer, target);
        cluster.node(0).kill();
        growUntilCopied(export, writer, target);

        cluster.node(1).kill();
        writer.kill();
        export.awaitOutput(" behind; held up: ");
        requireNoShrinking(target);
        assertTrue(export.run().err().contains("has the cluster's data as of"), export.run().err());

        cluster.nodes().forEach(TestNode::start);
        cluster.nodes().forEach(TestNode::awaitServing);
        growUntilCopied(export, writer, target);
        export.finish(writer, target);
      }
    }
  }

  /** Changes each key ten times a second until all have grown, and then for a random while. */
  private void growUntilCopied(WayBack export, TestNode node, RealRedis target) throws Exception {
    Map<LargeKey, Long> before = new EnumMap<>(LargeKey.class);
    Await.quietly(
        "the keys can be read", WAIT_MILLIS, () -> node.ask("LLEN", "LIST").startsWith(":"));
    for (LargeKey key : LargeKey.values()) {
      before.put(key, key.size(node.port(), key.name()));
    }
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS);
    for (int further = 1 + random.nextInt(20); further > 0; Thread.sleep(100)) {
      assertTrue(
          export.run().process().isAlive() && System.nanoTime() - deadlineNanos < 0,
          sizes + " has not passed " + before + ":\n" + export.run().out() + export.run().err());
      for (LargeKey key : LargeKey.values()) {
        node.ask(key.add(key.name(), "e" + random.nextLong()).split(" "));
      }
      requireNoShrinking(target);
      further -= sizes.keySet().stream().allMatch(key -> sizes.get(key) > before.get(key)) ? 1 : 0;
    }
  }

  private void requireNoShrinking(RealRedis target) throws IOException {
    for (LargeKey key : LargeKey.values()) {
      long size = key.size(target.port(), key.name());
      assertTrue(size >= sizes.put(key, size), key + " has shrunk; -Dcartwheel.seed=" + seed);
    }
  }

  @Test
  void restartedRedis_isRefilled_butAnEmptyClusterDeletesNothingUnlessForced() throws Exception {
    try (TestCluster cluster = TestCluster.start(1);
        RealRedis target = redis(DEBIAN, directory)) {
      TestNode node = cluster.node(0);
      ask(node.port(), "MSET a 1 b 2 c 3");
      try (WayBack export = new WayBack(node, target, directory)) {
        export.awaitFollowing();
        target.restart();
        Await.quietly("a new copy", WAIT_MILLIS, () -> ask(target.port(), "DBSIZE").equals(":3"));

        node.kill();
        node.deleteData();
        node.start().awaitServing();
        Await.quietly("a refusal", WAIT_MILLIS, () -> export.run().err().contains("--force"));
        export.run().process().destroy();
        assertTrue(export.run().expect(1).err().contains("data as of"), export.run().err());
      }
      String again = "export --delete-extra " + url(target);
      String refusal = MigrationKit.cartwheel(node, directory, again).expect(1).err();
      assertTrue(refusal.contains("the cluster has no selected key"), refusal);
      assertEquals(":3", ask(target.port(), "DBSIZE"));

      ask(target.port(), "MSET cartwheel:copy:{7}:a 1 cartwheel:copy:{7}:other 1");
      MigrationKit.cartwheel(node, directory, again + " --force --match ?").expect(0);
      assertEquals("*1 $24 cartwheel:copy:{7}:other", ask(target.port(), "KEYS *"));
    }
  }

  @Test
  void exportWhoseNodeLeavesTheRing_goesOnAtAMember() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(2, KillTest.PATIENT);
        RealRedis target = redis(DEBIAN, directory)) {
      TestNode member = cluster.node(0);
      TestNode leaver = cluster.node(1).with("node.name=leaver");
      cluster
          .nodes()
          .forEach(node ->
              node.with(
                      "cluster.partitions=16",
                      "keyspaces.default.n=1",
                      "keyspaces.default.r=1",
                      "keyspaces.default.w=1")
                  .start());
      FaultyCluster.awaitWhole(cluster);
      ask(member.port(), "SET order unpaid");
      try (WayBack export = new WayBack(leaver, target, directory)) {
        export.awaitFollowing();
        ask(member.port(), "RING LEAVE leaver", "RING COMMIT");
        Await.until(
            "the export moves",
            WAIT_MILLIS,
            () -> member.ask("CLIENT", "LIST", "TYPE", "pubsub").contains("id="));
        ask(member.port(), "SET order paid");

        export.finish(member, target);
      }
    }
  }

  @Test
  void redisThatEvictsCopiedKeys_makesTheExitCodeOne() throws Exception {
    try (TestCluster cluster = TestCluster.start(1);
        RealRedis target = redis(DEBIAN, directory, "--maxmemory-policy", "allkeys-lru")) {
      TestNode node = cluster.node(0);
      ask(node.port(), "MSET a 1 b 2 c 3");
      try (WayBack export = new WayBack(node, target, directory)) {
        export.awaitFollowing();
        ask(target.port(), "CONFIG SET maxmemory 1");
        Await.quietly("evictions", WAIT_MILLIS, () -> ask(target.port(), "DBSIZE").equals(":0"));
        export.run().process().destroy();

        assertTrue(export.run().expect(1).out().contains("evicted keys"), export.run().out());
      }
      ask(target.port(), "CONFIG SET maxmemory 0");
      MigrationKit.cartwheel(node, directory, "export " + url(target)).expect(0);
    }
  }

  @Test
  void clusterThatLostOverHalfOfItsKeysUnseen_changesNothingAtTheRedis() throws Exception {
    try (TestCluster cluster = TestCluster.start(1);
        RealRedis target = redis(DEBIAN, directory)) {
      TestNode node = cluster.node(0);
      ask(node.port(), "MSET counter 1000 b 2 c 3");
      try (WayBack export = new WayBack(node, target, directory)) {
        export.awaitFollowing();
        ask(target.port(), "CONFIG SET requirepass away", "CLIENT KILL TYPE normal");
        export.awaitOutput("held up: ");
        ask(node.port(), "FLUSHALL", "INCR counter");
        ask(target.port(), "AUTH away", "ACL SETUSER default nopass");

        assertTrue(export.run().expect(1).err().contains("lost over half"), export.run().err());
        assertEquals("*3 $4 1000 $1 2 $1 3", ask(target.port(), "MGET counter b c"));
      }
    }
  }
}
