package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Within one cluster too, a head can arrive without the elements of its earlier writes. */
class DeleteDuringRepairTest extends OneCollection {
  private static final int FIELDS = 2_000;

  /** Separates the last owner and any fallbacks from the first two owners. */
  private void split() {
    for (int near = 0; near < 2; near++) {
      for (int far = 2; far < nodes.size(); far++) {
        cluster.network.cut(nodes.get(near).address(), nodes.get(far).address());
      }
    }
    cluster.time.advanceMillis(5_000);
  }

  @ParameterizedTest
  @CsvSource({"5, 2", "3, 1"})
  void delete_sparesWhatRepairHasNotBrought(int members, int w) {
    start(
        new SimulatedCluster(
            directory,
            1,
            members,
            1,
            new Keyspaces(List.of(SimulatedCluster.keyspace("", 3, w, w)))));
    split();
    write(
        2,
        key ->
            IntStream.range(0, FIELDS)
                .forEach(i -> fields(key).put(new Element(name(i), new byte[500]))));
    cluster.network.heal();
    cluster.await(() -> !nodes.get(0).row(KEY).isEmpty(), "the head");
    split();
    long seen = size(0);
    assertTrue(seen < FIELDS, "all fields came with the head");

    write(Draft::delete);

    assertEquals(0, size(0));
    cluster.network.heal();
    cluster.time.advanceMillis(10_000);
    assertEquals(FIELDS - seen, size(0));
    assertEquals(FIELDS - seen, size(2));
  }

  @Test
  void retriedSet_thatMeetsALaterString_isNotAcknowledgedOverLiveElements() {
    start(
        new SimulatedCluster(
            directory, 1, 3, 1, new Keyspaces(List.of(SimulatedCluster.keyspace("", 3, 1, 1)))));
    split();
    fill(0, 3);
    cluster.time.advanceMillis(50);
    Node first = nodes.get(0).node;
    WriteRequest<byte[]> retry =
        new WriteRequest<>(
                List.of(TestUpdates.key(KEY)),
                Kind.PLAIN,
                TestUpdates.set("retried"),
                VersionVector.EMPTY,
                0)
            .asRetryOf(NodeProbe.clock(first).now());
    cluster.time.advanceMillis(50);
    cluster.set(nodes.get(2).index, KEY, "later");
    cluster.network.heal();
    cluster.await(() -> nodes.get(0).row(KEY).count() == 2, "the later string");
    split();

    Result<byte[]> result = cluster.call(done -> first.coordinator().write(retry, done), "retry");

    assertInstanceOf(Failure.NoQuorum.class, result.failure());
    assertEquals(3, size(0));
  }

  @Test
  void withOneOfFiveNodesAway_aDeleteNeedsNoTombstones() {
    start(5);
    fill(0, 100);
    cluster.silence(nodes.get(0).index);
    cluster.time.advanceMillis(8_000);
    write(1, Draft::delete);
    assertFalse(ElementSieve.hasSparedElements(nodes.get(1).row(KEY)));
  }
}
