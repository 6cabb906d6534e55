package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.Load;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Keyspaces change while clients write and read. */
@Timeout(900)
@Tag("long")
@Tag("load")
class KeyspacesTest {
  private static final int KEYS = Tier.size(5_000, 25_000, 100_000);
  private static final int PER_WRITE = 500;
  private static final int CHANGE_MILLIS = 240_000;
  private static final String[] SETTINGS =
      Stream.concat(
              Stream.of(KillTest.PATIENT),
              Stream.of(TestCluster.EVENTUAL, "cartwheel.cluster.partitions=32"))
          .toArray(String[]::new);

  @Test
  void wAndNChange_withNoFailedRequest() throws IOException {
    try (TestCluster cluster = TestCluster.start(4, SETTINGS);
        Load load = new Load()) {
      FaultyCluster.awaitReachable(cluster, 4);
      fill(cluster.node(0));
      int[] ports = cluster.nodes().stream().mapToInt(TestNode::port).toArray();
      load.plain("changing:", ports).increments("counted", ports);
      load.awaitMore(300);

      change(cluster, 0, "SET", "default", "R", "1", "W", "3");
      load.awaitMore(300);
      change(cluster, 1, "SET", "default", "N", "4", "R", "2");
      awaitCopies(cluster, 4);
      load.awaitMore(300);
      change(cluster, 2, "SET", "filled:", "N", "2", "R", "1", "W", "2");
      awaitCopies(cluster, 2);
      change(cluster, 3, "SET", "default", "N", "3", "W", "2");
      change(cluster, 0, "DEL", "filled:");
      awaitCopies(cluster, 3);
      load.awaitMore(300);
      load.stop();

      assertEquals(List.of(), load.complaints());
      assertEquals(0, load.uncertainIncrements("counted"));
      for (TestNode node : cluster.nodes()) {
        assertEquals(List.of(), load.check(node.port()));
        for (int i = 0; i < KEYS; i += KEYS / 100) {
          assertTrue(ask(node, "GET", "filled:" + i).endsWith("v" + i), "filled:" + i);
        }
      }
    }
  }

  private static void change(TestCluster cluster, int at, String... words) throws IOException {
    String[] command =
        Stream.concat(Stream.of("RING", "KEYSPACE"), Stream.of(words)).toArray(String[]::new);
    long begunNanos = System.nanoTime();
    assertEquals("+OK", ask(cluster.node(at), command));
    for (TestNode node : cluster.nodes()) {
      Await.until(
          "the change is done",
          CHANGE_MILLIS,
          () -> ask(node, "RING", "KEYSPACE", "STATUS").matches("(?s).*change=\\d+ step=done.*"));
    }
    System.out.println(
        List.of(words) + ": " + (System.nanoTime() - begunNanos) / 1_000_000 + " ms");
  }

  /** The keys of the load are far fewer than the filled ones. */
  private static void awaitCopies(TestCluster cluster, int copies) {
    Await.until(
        "the nodes hold " + copies + " copies",
        CHANGE_MILLIS,
        () ->
            Pattern.compile(" keys=(\\d+)")
                        .matcher(ask(cluster.node(0), "RING", "NODES"))
                        .results()
                        .mapToLong(found -> Long.parseLong(found.group(1)))
                        .sum()
                    / KEYS
                == copies);
  }

  private static void fill(TestNode node) throws IOException {
    for (int from = 0; from < KEYS; from += PER_WRITE) {
      List<String> words = new ArrayList<>(List.of("MSET"));
      for (int i = from; i < from + PER_WRITE; i++) {
        words.addAll(List.of("filled:" + i, "v" + i));
      }
      assertEquals("+OK", ask(node, words.toArray(String[]::new)));
    }
  }

  private static String ask(TestNode node, String... words) throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      return client.ask(words);
    }
  }
}
