package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a turn has for a peer travels as one message, for every kind of write. */
class BatchingTest extends OneCollection {
  private static final int KEYS = 300;

  @ParameterizedTest
  @ValueSource(strings = {"SET v", "INCR", "SETNX v"})
  void writesOfStrings_shareTheirMessages(String command) {
    startWith(new TestUpdates());
    Kind kind = command.startsWith("SET ") ? Kind.PLAIN : Kind.READ_MODIFY_WRITE;
    assertFewMessages(kind, TestUpdates.of(command));
  }

  @Test
  void writesOfElements_shareTheirMessages() {
    start(3);
    assertFewMessages(
        Kind.ELEMENT_OVERWRITE,
        update(key -> fields(key).put(new Element(name(1), name(2))) ? 1 : 0));
  }

  @Test
  void nodesWithUnequallyManyShards_getEachRowOnce() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.machine(1).loopCount = 2;
    cluster.machine(2).loopCount = 3;
    cluster.startAll();
    cluster.time.advanceMillis(5_000);
    List<Message> sent = new ArrayList<>();
    cluster.onMessage = message -> sent.addAll(Wire.parts(message));
    writeAll(Kind.PLAIN, TestUpdates.set("v"), 3);
    assertEquals(2 * KEYS, sent.stream().filter(MergeMessages.Merge.class::isInstance).count());
    for (int i = 0; i < KEYS; i++) {
      assertEquals(List.of("v"), cluster.values(i % 3, "key" + i));
    }
  }

  private void startWith(Update.Decoder decoder) {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.decoder = decoder;
    cluster.startAll();
  }

  private void assertFewMessages(Kind kind, TestUpdate update) {
    cluster.time.advanceMillis(5_000);
    long before = cluster.network.sent();
    writeAll(kind, update, 0);
    cluster.time.advanceMillis(10);
    long messages = cluster.network.sent() - before;
    assertTrue(messages < KEYS / 2, messages + " messages for " + KEYS + " writes");
  }

  private void writeAll(Kind kind, TestUpdate update, int w) {
    List<Result<byte[]>> results = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      List<Key> key = List.of(TestUpdates.key("key" + i));
      cluster
          .machine(0)
          .node
          .coordinator()
          .write(new WriteRequest<>(key, kind, update, VersionVector.EMPTY, w), results::add);
    }
    assertTrue(cluster.time.runUntil(() -> results.size() == KEYS, 100));
    assertTrue(results.stream().allMatch(result -> result.failure() == null));
  }
}
