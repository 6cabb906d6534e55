package io.cartwheel.resp.simulate;

import static io.cartwheel.cluster.ring.Consistency.EVENTUAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.resp.push.EventFilter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Everyday writes of small collections reach both replicas as swaps, beside other features too. */
class PackCommandsTest {
  private static final String SWAPPED = "storage.packs.swapped";
  private static final String DIFFERING = "storage.packs.differing";
  private static final String SCRIPT =
      "redis.call('HINCRBY',KEYS[1],'n',1);return(redis.call('EXPIRE',KEYS[1],900))";

  /** The second word is the key. A new key is read first if it passes the Bloom filter. */
  private static final List<String> CREATIONS =
      List.of("HSET h a 1 b 2 c 3", "SADD s a", "ZADD z 1 a", "RPUSH l a", "XADD x * a 1");

  /** Each command changes its key. */
  private static final List<String> WRITES =
      List.of(
          "HSET h a 2",
          "HINCRBY h n 1",
          "HDEL h b",
          "EXPIRE h 600",
          "PERSIST h",
          "HEXPIRE h 600 FIELDS 1 c",
          "SADD s a b c",
          "SREM s a",
          "SPOP s",
          "ZADD z 1 a 2 b",
          "ZINCRBY z 1 a",
          "ZPOPMIN z",
          "RPUSH l a b c",
          "LPOP l",
          "LTRIM l 0 0",
          "XADD x * a 2",
          "XADD x MAXLEN 1 * a 2");

  @TempDir Path directory;
  private Simulation cluster;

  @AfterEach
  void close() {
    cluster.sites.forEach(site -> site.nodes.forEach(SimulatedNode::close));
  }

  @ParameterizedTest(name = "{0} nodes")
  @ValueSource(ints = {3, 5})
  void writesAtAnyNode_areSwapped(int nodes) {
    cluster = Simulation.startSteady(nodes, 1, EVENTUAL, directory);

    assertAllSwapped(cluster, "");
  }

  @Test
  void writesInACache_areSwapped() {
    cluster = Simulation.startSteady(3, 1, EVENTUAL, directory);
    cluster.setKeyspace(CacheFixture.PREFIX, "MAX-SIZE", 1 << 20);
    cluster.time.advanceMillis(2_000);

    assertAllSwapped(cluster, CacheFixture.PREFIX);
  }

  @Test
  void transactions_areSwappedAtAllOwners() {
    cluster = Simulation.startSteady(3, 1, EVENTUAL, directory);
    for (String write : CREATIONS) {
      cluster.query(List.of(call(write, "", 0), call(write, "", 1)));
    }
    cluster.time.advanceMillis(50);

    for (int i = 0; i < WRITES.size(); i++) {
      String write = WRITES.get(i);
      long before = total(cluster, SWAPPED);
      cluster.query(
          new Connection(cluster, cluster.nodes.get(i % 3)),
          Call.transaction(List.of(call(write, "", 0), call(write, "", 1))));
      cluster.time.advanceMillis(50);

      assertEquals(6, total(cluster, SWAPPED) - before, write);
    }
    assertEquals(0, total(cluster, DIFFERING));
    assertNull(NodeProbe.treeDifference(cluster.servers().toList()));
  }

  @Test
  void writesWithNotifications_areSwapped() {
    cluster = Simulation.prepare(new Setup(1, 3, 1, Set.of(), true), directory);
    cluster.nodes.forEach(node -> node.config.keyspaceEvents = new EventFilter("KEA"));
    cluster.startAt(EVENTUAL);
    cluster.time.advanceMillis(5_000);

    assertAllSwapped(cluster, "");
  }

  /** The link carries rows, whose merges must leave the other site's replicas with equal bytes. */
  @Test
  void writesAtEitherOfTwoSites_areSwapped() {
    cluster = Simulation.prepare(new Setup(1, 3, 1, Set.of(), true), directory);
    Simulation second =
        new Simulation(new Setup(1, 3, 1, Set.of(), true, 1), directory, false, cluster);
    for (Simulation site : cluster.sites) {
      site.nodes.forEach(node -> node.hasSitePort = true);
      site.startAt(EVENTUAL);
    }
    new LinkedSites(cluster, second).link();
    cluster.time.advanceMillis(5_000);

    assertAllSwapped(cluster, "");
    cluster.awaitAllSites();

    assertSwapped(second, second.nodes.get(0), new Call("HSET", "h0", "a", 3));
  }

  private static void assertAllSwapped(Simulation site, String prefix) {
    for (int n = 0; n < site.nodes.size(); n++) {
      SimulatedNode node = site.nodes.get(n);
      for (String creation : CREATIONS) {
        site.query(List.of(call(creation, prefix, n)));
      }
      site.time.advanceMillis(50);
      for (String write : WRITES) {
        assertSwapped(site, node, call(write, prefix, n));
      }
      assertSwapped(site, node, new Call("EVAL", SCRIPT, 1, prefix + "h" + n));
    }
    assertEquals(0, total(site, DIFFERING));
  }

  private static Call call(String command, String prefix, int number) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.set(1, prefix + words.get(1) + number);
    return new Call(words);
  }

  private static void assertSwapped(Simulation site, SimulatedNode node, Call write) {
    long before = total(site, SWAPPED);

    site.query(new Connection(site, node), List.of(write));
    site.time.advanceMillis(50);

    assertTrue(write.isAcknowledged(), write::toString);
    assertEquals(2, total(site, SWAPPED) - before, () -> "swaps of " + write);
  }

  private static long total(Simulation site, String metric) {
    return site.nodes.stream().mapToLong(node -> node.count(metric)).sum();
  }
}
