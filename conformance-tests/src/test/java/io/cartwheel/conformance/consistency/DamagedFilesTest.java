package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.history.Linearizability;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.FileDamage;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.Replicas;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A random file of rows is damaged at one node at a time, under the {@link Bank} and linearizable
 * counters. Between the rounds, keys and the fields of a large hash are overwritten and deleted, so
 * that each file hides older values in the files below it.
 */
@Tag("long")
@Tag("faults")
@Timeout(1_800)
class DamagedFilesTest {
  private static final int ROUNDS = Integer.getInteger("cartwheel.rounds", 20);
  private static final int TRANSFERS_PER_ROUND = 50;
  private static final int KEYS = 1_500;
  private static final int TIMEOUT_MILLIS = 120_000;
  private static final String PREFIX = "ballast:";
  private static final String HASH = "hash";
  private static final List<FileDamage> KINDS = List.of(FileDamage.values());

  /** Counters are replaced so often, because each unknown outcome doubles the checker's work. */
  private static final long COUNTER_LIFE_MICROS = 4_000_000;

  private final long seed = Tier.firstSeed(1);
  private final SplittableRandom random = new SplittableRandom(seed);
  private final Map<String, String> strings = new TreeMap<>();
  private final Map<String, String> fields = new TreeMap<>();
  private final HistoryLog log = new HistoryLog(false);
  private final ConcurrentLinkedQueue<String> complaints = new ConcurrentLinkedQueue<>();
  private volatile boolean isOver;

  @Test
  void everyDamageIsSalvaged_andNoReplyIsWrong() throws Exception {
    System.out.println("repeat with -Dcartwheel.seed=" + seed);
    try (TestCluster cluster =
        TestCluster.start(
            3,
            "cartwheel.cluster.partitions=32",
            "cartwheel.storage.rocksdb.log-buffer-size=1MiB")) {
      FaultyCluster.awaitWhole(cluster);
      KeyspaceAdmin.set(cluster.nodes(), "counter:", "consistency", "linearizable");
      Bank bank = new Bank(cluster.nodes());
      List<Thread> counters = cluster.nodes().stream().map(this::counterAt).toList();
      bank.open();
      counters.forEach(Thread::start);
      try {
        for (int round = 0; round < ROUNDS; round++) {
          // Every kind comes up, in an order that depends on the seed.
          FileDamage kind = KINDS.get(Math.floorMod(seed + round, KINDS.size()));
          damageUntilSalvaged(cluster, cluster.node(random.nextInt(cluster.size())), kind);
          awaitHealed(cluster);
          bank.awaitTransfers(TRANSFERS_PER_ROUND);
          checkBallast(cluster);
        }
      } finally {
        isOver = true;
        bank.close();
        for (Thread counter : counters) {
          counter.join();
        }
      }
      bank.checkBooks();
      assertEquals(List.of(), List.copyOf(complaints));
      assertEquals(List.of(), Linearizability.violations(log.history().operations()));
      List<String> keys = Stream.concat(ballastKeys().stream(), Bank.ACCOUNTS.stream()).toList();
      Await.until(
          "the replicas are equal",
          TIMEOUT_MILLIS,
          () -> Replicas.differences(cluster, keys).isEmpty());
    }
  }

  /** A compaction can replace the file before anybody has read the damage. */
  private void damageUntilSalvaged(TestCluster cluster, TestNode victim, FileDamage kind)
      throws IOException {
    long before = salvagesOf(victim);
    for (int attempt = 0; salvagesOf(victim) == before; attempt++) {
      assertTrue(attempt < 5, "no salvage after " + kind + "\n" + victim.log());
      rewriteBallast(cluster.node(random.nextInt(cluster.size())));
      List<Path> files = new ArrayList<>();
      awaitSlowly("a file of rows", () -> files.addAll(filesOfRows(victim)));
      Path file = files.get(random.nextInt(files.size()));
      try {
        kind.inflictOn(file, random);
      } catch (NoSuchFileException compacted) {
        continue;
      }
      System.out.println(kind + " in " + file);
      scrub(victim, before);
    }
  }

  /** Returns after the salvage, or when the scrub has ended without one. */
  private static void scrub(TestNode victim, long salvagesBefore) {
    String roundsBefore = "";
    try {
      roundsBefore = scrubRoundsOf(victim);
      victim.ask("RING", "SCRUB");
    } catch (UncheckedIOException salvaging) {
      // A read has met the damage first.
    }
    String rounds = roundsBefore;
    awaitSlowly(
        "the scrub",
        () ->
            salvagesOf(victim) > salvagesBefore
                || (!scrubRoundsOf(victim).equals(rounds) && victim.ask("PING").equals("+PONG")));
  }

  private static String scrubRoundsOf(TestNode node) {
    return node.ask("INFO", "ring").replaceFirst("(?s).*scrub_rounds:(\\d+).*", "$1");
  }

  /** For conditions that cost the nodes or the test much work. */
  private static void awaitSlowly(String what, Await.Condition condition) {
    Await.quietly(
        what,
        TIMEOUT_MILLIS,
        () -> {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
          return condition.holds();
        });
  }

  private static List<Path> filesOfRows(TestNode node) {
    return FileDamage.filesOfRows(node.dataDirectory()).stream()
        .filter(file -> file.toFile().length() > 50_000)
        .toList();
  }

  private static long salvagesOf(TestNode node) {
    assertFalse(node.hasEndedByItself(), node::log);
    return node.log().lines().filter(line -> line.contains("NodeSalvage: salvaged")).count();
  }

  /** The old files go when the refill has ended. */
  private static void awaitHealed(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      awaitSlowly(
          "node " + node.port() + " is refilled",
          () ->
              !node.ask("INFO", "ring").matches("(?s).*reason_(salvaged|without_vote):.*")
                  && !Files.exists(node.dataDirectory().resolve("damaged")));
    }
    FaultyCluster.awaitWhole(cluster);
  }

  private static List<String> ballastKeys() {
    return IntStream.range(0, KEYS).mapToObj(i -> PREFIX + i).toList();
  }

  private void rewriteBallast(TestNode node) throws IOException {
    List<String[]> commands = new ArrayList<>();
    for (String key : ballastKeys()) {
      byte[] bytes = new byte[300];
      random.nextBytes(bytes);
      String value = HexFormat.of().formatHex(bytes);
      switch (random.nextInt(10)) {
        case 0 -> {
          strings.remove(key);
          commands.add(new String[] {"DEL", key});
        }
        case 1 -> {
          fields.remove(key);
          commands.add(new String[] {"HDEL", HASH, key});
        }
        case 2, 3 -> {
          fields.put(key, value);
          commands.add(new String[] {"HSET", HASH, key, value});
        }
        default -> {
          strings.put(key, value);
          commands.add(new String[] {"SET", key, value});
        }
      }
    }
    try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
      for (String[] command : commands) {
        client.send(command);
      }
      for (String[] command : commands) {
        String reply = client.read();
        assertFalse(reply.startsWith("-"), command[0] + " " + command[1] + ": " + reply);
      }
    }
  }

  private void checkBallast(TestCluster cluster) throws IOException {
    List<List<String>> expected =
        ballastKeys().stream().map(key -> Stream.ofNullable(strings.get(key)).toList()).toList();
    for (TestNode node : cluster.nodes()) {
      assertEquals(expected, Replicas.valuesAt(node, ballastKeys(), 1));
      try (RawClient client = node.connect(TIMEOUT_MILLIS)) {
        List<String> all = RawClient.elements(client.call("HGETALL", HASH));
        Map<String, String> found = new TreeMap<>();
        for (int i = 0; i < all.size(); i += 2) {
          found.put(RawClient.text(all.get(i)), RawClient.text(all.get(i + 1)));
        }
        assertEquals(fields, found);
      }
    }
  }

  private Thread counterAt(TestNode node) {
    SplittableRandom draws = random.split();
    return new Thread(() -> {
      try (RecordingClient client =
          new RecordingClient("c" + node.port(), List.of(node), log, complaints, draws)) {
        while (!isOver) {
          count(client, draws);
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(draws.nextInt(1, 60)));
        }
      }
    });
  }

  private void count(RecordingClient client, SplittableRandom draws) {
    // Several generations are in use at a time, so that a counter sees both ends of a salvage.
    String key = "counter:" + (log.micros() / COUNTER_LIFE_MICROS + draws.nextInt(4));
    try {
      if (draws.nextBoolean()) {
        client.increment(key);
      } else {
        client.get(key);
      }
    } catch (IOException nodeIsDown) {
      // Nothing was sent.
    }
  }
}
