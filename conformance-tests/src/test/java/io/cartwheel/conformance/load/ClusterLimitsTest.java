package io.cartwheel.conformance.load;

import static io.cartwheel.conformance.load.ExcessiveCommand.numbered;
import static io.cartwheel.conformance.load.ExcessiveCommand.words;
import static io.cartwheel.conformance.load.LimitsFixture.HEAP_MEGABYTES;
import static io.cartwheel.conformance.load.LimitsFixture.PROMPT_MILLIS;
import static io.cartwheel.conformance.load.LimitsFixture.figure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.Replicas;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Passes the limits of {@code limits.md} that only a network partition or a node's start can reach.
 */
@Tag("long")
@Tag("load")
class ClusterLimitsTest {
  private static final int HINT_BYTES = 16 << 10;
  private static final int CONVERGE_MILLIS = 60_000;

  @Test
  void hints_areDropped_andAntiEntropyBringsTheirWrites() throws Exception {
    try (FaultyCluster faulty =
        FaultyCluster.prepare(
            3,
            TestCluster.EVENTUAL,
            "keyspaces.default.r=1",
            "keyspaces.default.w=1",
            "hints.max-bytes=" + HINT_BYTES,
            "hints.max-age=10s")) {
      faulty.members().forEach(node -> node.withJvmOption("-Xmx" + HEAP_MEGABYTES + "m"));
      faulty.startAll();
      FaultyCluster.awaitCurrent(faulty.cluster());
      faulty.links().cutAll();
      faulty.awaitReachable(1);
      TestNode node = faulty.node(0);
      Bystander bystander = Bystander.at(node.port());
      List<String> keys = numbered("missed", 200);

      assertEquals(
          "+OK",
          node.ask(words("MSET", keys.stream().flatMap(key -> Stream.of(key, "v")).toList())));

      Await.until(
          "dropped hints", PROMPT_MILLIS, () -> node.log().contains("hints.max-bytes is reached"));
      long keptBytes = figure(node, "hints_bytes");
      // Shards check the limit independently, so each can add one more hint.
      assertTrue(keptBytes > 0 && keptBytes < 2 * HINT_BYTES, keptBytes + " bytes");
      // The bystander's key keeps getting a hint for each of the other nodes.
      Await.until("the hints' expiry", PROMPT_MILLIS, () -> figure(node, "hints_pending") <= 2);
      bystander.assertServed();

      faulty.links().heal();
      faulty.awaitReachable(3);
      Await.until(
          "equal replicas",
          CONVERGE_MILLIS,
          () -> Replicas.differences(faulty.cluster(), keys).isEmpty());
      assertEquals("$1 v", faulty.node(2).ask("GET", keys.getLast()));
    }
  }

  @Test
  @Timeout(300)
  void siblingsBeyondTheirTotalSize_holdUpNoOtherKey_andAPlainSetResolvesThem() throws Exception {
    try (FaultyCluster faulty =
        FaultyCluster.prepare(
            3,
            TestCluster.EVENTUAL,
            "keyspaces.default.r=1",
            "keyspaces.default.w=1",
            "max-value-size=18mb")) {
      faulty.members().forEach(node -> node.withJvmOption("-Xmx" + HEAP_MEGABYTES + "m"));
      faulty.startAll();
      FaultyCluster.awaitCurrent(faulty.cluster());
      String token;
      try (RawClient reader = faulty.node(0).connect(PROMPT_MILLIS)) {
        token =
            RawClient.text(RawClient.elements(reader.call("GET", "large", "CONTEXT")).getFirst());
      }
      faulty.links().cutAll();
      faulty.awaitReachable(1);
      for (int i = 0; i < 6; i++) {
        assertEquals("+OK", faulty.node(i / 2).ask("SET", "small" + i, "v"));
      }
      // Four of these values are just within a seventh of the heap, and six are beyond it.
      for (int i = 0; i < 6; i++) {
        try (RawClient writer = faulty.node(i / 2).connect(PROMPT_MILLIS)) {
          String reply =
              writer.call(
                  "SET", "large", Integer.toString(i).repeat(18_000 << 10), "CONTEXT", token);
          assertFalse(reply.startsWith("-"), reply);
        }
      }
      Bystander bystander = Bystander.at(faulty.node(0).port());

      faulty.links().heal();
      faulty.awaitReachable(3);
      Await.until(
          "the other keys",
          CONVERGE_MILLIS,
          () -> Replicas.differences(faulty.cluster(), numbered("small", 6)).isEmpty());
      Await.until(
          "a warning",
          CONVERGE_MILLIS,
          () -> faulty.members().stream().anyMatch(node -> node.log().contains("copy is refused")));
      Await.until(
          "the resolution",
          CONVERGE_MILLIS,
          () ->
              faulty.node(0).ask("SET", "large", "v").equals("+OK")
                  && Replicas.differences(faulty.cluster(), List.of("large")).isEmpty());

      bystander.assertServed();
      assertEquals("$1 v", faulty.node(2).ask("GET", "large"));
      faulty.members().forEach(node -> assertFalse(node.hasEndedByItself(), node::log));
    }
  }

  @ParameterizedTest
  @CsvSource({"cluster.partitions, 32768, 16384", "databases, 65537, 65536"})
  void setting_preventsTheStart(String name, String value, String most) {
    try (TestCluster refused = TestCluster.prepare(1, name + "=" + value)) {
      TestNode node = refused.node(0).start();

      assertNotEquals(0, node.awaitEnd());
      assertTrue(node.log().contains(name) && node.log().contains(most), node::log);
    }
  }
}
