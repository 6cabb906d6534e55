package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ForwardMessages.Forward;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A read-modify-write of a cached key costs no replica a look-up in its engine. */
class CachedReadCheckTest extends OneCollection {
  /** More than a shard keeps open, so that packs have to come from the row cache. */
  private static final int KEYS = 300;

  @Test
  void counters_areCheckedAndChangedWithoutTheEngines() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.startAll();
    cluster.time.advanceMillis(2_000);
    nodes = cluster.preferenceList(KEY);
    assertSecondPassReadsNothing(TestUpdates.of("INCR"));
  }

  @Test
  void smallHashes_areCheckedAndChangedWithoutTheEngines() {
    start(3);
    TestUpdate put = update(key -> fields(key).put(new Element(name(0), new byte[100])) ? 1 : 0);
    assertSecondPassReadsNothing(put);
  }

  private void assertSecondPassReadsNothing(TestUpdate update) {
    writeAll(update);
    List<Integer> before = engineReads();
    List<Message> sent = new ArrayList<>();
    cluster.onMessage = sent::add;

    writeAll(update);

    assertEquals(before, engineReads());
    long answers =
        sent.stream()
            .filter(one -> one instanceof ReadMessages.RowChecked || hasDigest(one))
            .count();
    assertTrue(answers >= KEYS, "each was checked");
  }

  private static boolean hasDigest(Message message) {
    return message instanceof Forward forward && forward.digest() != Forward.NO_DIGEST;
  }

  private void writeAll(TestUpdate update) {
    for (int i = 0; i < KEYS; i++) {
      assertNull(
          cluster
              .write(i % 3, "key:" + i, Kind.READ_MODIFY_WRITE, update, VersionVector.EMPTY)
              .failure());
    }
    cluster.time.advanceMillis(10);
  }

  private List<Integer> engineReads() {
    return nodes.stream().map(node -> node.disk.gets.get()).toList();
  }
}
