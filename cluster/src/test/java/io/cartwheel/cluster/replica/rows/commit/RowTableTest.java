package io.cartwheel.cluster.replica.rows.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.replica.rows.cache.RowCaches;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RowTableTest {
  private static final long MAX_BYTES = 40_000;
  private final OneShard shard = new OneShard(1);

  @Test
  void rowThatIsReadStays_othersGo() {
    RowTable table = new RowTable(new WriteBatch(), RowCaches.ofOnlyShard(MAX_BYTES, 0));
    for (int i = 1; i <= 5_000; i++) {
      table.keep(OneShard.key("k" + i), StoredRow.ABSENT);
      assertEquals(StoredRow.ABSENT, table.find(OneShard.key("k1")), "after " + i);
    }
    assertNull(table.find(OneShard.key("k2")));
    assertTrue(table.size() > MAX_BYTES / 200, table.size() + " rows fit");
  }

  @Test
  void absenceOfAnElement_isNotKept_sinceAPackCouldGainIt() {
    RowTable table = new RowTable(new WriteBatch(), RowCaches.ofOnlyShard(MAX_BYTES, 0));
    ElementId element = ElementId.of(OneShard.key("k"), new byte[] {1});
    table.keep(element, StoredRow.ABSENT);
    assertNull(table.find(element));
  }

  @Test
  void rowTooLarge_isHereUntilItIsCommitted() {
    RowTable table = new RowTable(new WriteBatch(), RowCaches.ofOnlyShard(MAX_BYTES, 0));
    table.keep(OneShard.key("k"), StoredRow.ABSENT);
    StoredRow large = shard.overwritten(StoredRow.ABSENT, "x".repeat(2_000));
    table.stage(OneShard.key("k"), large);
    assertSame(large, table.find(OneShard.key("k")));
    table.onCommitted();
    assertNull(table.find(OneShard.key("k")));
    assertEquals(0, table.size());
  }

  @Test
  void stagedRowsStay_howeverMuchElseIsRead() {
    RowTable table = new RowTable(new WriteBatch(), RowCaches.ofOnlyShard(MAX_BYTES, 0));
    for (int i = 0; i < 200; i++) {
      table.stage(OneShard.key("s" + i), StoredRow.ABSENT);
    }
    for (int i = 0; i < 1_000; i++) {
      table.keep(OneShard.key("k" + i), StoredRow.ABSENT);
    }
    for (int i = 0; i < 200; i++) {
      assertNotNull(table.findStaged(OneShard.key("s" + i)));
      assertEquals(OneShard.key("s" + i), table.staged().get(i).id());
    }
    table.onCommitted();
    assertEquals(0, table.stagedBytes());
    assertNull(table.findStaged(OneShard.key("s1")));
  }

  @Test
  void keyAndElement_areTwoRows() {
    RowTable table = new RowTable(new WriteBatch(), RowCaches.ofOnlyShard(MAX_BYTES, 0));
    StoredRow ofKey = shard.overwritten(StoredRow.ABSENT, "key");
    StoredRow ofElement = shard.overwritten(StoredRow.ABSENT, "element");
    ElementId element = TestUpdates.element(new byte[] {'k'}, new byte[] {'e'});
    table.keep(OneShard.key("k"), ofKey);
    table.keep(element, ofElement);
    assertEquals(ofKey, table.find(OneShard.key("k")));
    assertEquals(ofElement, table.find(element));
  }

  /** Rows of all lengths, which come, change, grow and go. */
  @Test
  void whatIsThere_isWhatCameLast() {
    SplittableRandom random = new SplittableRandom(5);
    for (long maxBytes : new long[] {0, 300, MAX_BYTES, 400_000}) {
      RowTable table = new RowTable(new WriteBatch(), RowCaches.ofOnlyShard(maxBytes, 0));
      Map<String, StoredRow> last = new HashMap<>();
      int found = 0;
      int known = 0;
      for (int i = 0; i < 20_000; i++) {
        String name = "k" + random.nextInt(400);
        StoredRow there = table.find(OneShard.key(name));
        assertTrue(there == null || there.equals(last.get(name)), name);
        StoredRow versions = there == null ? table.findVersions(OneShard.key(name)) : null;
        assertTrue(versions == null || isWithoutValues(versions, last.get(name)), name);
        known += versions == null ? 0 : 1;
        found += there == null ? 0 : 1;
        StoredRow row = shard.overwritten(StoredRow.ABSENT, "x".repeat(random.nextInt(500)));
        if (random.nextBoolean()) {
          table.stage(OneShard.key(name), row);
          last.put(name, row);
        } else if (there == null) {
          last.putIfAbsent(name, row);
          table.keep(OneShard.key(name), last.get(name));
        }
        if (random.nextInt(5) == 0) {
          table.onCommitted();
        }
      }
      assertEquals(maxBytes >= MAX_BYTES, table.size() > 10, maxBytes + " bytes: " + table.size());
      assertTrue(found > 0);
      assertEquals(maxBytes >= MAX_BYTES, known > 0, maxBytes + " bytes: " + known);
    }
  }

  private static boolean isWithoutValues(StoredRow versions, StoredRow row) {
    return versions.equals(new StoredRow(row.row().versionsOnly(), row.mint()));
  }
}
