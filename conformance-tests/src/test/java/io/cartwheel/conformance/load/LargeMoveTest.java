package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A join and a replacement, each through a kill, send little more than the keys and values that
 * move, in few messages. The property {@code large.rows} lists other sizes.
 */
@Timeout(3_600)
@Tag("long")
@Tag("load")
class LargeMoveTest {
  private static final int KEY_BYTES = 14;
  private static final int VALUE_BYTES = 200;
  private static final int PER_WRITE = 250;
  private static final long PATIENCE_MILLIS = 1_800_000;
  private static final int HEARTBEATS_PER_SECOND = 5;

  private final List<TestNode> running = new ArrayList<>();

  /** What the killed processes had sent. */
  private Traffic ofKilled = new Traffic(0, 0);

  private record Traffic(long bytes, long messages) {
    Traffic plus(Traffic other) {
      return new Traffic(bytes + other.bytes, messages + other.messages);
    }
  }

  @ParameterizedTest
  @MethodSource("io.cartwheel.conformance.load.LargeNodeTest#sizes")
  void joinAndReplacement_sendEachRowOnce_throughAKill(int rows) throws IOException {
    try (TestCluster cluster = TestCluster.start(1, KillTest.PATIENT)) {
      // Streams fill the second and third copy for less than replicated writes would cost.
      TestNode first = cluster.node(0);
      running.add(first);
      load(first, rows);
      for (int i = 0; i < 2; i++) {
        assertEquals("+OK", first.ask("RING", "JOIN", name(add(cluster))));
      }
      assertEquals("+OK", first.ask("RING", "COMMIT"));
      awaitRest();

      TestNode fourth = add(cluster);
      assertEquals("+OK", first.ask("RING", "JOIN", name(fourth)));
      commitThroughAKill("join", fourth, cluster.node(1), rows);

      TestNode dead = cluster.node(2);
      running.remove(dead);
      dead.destroy();
      TestNode fresh = add(cluster);
      Await.until(
          "the death is noticed",
          60_000,
          () -> nodes().anyMatch(line -> isOf(dead, line) && line.contains("reachable=no")));
      assertEquals("+OK", first.ask("RING", "REPLACE", name(dead), name(fresh)));
      commitThroughAKill("replacement", fresh, fresh, rows);
      assertEquals(":" + rows, fresh.ask("DBSIZE"));
    }
  }

  private static void load(TestNode node, int rows) throws IOException {
    String value = "v".repeat(VALUE_BYTES);
    try (RawClient client = node.connect(60_000)) {
      for (int from = 0; from < rows; from += PER_WRITE) {
        List<String> words = new ArrayList<>(List.of("MSET"));
        for (int i = from; i < Math.min(rows, from + PER_WRITE); i++) {
          words.add("k:" + (100_000_000_000L + i));
          words.add(value);
        }
        assertEquals("+OK", client.call(words.toArray(String[]::new)).strip());
      }
    }
  }

  private TestNode add(TestCluster cluster) {
    TestNode node = cluster.add(KillTest.PATIENT).start();
    running.add(node);
    Await.until("it is known", 120_000, () -> nodes().anyMatch(line -> isOf(node, line)));
    return node;
  }

  /** Of four nodes, the receiver is to hold three quarters of the rows. */
  private void commitThroughAKill(String what, TestNode receiver, TestNode victim, int rows)
      throws IOException {
    long moving = rows * 3L / 4;
    Traffic before = traffic();
    long begunNanos = System.nanoTime();
    assertEquals("+OK", running.get(0).ask("RING", "COMMIT"));
    Await.until("a third", PATIENCE_MILLIS, () -> figure(receiver, "stream_rows") > moving / 3);
    String transfers = running.get(0).ask("RING", "TRANSFERS");
    String progress = transfers.substring(Math.max(0, transfers.indexOf("fetching=")));
    System.out.println(progress);
    assertTrue(progress.startsWith("fetching=" + name(receiver) + " "), progress);
    ofKilled = ofKilled.plus(trafficOf(victim));
    victim.kill();
    long killedNanos = System.nanoTime();
    victim.start().awaitServing();
    long downNanos = System.nanoTime() - killedNanos;
    awaitRest();

    // Heartbeats go by time and not by data. Each of three nodes has two peers, and four have
    // three.
    double seconds = (System.nanoTime() - begunNanos) / 1e9;
    double heartbeats = HEARTBEATS_PER_SECOND * (12 * seconds - 6 * downNanos / 1e9);
    Traffic after = traffic();
    double movedBytes = moving * (KEY_BYTES + VALUE_BYTES);
    double times = (after.bytes - before.bytes) / movedBytes;
    double perMegabyte = (after.messages - before.messages - heartbeats) / (movedBytes / 1e6);
    String figures =
        "%s of %d rows in %.0f s: %.2f times the bytes, %.1f messages per MB besides %.0f heartbeats"
            .formatted(what, moving, seconds, times, perMegabyte, heartbeats);
    System.out.println(figures);
    assertTrue(times >= 0.95 && times <= 1.3 && perMegabyte <= 20, figures);
  }

  private void awaitRest() {
    Await.until(
        "all copies are whole",
        PATIENCE_MILLIS,
        () -> {
          for (TestNode node : running) {
            if (!node.ask("RING", "TRANSFERS").contains("partitions-to-move=0 ")
                || figure(node, "ring_partitions_not_current") > 0) {
              return false;
            }
          }
          return true;
        });
  }

  private Stream<String> nodes() {
    return running.get(0).ask("RING", "NODES").lines();
  }

  private static boolean isOf(TestNode node, String line) {
    return line.contains("name=" + name(node) + " ");
  }

  private static String name(TestNode node) {
    return GrowthTest.name(node);
  }

  private Traffic traffic() throws IOException {
    Traffic sum = ofKilled;
    for (TestNode node : running) {
      sum = sum.plus(trafficOf(node));
    }
    return sum;
  }

  private static Traffic trafficOf(TestNode node) throws IOException {
    return new Traffic(
        figure(node, "transport_bytes_sent"), figure(node, "transport_messages_sent"));
  }

  private static long figure(TestNode node, String name) throws IOException {
    return LargeNodeTest.figure(node, name);
  }
}
