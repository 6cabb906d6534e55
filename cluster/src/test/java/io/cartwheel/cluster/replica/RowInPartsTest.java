package io.cartwheel.cluster.replica;

import static io.cartwheel.cluster.kit.OneShard.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FakeEngine;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ScanMessages.Scanned;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A key with many entries is one key, and neither one page nor one comparison. */
class RowInPartsTest {
  private static final int ELEMENTS = 5_000;
  private static final Key HASH = key("hash");

  private final FakeEngine engine = new FakeEngine();
  private final OneShard shard = new OneShard(1, engine);

  private static EntryId element(int i) {
    return TestUpdates.element(HASH.bytes(), ByteBuffer.allocate(Integer.BYTES).putInt(i).array());
  }

  private static List<EntryId> entries() {
    List<EntryId> entries = new ArrayList<>(List.of(HASH));
    for (int i = 0; i < ELEMENTS; i++) {
      entries.add(element(i));
    }
    return entries;
  }

  private void store(List<? extends EntryId> entries) {
    byte[] row = RowCodec.encode(shard.overwritten(StoredRow.ABSENT, "v"));
    try (WriteBatch batch = engine.newBatch()) {
      entries.forEach(id -> batch.put(NodeStore.ROWS, StorageKey.bytesOf(id), row));
      engine.write(batch, Durability.BUFFERED);
    }
  }

  @Test
  void aKey_isCountedDrawnAndListedOnce() {
    store(entries());
    ReplicaNode node = new ReplicaNode(1, engine);
    node.service.start();
    node.time.advanceMillis(1_000);
    node.put("string", "v", Sibling.NO_EXPIRY);

    assertEquals(2, node.count(ReplicaNode.ALL));
    TreeSet<String> drawn = new TreeSet<>();
    for (int i = 0; i < 1_000; i++) {
      drawn.add(new String(node.randomKey(), StandardCharsets.UTF_8));
    }
    assertEquals(List.of("hash", "string"), List.copyOf(drawn));
    List<String> listed = new ArrayList<>();
    for (int partition : ReplicaNode.ALL) {
      node.scan(partition, 10).rows().forEach(row -> listed.add(row.entry().toString()));
    }
    assertEquals(List.of("hash", "string"), listed.stream().sorted().toList());
  }

  @Test
  void elements_comeAndGoWithoutBeingCounted() {
    ReplicaNode node = new ReplicaNode(1, engine);
    node.service.start();
    node.time.advanceMillis(1_000);
    node.put("hash", "head", Sibling.NO_EXPIRY);

    node.merge(element(1), shard.foreign("v"));
    assertEquals(1, node.count(ReplicaNode.ALL));
    node.put("hash", null, Sibling.NO_EXPIRY);
    assertEquals(0, node.count(ReplicaNode.ALL));
  }

  @Test
  void aPageOfKeys_leapsOverTheirElements() {
    store(entries());
    ReplicaNode node = new ReplicaNode(1, engine);

    Scanned page = node.scan(HASH.partition(ReplicaNode.PARTITIONS), 10);

    assertEquals(1, page.rows().size());
    assertEquals(StorageKey.END, page.until());
    assertTrue(engine.walked < 300, engine.walked + " entries were read");
  }

  @Test
  void versionsOfOneKey_areToldPageByPage() {
    List<EntryId> entries = entries();
    store(entries);
    RowRanges ranges = new RowRanges(shard.rows, shard.disk, shard.loop);
    List<EntryId> told = new ArrayList<>();
    StorageKey from = StorageKey.startOf(0);
    int pages = 0;
    while (!from.equals(StorageKey.END)) {
      List<RowRanges.Page> answer = new ArrayList<>();
      StorageKey begin = from;
      shard.loop.execute(() -> ranges.versions(begin, StorageKey.END, key -> true, answer::add));
      shard.time.advanceMillis(20);
      assertTrue(answer.get(0).rows().size() <= RowRanges.MAX_ROWS);
      answer.get(0).rows().forEach(row -> told.add(row.entry()));
      from = answer.get(0).until();
      pages++;
    }
    assertEquals(entries, told);
    assertEquals(ELEMENTS / RowRanges.MAX_ROWS + 1, pages);
  }
}
