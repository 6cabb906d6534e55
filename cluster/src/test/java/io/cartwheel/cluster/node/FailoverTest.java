package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests on a collection whose coordinator dies while they are under way. */
class FailoverTest extends OneCollection {
  private long begunNanos;

  @BeforeEach
  void startWithOneField() {
    start(3);
    fill(0, 1);
    cluster.time.advanceMillis(1_000);
  }

  /** The delays cover a death before the write arrives, in its read-check, and after it is sent. */
  @ParameterizedTest
  @ValueSource(ints = {0, 300, 600, 900, 1_200, 1_500})
  void overwrite_isRepeatedAtTheNextOwner(int micros) {
    killFirstOwnerIn(micros);
    assertNull(attempt(2, Kind.ELEMENT_OVERWRITE, FailoverTest::putField).failure());
    assertEquals(2, size(1));
    assertEquals(2, size(2));
  }

  @Test
  void overwriteThatHadBeenExecuted_countsNothingNew() {
    cluster.onMessage =
        message -> {
          if (message instanceof MergeMessages.Merge merge && !merge.replies().isEmpty()) {
            cluster.network.mute(nodes.get(0).address(), nodes.get(2).address());
            killFirstOwnerIn(2_000);
            cluster.onMessage = any -> {};
          }
        };
    assertEquals(0, run(2, Kind.ELEMENT_OVERWRITE, FailoverTest::putField));
    assertEquals(2, size(2));
  }

  @Test
  void writeThatCannotBeRepeated_failsAsSoonAsTheConnectionIsLost() {
    killFirstOwnerIn(300);
    Result<byte[]> result = attempt(2, Kind.READ_MODIFY_WRITE, FailoverTest::putField);
    assertTrue(assertInstanceOf(Failure.NoQuorum.class, result.failure()).mayTakeEffect());
    assertTrue(tookMillis() < 10, tookMillis() + " ms");
  }

  @Test
  void query_goesToTheNextOwnerAsSoonAsTheConnectionIsLost() {
    killFirstOwnerIn(300);
    assertEquals(1, size(2));
    assertTrue(tookMillis() < 10, tookMillis() + " ms");
  }

  @Test
  void query_doesNotWaitForTheWritesOfItsKey() {
    // The read-check of the write gets no answer, and holds the key's write queue meanwhile.
    boolean[] isLost = {true};
    cluster.network.setWeather((from, to, message, fairNanos) ->
        new VirtualNetwork.Passage(
            isLost[0] && message instanceof ReadMessages.CheckPack ? List.of() : List.of(fairNanos),
            false));
    List<Result<byte[]>> written = new ArrayList<>();
    nodes
        .get(0)
        .node
        .coordinator()
        .write(
            Coordinator.WriteRequest.readModifyWrite(
                List.of(TestUpdates.key(KEY)), update(FailoverTest::putField), 0),
            written::add);
    cluster.time.advanceMillis(5);
    isLost[0] = false;
    assertEquals(1, size(0));
    assertEquals(List.of(), written);
  }

  private static long putField(Draft key) {
    return fields(key).put(new Element(name(1), name(1))) ? 1 : 0;
  }

  private void killFirstOwnerIn(int micros) {
    begunNanos = cluster.time.monotonicNanos();
    cluster.time.after(micros * 1_000L, nodes.get(0)::kill);
  }

  private long tookMillis() {
    return (cluster.time.monotonicNanos() - begunNanos) / 1_000_000;
  }
}
