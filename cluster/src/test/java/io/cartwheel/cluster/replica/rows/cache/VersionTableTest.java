package io.cartwheel.cluster.replica.rows.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VersionTableTest {
  private final OneShard shard = new OneShard(3);
  private final VersionTable table = new VersionTable(100_000);

  private void put(VersionTable to, EntryId id, StoredRow row) {
    byte[] bytes = RowCodec.encode(row);
    to.put(RecordCache.mix(id.hash()), id, bytes, 0, bytes.length);
  }

  private static StoredRow versions(StoredRow row) {
    return new StoredRow(row.row().versionsOnly(), row.mint());
  }

  @Test
  void row_comesBackWithoutItsValues() {
    StoredRow row = shard.overwritten(StoredRow.ABSENT, "value");
    put(table, OneShard.key("k"), row);
    assertEquals(
        versions(row), table.get(RecordCache.mix(OneShard.key("k").hash()), OneShard.key("k")));
    assertNull(table.get(RecordCache.mix(OneShard.key("k").hash()), OneShard.key("other")));
    assertNull(table.get(RecordCache.mix(OneShard.key("other").hash()), OneShard.key("other")));
  }

  @Test
  void removalOfUnknownRows_allocatesNothing() {
    for (int i = 0; i < 100; i++) {
      Key key = OneShard.key("k" + i);
      table.remove(RecordCache.mix(key.hash()), key);
    }
    assertEquals(0, table.sizeBytes());
  }

  @Test
  void oneNameInTwoDatabases_isTwoRowsEvenInOneBucket() {
    VersionTable oneBucket = new VersionTable(512);
    put(oneBucket, OneShard.key("k"), shard.overwritten(StoredRow.ABSENT, "value"));
    Key other = new Key(1, new byte[] {'k'});
    assertNull(oneBucket.get(RecordCache.mix(other.hash()), other));
  }

  @Test
  void absentRow_isKnownToBeAbsent() {
    put(table, OneShard.key("k"), StoredRow.ABSENT);
    StoredRow known = table.get(RecordCache.mix(OneShard.key("k").hash()), OneShard.key("k"));
    assertNotNull(known);
    assertTrue(known.isAbsent());
  }

  @Test
  void anItemOfAList_isNeitherKept_norTakenForItsKey() {
    StoredRow ofKey = shard.overwritten(StoredRow.ABSENT, "key");
    StoredRow ofElement = shard.overwritten(StoredRow.ABSENT, "element");
    ElementId element =
        TestUpdates.element(new byte[] {'k'}, ElementKind.ITEM.stored(new byte[] {'e'}));
    put(table, OneShard.key("k"), ofKey);
    put(table, element, ofElement);
    assertEquals(
        versions(ofKey), table.get(RecordCache.mix(OneShard.key("k").hash()), OneShard.key("k")));
    assertNull(table.get(RecordCache.mix(element.hash()), element));
  }

  @Test
  void tooManyVersions_areNotKept_norWhatWasThereBefore() {
    EntryId id = OneShard.key("k");
    StoredRow row = shard.overwritten(StoredRow.ABSENT, "value");
    put(table, id, row);
    for (int i = 0; i < 20; i++) {
      row = new StoredRow(row.row().merge(shard.foreign("v")), null);
    }
    put(table, id, row);
    assertNull(table.get(RecordCache.mix(id.hash()), id));
  }

  @Test
  void packs_keepTheirHeadsWhileThereIsRoom_andThenTakeAbout20Bytes() {
    Row head = shard.foreign("v").knowing(new ElementContext(Frontier.of(1, 1), Frontier.EMPTY));
    PackRecord pack = PackRecord.of(new Pack(new StoredRow(head, null), List.of()));
    List<Key> keys = IntStream.range(0, 100_000 / 20).mapToObj(i -> OneShard.key("k" + i)).toList();
    Key first = keys.get(0);
    Consumer<Key> put =
        key -> table.put(RecordCache.mix(key.hash()), key, pack.bytes(), 0, pack.bytes().length);

    put.accept(first);
    assertEquals(versions(pack.pack().head()), table.get(RecordCache.mix(first.hash()), first));

    keys.forEach(put);
    assertNull(table.get(RecordCache.mix(first.hash()), first));
    for (Key key : keys) {
      assertEquals(pack.fingerprint(), table.fingerprint(RecordCache.mix(key.hash()), key));
    }

    put(table, first, StoredRow.ABSENT);
    assertEquals(PackRecord.UNKNOWN, table.fingerprint(RecordCache.mix(first.hash()), first));
  }

  @Test
  void withoutRoom_nothingIsKept() {
    VersionTable none = new VersionTable(0);
    put(none, OneShard.key("k"), shard.overwritten(StoredRow.ABSENT, "value"));
    assertNull(none.get(RecordCache.mix(OneShard.key("k").hash()), OneShard.key("k")));
  }

  @Test
  void usualRow_takesAbout35Bytes() {
    assertEquals(35, (double) (1 << 20) / keptOf(50_000, 1 << 20), 2);
  }

  @Test
  void with40BytesForEachRow_nextToNoneIsLost() {
    int rows = 50_000;
    int lost = rows - keptOf(rows, 40L * rows);
    assertTrue(lost < rows / 1_000, lost + " lost");
  }

  private int keptOf(int rows, long tableBytes) {
    VersionTable large = new VersionTable(tableBytes);
    for (int i = 0; i < rows; i++) {
      put(large, OneShard.key("k" + i), shard.overwritten(StoredRow.ABSENT, "value"));
    }
    int kept = 0;
    for (int i = 0; i < rows; i++) {
      EntryId id = OneShard.key("k" + i);
      kept += large.get(RecordCache.mix(id.hash()), id) == null ? 0 : 1;
    }
    return kept;
  }

  /** Many rows in few buckets: the latest of all is there, and none as it was before. */
  @Test
  void whatIsThere_isWhatCameLast() {
    SplittableRandom random = new SplittableRandom(7);
    VersionTable small = new VersionTable(5_000);
    Map<String, StoredRow> last = new HashMap<>();
    int found = 0;
    for (int i = 0; i < 20_000; i++) {
      String name = "k" + random.nextInt(200);
      EntryId id = OneShard.key(name);
      StoredRow there = small.get(RecordCache.mix(id.hash()), id);
      if (there != null) {
        found++;
        assertEquals(versions(last.get(name)), there);
      }
      StoredRow before = last.getOrDefault(name, StoredRow.ABSENT);
      StoredRow row =
          random.nextInt(4) == 0
              ? new StoredRow(before.row().merge(shard.foreign("v")), before.mint())
              : shard.overwritten(before, "x".repeat(random.nextInt(500)));
      last.put(name, row);
      put(small, id, row);
      ByteWriter versions = new ByteWriter();
      new VersionFormat().write(versions, versions(row));
      assertEquals(versions.size() <= 255, small.get(RecordCache.mix(id.hash()), id) != null);
    }
    assertTrue(found > 1_000, found + " found");
  }
}
