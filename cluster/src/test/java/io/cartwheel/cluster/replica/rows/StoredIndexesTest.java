package io.cartwheel.cluster.replica.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoredIndexesTest {
  private static final Key KEY = OneShard.key("key");

  private final OneShard shard = new OneShard(1);
  private final StoredIndexes indexes =
      new StoredIndexes(new Share(0, 1), 4, shard.disk, shard.loop, shard.walker, 1 << 20);

  @Test
  void scan_findsEveryIndex_andSkipsMostPagesOfALargeOne() {
    List<Key> keys = IntStream.range(0, 3_000).mapToObj(i -> OneShard.key("k" + i)).toList();
    keys.forEach(key -> store(key, 1));
    store(keys.get(0), 10 * StoredIndexes.SLICE_PAGES);
    assertTrue(indexes.mayHave(KEY), "nothing is known before the scan");

    run(indexes::scan);

    assertTrue(keys.stream().allMatch(indexes::mayHave));
    assertFalse(indexes.mayHave(KEY));
    assertTrue(shard.engine.walked < keys.size() + 2L * StoredIndexes.SLICE_PAGES);
    assertEquals(0, shard.engine.openIterators);
  }

  @Test
  void indexWrittenDuringAScan_isKept() {
    run(() -> {
      indexes.scan();
      indexes.onWritten(KEY);
    });

    assertTrue(indexes.mayHave(KEY));
  }

  @Test
  void deletedIndexes_areForgotten_onceTheyAreMany() {
    run(indexes::scan);
    run(() -> indexes.onWritten(KEY));
    run(() -> IntStream.range(0, StoredIndexes.MIN_DELETED).forEach(i -> indexes.onDeleted()));
    assertTrue(indexes.mayHave(KEY));

    run(indexes::onDeleted);

    assertFalse(indexes.mayHave(KEY));
  }

  private void run(Runnable task) {
    shard.loop.execute(task);
    shard.time.advanceMillis(1_000);
  }

  private void store(Key key, int pages) {
    WriteBatch batch = new WriteBatch();
    byte[] prefix = StorageKey.bytesOf(key);
    for (int page = 0; page < pages; page++) {
      batch.put(
          NodeStore.PAGES,
          ByteBuffer.allocate(prefix.length + Long.BYTES).put(prefix).putLong(page).array(),
          new byte[1]);
    }
    shard.engine.write(batch, Durability.BUFFERED);
  }
}
