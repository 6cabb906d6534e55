package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.CacheWrite;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ScanMessages.Scanned;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What tombstones and collections at rest cost a scan, and an idle node. */
@Tag("slow")
class DeadRowCostTest extends ClusterWithRows {
  private static final int LASTING = 48;
  private static final int DELETED = 12_000;
  private static final long FLOOR_MILLIS = 6_000;

  /** By then the tombstones of the cache have been purged. */
  private static final long SETTLE_MILLIS = 6 * FLOOR_MILLIS;

  /** Several passes of the sweeper. */
  private static final long IDLE_MILLIS = 2 * FLOOR_MILLIS;

  private static List<Key> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> TestUpdates.key(prefix + i)).sorted().toList();
  }

  private void writeAll(List<Key> keys, TestUpdate update) {
    List<Result<byte[]>> results = new ArrayList<>();
    for (Key key : keys) {
      first.node.coordinator().write(WriteRequest.plain(List.of(key), update, 0), results::add);
    }
    cluster.await(() -> results.size() == keys.size(), "writes");
    results.forEach(result -> assertNull(result.failure()));
    cluster.time.advanceMillis(100);
  }

  private List<Key> scanAll() {
    List<Key> keys = new ArrayList<>();
    long from = 0;
    do {
      ScanRequest request = new ScanRequest(0, from, 0, 1_000, 53, true, PartitionSet.ALL);
      Result<ScanPage> page =
          cluster.call(done -> first.node.coordinator().scan(request, done), "page");
      keys.addAll(page.value().keys());
      from = page.value().next();
    } while (from != 0);
    return keys;
  }

  /** Point reads and steps of walks, at all nodes. */
  private long reads() {
    return IntStream.range(0, cluster.size())
        .mapToObj(at -> cluster.machine(at).disk)
        .mapToLong(disk -> (long) disk.rowSteps.get() + disk.gets.get())
        .sum();
  }

  private static int rowsIn(Message message) {
    return message instanceof Message.Batch batch
        ? batch.messages().stream().mapToInt(DeadRowCostTest::rowsIn).sum()
        : message instanceof Scanned page ? page.rows().size() : 0;
  }

  @Test
  void scan_sendsNoTombstones_andReadsFewOfThem() {
    start();
    writeAll(keys("lasting", LASTING), TestUpdates.set("v"));
    writeAll(keys("job", DELETED), TestUpdates.set("v"));
    writeAll(keys("job", DELETED), TestUpdates.delete());
    long before = reads();
    int[] sent = {0};
    cluster.onMessage = message -> sent[0] += rowsIn(message);

    assertEquals(keys("lasting", LASTING), scanAll());

    long read = reads() - before;
    assertTrue(sent[0] >= LASTING && sent[0] <= 2 * LASTING, sent[0] + " rows were sent");
    assertTrue(read < DELETED / 4, read + " rows were read");
  }

  @Test
  void idleNodes_readNoRows_afterCollectionsWereWritten_andAfterAllKeysWereDeleted() {
    create();
    cluster.repair = TestSettings.repair(1 << 20, 60_000, 4_000, FLOOR_MILLIS);
    start();
    fill();
    write("unpacked", new CacheWrite(100, 100));
    assertIdle();

    writeAll(scanAll(), TestUpdates.delete());

    assertEquals(List.of(), scanAll());
    assertIdle();
  }

  private void assertIdle() {
    cluster.time.advanceMillis(SETTLE_MILLIS);
    long before = reads();
    cluster.time.advanceMillis(IDLE_MILLIS);
    assertEquals(0, reads() - before);
  }
}
