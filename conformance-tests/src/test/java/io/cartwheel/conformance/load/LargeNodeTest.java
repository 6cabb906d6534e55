package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * How many rows a node reads when it starts or idles must not depend on how many it has. The
 * property {@code large.rows} lists other sizes.
 */
@Timeout(3_600)
@Tag("long")
@Tag("load")
class LargeNodeTest {
  private static final int PIPELINE = 1_000;
  private static final int FIELDS = 1_000;
  private static final long PATIENCE_MILLIS = 1_800_000;

  /** With this reap.floor, the sweep looks for work every two seconds. */
  private static final Duration FLOOR = Duration.ofSeconds(8);

  static IntStream sizes() {
    return Stream.of(System.getProperty("large.rows", "1000000,4000000").split(",", -1))
        .mapToInt(Integer::parseInt);
  }

  @ParameterizedTest
  @MethodSource("sizes")
  void cleanRestartAndIdleTime_readNoRows_andACrashReadsThemOnce(int rows) throws IOException {
    try (TestCluster cluster = TestCluster.start(1, "reap.floor=" + FLOOR.toSeconds() + "s")) {
      TestNode node = cluster.node(0);
      assertEquals("+OK", node.ask("RING", "KEYSPACE", "SET", "cache:", "max-size", "8GiB"));
      load(node, rows);
      awaitRest(node);
      String keys = node.ask("DBSIZE");
      long tombstones = figure(node, "tombstones");

      node.stop();
      node.start().awaitServing();
      assertEquals(keys, node.ask("DBSIZE"));
      LockSupport.parkNanos(FLOOR.toNanos());
      assertEquals(0, figure(node, "storage_walked_rows"));
      assertEquals(tombstones, figure(node, "tombstones"));

      assertEquals("+OK", node.ask("RING", "SCRUB"));
      Await.until("the scrub", PATIENCE_MILLIS, () -> figure(node, "scrub_rounds") == 1);
      assertTrue(figure(node, "scrub_rows") >= rows);
      assertEquals(0, figure(node, "scrub_findings"));

      node.kill();
      node.start().awaitServing();
      Await.until(
          "the scan", PATIENCE_MILLIS, () -> figure(node, "ring_partitions_unscanned") == 0);
      long walked = figure(node, "storage_walked_rows");
      assertTrue(walked >= rows && walked < 1.3 * rows, walked + " rows");
      assertEquals(keys, node.ask("DBSIZE"));
    }
  }

  /** A fifth each: fields of hashes, plain strings, expiring ones, a cache, and tombstones. */
  private static void load(TestNode node, int rows) throws IOException {
    send(node, rows / 5, i -> List.of("HSET hash:" + i / FIELDS + " f" + i + " v"));
    // The sweep that the hashes make due is slow, so let it end while their partitions are small.
    awaitRest(node);
    send(
        node,
        rows / 5,
        i ->
            List.of(
                "SET plain:" + i + " v",
                "SET session:" + i + " v EX 86400",
                "SET cache:" + i + " v",
                "SET deleted:" + i + " v",
                "DEL deleted:" + i));
  }

  private static void send(TestNode node, int rounds, IntFunction<List<String>> commands)
      throws IOException {
    try (RawClient client = node.connect(60_000)) {
      int unread = 0;
      for (int i = 0; i < rounds; i++) {
        for (String command : commands.apply(i)) {
          client.send(command.split(" ", -1));
          unread++;
        }
        if (unread >= PIPELINE || i == rounds - 1) {
          for (; unread > 0; unread--) {
            String reply = client.read();
            assertFalse(reply.startsWith("-"), reply);
          }
        }
      }
    }
  }

  /** Collections that have been written are due once. */
  private static void awaitRest(TestNode node) {
    Await.until(
        "a floor without a walk",
        PATIENCE_MILLIS,
        () -> {
          long before = figure(node, "storage_walked_rows");
          LockSupport.parkNanos(FLOOR.toNanos());
          return figure(node, "storage_walked_rows") == before;
        });
  }

  static long figure(TestNode node, String name) throws IOException {
    try (RawClient client = node.connect(60_000)) {
      return RawClient.text(client.call("INFO", "ring"))
          .lines()
          .filter(line -> line.startsWith(name + ":"))
          .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
          .findAny()
          .orElseThrow();
    }
  }
}
