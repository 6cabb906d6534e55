package io.cartwheel.conformance.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.MemoryBudgets;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Large values, transactions, scripts, subscribers and dropped connections, all at once on the
 * smallest heap for which {@code cartwheel server} chooses each garbage collector. The seed ({@code
 * -Dcartwheel.seed}) decides what each client does, though not when.
 */
@Tag("long")
@Tag("load")
class MixedLoadTest {
  private static final int SECONDS = Boolean.getBoolean("cartwheel.release") ? 600 : 70;
  private static final int MIB = 1 << 20;
  private static final int TIMEOUT_MILLIS = 300_000;

  private static final String HOLD =
      "local t = {} for i = 1, tonumber(ARGV[1]) do t[i] = string.rep('x', 1e6) .. i end"
          + " for i = 1, 2000 do redis.call('DEL', 'absent:' .. ARGV[2] .. ':' .. i) end return redis.call('INCR', 'scripts')";

  private interface Action {
    void run(TestNode node, SplittableRandom random) throws IOException;
  }

  /** What the launcher must choose for a heap, and a size of values that wastes much. */
  enum Collector {
    PARALLEL("-XX:+UseParallelGC", 512, MIB),
    G1("-XX:G1HeapRegionSize=16m", 2_048, 8 * MIB),
    G1_WITH_LARGE_REGIONS("-XX:G1HeapRegionSize=32m", 4_096, 11 * MIB);

    final String option;
    final int heapMib;
    final int valueBytes;

    Collector(String option, int heapMib, int valueBytes) {
      this.option = option;
      this.heapMib = heapMib;
      this.valueBytes = valueBytes;
    }

    /** As many values as take the share of the heap that so many MiB take of 512. */
    int values(int mib) {
      return Math.max(1, (int) ((long) mib * MIB * heapMib / 512 / valueBytes));
    }
  }

  private final AtomicLong scripts = new AtomicLong();

  @ParameterizedTest
  @EnumSource
  @Timeout(1_200)
  void noNodeExits_noCommandFails_noKeyHasSiblings_andAllBudgetsComeFree(Collector collector)
      throws Exception {
    List<Action> actions = new ArrayList<>();
    actions.addAll(
        Collections.nCopies(
            4,
            (node, random) ->
                transaction(node, "multi:" + random.nextInt(4), collector, random.nextInt(2, 31))));
    actions.addAll(Collections.nCopies(4, MixedLoadTest::largeValue));
    actions.addAll(
        Collections.nCopies(2, (node, random) -> script(node, random, random.nextInt(1, 71))));
    actions.addAll(
        List.of(MixedLoadTest::fillCache, MixedLoadTest::broadcast, MixedLoadTest::hangUp));
    assertSurvives(collector, actions, SECONDS);
  }

  @ParameterizedTest
  @EnumSource
  @Timeout(1_200)
  void transactionsScriptsAndValuesAllNearTheirLimits_fitTheHeap(Collector collector)
      throws Exception {
    List<Action> actions = new ArrayList<>(List.of(MixedLoadTest::fillCache));
    for (int i = 0; i < 8; i++) {
      String prefix = "multi:" + i;
      actions.add((node, random) -> transaction(node, prefix, collector, 36));
    }
    actions.addAll(Collections.nCopies(2, (node, random) -> script(node, random, 70)));
    actions.addAll(
        Collections.nCopies(
            4, (node, random) -> setAndGet(node, "large:" + random.nextInt(4), 15 * MIB)));
    assertSurvives(collector, actions, SECONDS / 3);
  }

  private void assertSurvives(Collector collector, List<Action> actions, int seconds)
      throws Exception {
    List<String> options = launcherOptions(collector);
    long seed = Long.getLong("cartwheel.seed", System.nanoTime());
    System.out.println("MixedLoadTest: repeat with -Dcartwheel.seed=" + seed);
    try (TestCluster cluster = TestCluster.prepare(3)) {
      for (TestNode node : cluster.nodes()) {
        node.withJvmOption("-Xmx" + collector.heapMib + "m").withJvmOption("-XX:-UseSerialGC");
        options.forEach(node::withJvmOption);
        node.start();
      }
      cluster.nodes().forEach(TestNode::awaitServing);

      runClients(cluster, actions, seconds, new SplittableRandom(seed));

      assertEquals(":" + scripts, cluster.node(1).ask("INCRBY", "scripts", "0"));
      for (TestNode node : cluster.nodes()) {
        assertFalse(node.hasEndedByItself(), node.log());
      }
      assertNoSiblings(cluster.node(2));
      MemoryBudgets.awaitFree(cluster.nodes());
    }
  }

  /** Asks the launcher, so that the test cannot drift from what users get. */
  private static List<String> launcherOptions(Collector collector) throws IOException {
    String options =
        askLauncher(
            "JAVA_HOME=$1 CARTWHEEL_JAVA_OPTS=$2; find_java; choose_collector; echo \"${collector[@]}\"",
            System.getProperty("java.home"),
            "-Xmx" + collector.heapMib + "m");
    assertTrue(options.contains(collector.option), options);
    return List.of(options.split(" "));
  }

  private static String askLauncher(String script, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", ". deploy/bin/toolchain.sh; " + script, "bash"));
    command.addAll(List.of(arguments));
    Process shell = new ProcessBuilder(command).directory(LocalCluster.CHECKOUT.toFile()).start();
    return new String(shell.getInputStream().readAllBytes(), UTF_8).trim();
  }

  private static void runClients(
      TestCluster cluster, List<Action> actions, int seconds, SplittableRandom seeded)
      throws Exception {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    List<Callable<Integer>> clients = new ArrayList<>();
    for (Action action : actions) {
      SplittableRandom random = seeded.split();
      clients.add(() -> {
        int rounds = 0;
        for (; System.nanoTime() < endNanos; rounds++) {
          // Most of the load meets at one node.
          action.run(cluster.node(random.nextBoolean() ? 0 : random.nextInt(3)), random);
        }
        return rounds;
      });
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      assertAll(
          threads.invokeAll(clients).stream()
              .map(rounds -> () -> System.out.println("rounds: " + rounds.get())));
    } finally {
      threads.shutdownNow();
      // They tell a lack of memory from a node that was taken for dead.
      cluster
          .nodes()
          .forEach(node ->
              node.log()
                  .lines()
                  .filter(line -> !line.contains(" INFO "))
                  .forEach(System.out::println));
    }
  }

  private static void transaction(TestNode node, String prefix, Collector collector, int mib)
      throws IOException {
    int values = collector.values(mib);
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      queueValues(client, prefix, values, collector.valueBytes);
      assertEquals("*" + values + "\r\n" + "+OK\r\n".repeat(values), client.call("EXEC"));
    }
  }

  private static void queueValues(RawClient client, String prefix, int values, int bytes)
      throws IOException {
    assertEquals("+OK", client.ask("MULTI"));
    for (int i = 0; i < values; i++) {
      assertEquals("+QUEUED", client.ask("SET", prefix + ":" + i, "v".repeat(bytes)));
    }
  }

  private static void largeValue(TestNode node, SplittableRandom random) throws IOException {
    String key = "large:" + random.nextInt(30);
    setAndGet(node, key, random.nextInt(MIB / 10, random.nextInt(10) == 0 ? 15 * MIB : 2 * MIB));
  }

  private static void setAndGet(TestNode node, String key, int bytes) throws IOException {
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      assertEquals("+OK", client.ask("SET", key, "v".repeat(bytes)));
      assertOneValue(client, key);
    }
  }

  private void script(TestNode node, SplittableRandom random, int megabytes) throws IOException {
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      String reply = client.ask("EVAL", HOLD, "0", "" + megabytes, "" + random.nextInt(4));
      assertTrue(reply.startsWith(":"), reply);
      scripts.incrementAndGet();
    }
  }

  private static void fillCache(TestNode node, SplittableRandom random) throws IOException {
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      for (int i = 0; i < 200; i++) {
        client.send("SET", "cached:" + random.nextInt(10_000), "v".repeat(30_000));
      }
      for (int i = 0; i < 200; i++) {
        assertEquals("+OK\r\n", client.read());
      }
    }
  }

  private static void broadcast(TestNode node, SplittableRandom random) throws IOException {
    String channel = "channel:" + random.nextLong();
    String payload = "m".repeat(random.nextInt(100, 20_000));
    List<RawClient> subscribers = new ArrayList<>();
    try (RawClient publisher = node.connect(TIMEOUT_MILLIS)) {
      for (int i = 0; i < 100; i++) {
        subscribers.add(node.connect(TIMEOUT_MILLIS));
        subscribers.get(i).call("SUBSCRIBE", channel);
      }
      for (int i = 0; i < 50; i++) {
        assertEquals(":100", publisher.ask("PUBLISH", channel, payload));
      }
      // The others hang up with their messages unread.
      for (RawClient subscriber : subscribers.subList(0, 80)) {
        subscriber.skip(49L * RawClient.encode("message", channel, payload).length);
        assertTrue(subscriber.read().endsWith(payload + "\r\n"));
      }
    } finally {
      for (RawClient subscriber : subscribers) {
        subscriber.close();
      }
    }
  }

  private static void hangUp(TestNode node, SplittableRandom random) throws IOException {
    Socket socket = new Socket();
    socket.setSoLinger(random.nextBoolean(), 0);
    try (RawClient client = new RawClient(socket, node.port(), TIMEOUT_MILLIS)) {
      assertEquals("+OK", client.ask("WATCH", "watched"));
      switch (random.nextInt(4)) {
        case 0 -> queueValues(client, "dropped", random.nextInt(8), MIB);
        case 1 -> {
          queueValues(client, "dropped", 2, MIB);
          client.send("EXEC");
        }
        case 2 ->
            client.sendRaw(
                Arrays.copyOf(RawClient.encode("SET", "half", "v".repeat(MIB)), MIB / 2));
        default -> client.send("MGET", "large:0", "large:1", "large:2");
      }
    }
  }

  private static void assertNoSiblings(TestNode node) throws IOException {
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      for (String key : RawClient.elements(client.call("KEYS", "*"))) {
        assertOneValue(client, RawClient.text(key));
      }
    }
  }

  /** Siblings would come as an array or an error. */
  private static void assertOneValue(RawClient client, String key) throws IOException {
    String reply = client.call("GET", key);
    assertTrue(
        reply.startsWith("$"), key + ": " + reply.substring(0, Math.min(reply.length(), 200)));
  }
}
