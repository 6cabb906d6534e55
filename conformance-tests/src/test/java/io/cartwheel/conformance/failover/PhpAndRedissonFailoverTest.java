package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.failover.Client.Way;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Predis, phpredis and Redisson lose their node. Each reads first and then uses MULTI, and each is
 * also started during the fault, with the failed node as its first address.
 */
@NullMarked
@Tag("long")
@Tag("apps")
@Timeout(900)
class PhpAndRedissonFailoverTest {
  private static final long WAIT_MILLIS = 40_000;
  private static final int PROOF_STEPS = 4;

  private static final Client PHPREDIS_CLUSTER = new Client("phpredis", Way.CLUSTER, true);
  private static final List<Client> CLIENTS =
      List.of(
          new Client("Predis", Way.DIRECT, false),
          new Client("phpredis", Way.DIRECT, false),
          new Client("Redisson", Way.DIRECT, false),
          PHPREDIS_CLUSTER,
          new Client("Redisson", Way.CLUSTER, false),
          new Client("Redisson", Way.SENTINEL, false));

  private final Rig rig =
      new Rig(
          FaultyCluster.prepareWithSpare(
              3,
              "node.loops=1",
              "cluster.partitions=32",
              "keyspaces.default.consistency=transactional"),
          false);

  PhpAndRedissonFailoverTest() throws Exception {
    rig.cluster.awaitSettled();
  }

  @AfterEach
  void stop() throws IOException {
    rig.close();
  }

  @Test
  void runningAndNewClients_workWhileTheirFirstNodeIsAway() throws Exception {
    rig.directPort = rig.cluster.node(3).startAsGateway().port();
    for (Event event : List.of(Event.RESTARTED, Event.KILLED, Event.CUT_OFF)) {
      check(event, rig.masterFirst());
    }
  }

  @Test
  void phpredis_survivesStops_afterANodeHasReturnedOrJoinedThatItsMapLacks() throws Exception {
    TestNode away = rig.cluster.node(0);
    away.stop();
    try (PhpClient client = phpredisAtThirdNode()) {
      rig.repair(away);
      readDuringStop(client, rig.cluster.node(1));
    }
    rig.repair(rig.cluster.node(1));
    try (PhpClient client = phpredisAtThirdNode()) {
      rig.cluster.join(rig.cluster.node(3));
      readDuringStop(client, rig.cluster.node(1));
    }
  }

  private PhpClient phpredisAtThirdNode() throws IOException {
    PhpClient client = new PhpClient(PHPREDIS_CLUSTER, List.of(rig.cluster.node(2).clusterPort()));
    assertEquals("0", client.read("key"));
    return client;
  }

  private static void readDuringStop(PhpClient client, TestNode node) throws Exception {
    // A node redirects only if applications use it.
    for (int i = 0; i < 100; i++) {
      assertEquals("0", client.read("key" + i));
    }
    node.process().destroy();
    List<String> errors = new ArrayList<>();
    for (int i = 0; node.process().isAlive(); i++) {
      String answer = client.read("key" + i);
      if (!answer.equals("0")) {
        errors.add(answer);
      }
    }
    assertTrue(errors.size() <= 1, "only a read that crosses the close may fail: " + errors);
  }

  private void check(Event event, List<TestNode> nodes) throws IOException {
    TestNode victim = nodes.get(0);
    String prefix = Rig.tagAt(victim) + event;
    Map<Client, CountingClient> running = new LinkedHashMap<>();
    try {
      for (Client client : CLIENTS) {
        running.put(client, start(client, nodes));
        assertEquals("1", running.get(client).count(prefix + client), client.toString());
      }
      inject(event, victim);
      for (Client client : CLIENTS) {
        awaitCounting(client, running.get(client), prefix + client, 1);
        try (CountingClient late = start(client, nodes)) {
          awaitCounting(client, late, prefix + client + "/late", 0);
        }
      }
    } finally {
      running.values().forEach(CountingClient::close);
    }
    rig.repair(victim);
  }

  private void inject(Event event, TestNode victim) {
    switch (event) {
      case RESTARTED -> victim.stop();
      case KILLED -> victim.kill();
      case CUT_OFF -> {
        rig.cutOff(victim);
        Await.until(
            "the node notices the cut", WAIT_MILLIS, () -> FaultyCluster.reachable(victim) == 1);
      }
      case SILENT, PAUSED -> throw new IllegalArgumentException(event + " needs timeouts");
    }
  }

  /** A gateway's client counts on without an error; any other must do so after a while. */
  private static void awaitCounting(Client client, CountingClient counter, String key, int before)
      throws IOException {
    if (client.way() == Way.DIRECT) {
      assertEquals(before + PROOF_STEPS, countInARow(counter, key), key);
    } else {
      Await.until(key, WAIT_MILLIS, () -> countInARow(counter, key) >= before + PROOF_STEPS);
    }
  }

  /** Throws at the library's first error, which is no number. */
  private static int countInARow(CountingClient counter, String key) throws IOException {
    int count = Integer.parseInt(counter.count(key));
    for (int step = 1; step < PROOF_STEPS; step++) {
      int next = Integer.parseInt(counter.count(key));
      assertTrue(next > count, key + " has lost an increment");
      count = next;
    }
    return count;
  }

  private CountingClient start(Client client, List<TestNode> nodes) throws IOException {
    List<Integer> ports = rig.portsFor(client.way(), nodes);
    return client.library().equals("Redisson")
        ? new RedissonCounter(client.way(), ports)
        : new PhpClient(client, ports);
  }
}
