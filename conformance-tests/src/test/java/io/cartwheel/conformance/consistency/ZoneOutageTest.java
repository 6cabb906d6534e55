package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Six processes in three zones, grown from three, lose each zone in turn under linearizable load.
 */
@Tag("long")
@Tag("faults")
@Timeout(900)
class ZoneOutageTest {
  private static final int ZONES = 3;
  private static final int CLIENTS_PER_NODE = 3;
  private static final int REPLY_MILLIS = 30_000;
  private static final String PARTITIONS = "cartwheel.cluster.partitions=32";

  @Test
  void clientsOfTheOtherZones_seeNoErrorAndNoBlockedKey() throws Exception {
    try (TestCluster cluster = TestCluster.prepare(ZONES, PARTITIONS)) {
      grow(cluster);
      cluster.atLevel("linearizable");
      for (int zone = 0; zone < ZONES; zone++) {
        cluster.nodes().forEach(TestNode::awaitSafeToStop);
        List<TestNode> lost = List.of(cluster.node(zone), cluster.node(zone + ZONES));
        loseUnderLoad(cluster, lost, "round" + zone);
        lost.forEach(TestNode::start);
        FaultyCluster.awaitWhole(cluster);
      }
    }
  }

  private static void grow(TestCluster cluster) {
    for (int zone = 0; zone < ZONES; zone++) {
      cluster.node(zone).with(rack(zone)).start();
    }
    cluster.nodes().forEach(TestNode::awaitServing);
    for (int zone = 0; zone < ZONES; zone++) {
      cluster.add(PARTITIONS, rack(zone)).start();
    }
    for (TestNode joiner : cluster.nodes().subList(ZONES, 2 * ZONES)) {
      String name = "127.0.0.1:" + joiner.port();
      Await.until(
          name + " may join",
          120_000,
          () -> cluster.node(0).ask("RING", "JOIN", name).equals("+OK"));
    }
    assertEquals("+OK", cluster.node(0).ask("RING", "COMMIT"));
    FaultyCluster.awaitWhole(cluster);
    cluster.nodes().forEach(TestNode::awaitSafeToStop);
  }

  private static String rack(int zone) {
    return "cartwheel.node.rack=zone-" + zone;
  }

  private static void loseUnderLoad(TestCluster cluster, List<TestNode> lost, String prefix)
      throws Exception {
    List<Counter> counters = new ArrayList<>();
    for (TestNode node : cluster.nodes()) {
      for (int i = 0; i < CLIENTS_PER_NODE; i++) {
        counters.add(new Counter(node, prefix + ":" + counters.size()));
      }
    }
    List<Counter> surviving = counters.stream().filter(one -> !lost.contains(one.node)).toList();
    try {
      counters.forEach(counter -> new Thread(counter.task, counter.key).start());
      awaitProgress(counters);
      // Killing waits for the end of a process, and the two are to fail together.
      lost.forEach(node -> node.process().destroyForcibly());
      lost.forEach(TestNode::kill);
      awaitProgress(surviving);
    } finally {
      counters.forEach(counter -> counter.isStopped = true);
    }
    for (Counter counter : surviving) {
      counter.task.get();
    }
    try (RawClient client = surviving.get(0).node.connect(REPLY_MILLIS)) {
      for (Counter counter : counters) {
        String reply = client.ask("INCR", counter.key);
        long next = counter.acknowledged.get() + 1;
        boolean hasLostAReply = lost.contains(counter.node) && reply.equals(":" + (next + 1));
        assertTrue(hasLostAReply || reply.equals(":" + next), reply + " in place of " + next);
      }
    }
    for (Counter counter : surviving) {
      assertTrue(counter.node.ask("INFO", "everything").contains("transaction_blocked_keys:0"));
    }
  }

  private static void awaitProgress(List<Counter> counters) throws Exception {
    List<Long> goals = counters.stream().map(counter -> counter.acknowledged.get() + 20).toList();
    for (Counter counter : counters) {
      long goal = goals.get(counters.indexOf(counter));
      Await.quietly(
          counter.key + " grows",
          120_000,
          () -> counter.task.isDone() || counter.acknowledged.get() >= goal);
      if (counter.task.isDone()) {
        counter.task.get();
      }
    }
  }

  /** A client that increments a key of its own, and fails on any reply but the next number. */
  private static final class Counter {
    private final TestNode node;
    private final String key;
    private final AtomicLong acknowledged = new AtomicLong();
    private final FutureTask<Long> task = new FutureTask<>(this::count);
    private volatile boolean isStopped;

    Counter(TestNode node, String key) {
      this.node = node;
      this.key = key;
    }

    private long count() throws IOException {
      try (RawClient client = node.connect(REPLY_MILLIS)) {
        while (!isStopped) {
          assertEquals(":" + (acknowledged.get() + 1), client.ask("INCR", key));
          acknowledged.incrementAndGet();
        }
      }
      return acknowledged.get();
    }
  }
}
