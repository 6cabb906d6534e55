package io.cartwheel.cluster.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.message.ExchangeMessages.CompareRows;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageIterator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RowComparisonTest {
  private static final long NOW = 1_000_000;
  private static final StorageKey START = StorageKey.startOf(0);

  /** Entries in their order. */
  private static TreeMap<EntryId, Row> side() {
    return new TreeMap<>();
  }

  @Test
  void comparison_findsWhatTheNaiveWayFinds() {
    for (long seed = 1; seed <= 200; seed++) {
      for (boolean full : new boolean[] {false, true}) {
        compareRandomSides(seed, full);
      }
    }
  }

  private static void compareRandomSides(long seed, boolean full) {
    SplittableRandom random = new SplittableRandom(seed);
    OneShard shard = new OneShard(seed);
    TreeMap<EntryId, Row> ours = side();
    TreeMap<EntryId, Row> theirs = side();
    List<String> expectedRows = new ArrayList<>();
    List<String> expectedWanted = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      EntryId id = entry(i);
      Row base = random.nextInt(3) == 0 ? Row.EMPTY : changed(shard, Row.EMPTY, random);
      ours.put(id, random.nextBoolean() ? base : changed(shard, base, random));
      theirs.put(id, random.nextBoolean() ? base : changed(shard, base, random));
    }
    ours.values().removeIf(Row::isEmpty);
    theirs.values().removeIf(Row::isEmpty);
    TreeMap<EntryId, Row> all = side();
    all.putAll(ours);
    all.putAll(theirs);
    for (EntryId id : all.keySet()) {
      Row mine = ours.getOrDefault(id, Row.EMPTY);
      Row other = theirs.getOrDefault(id, Row.EMPTY);
      // What a merge would change, but for dead rows that one side has never had.
      if (!other.merge(mine).sameDots(other)
          && (full || !other.isEmpty() || mine.liveCount(NOW) > 0)) {
        expectedRows.add(id.toString());
      }
      if (!mine.merge(other).sameDots(mine) && (!mine.isEmpty() || other.liveCount(NOW) > 0)) {
        expectedWanted.add(id.toString());
      }
    }

    RowComparison found =
        RowComparison.of(iterator(ours), asked(theirs, START, full), key -> true, NOW);

    assertEquals(expectedRows, names(found.rows()), "seed " + seed);
    assertEquals(
        expectedWanted, found.wanted().stream().map(EntryId::toString).toList(), "seed " + seed);
    assertEquals(StorageKey.END, found.until());
    for (KeyedRow row : found.rows()) {
      assertEquals(ours.get(row.entry()), row.row(), "rows are sent whole");
    }
  }

  private static Row changed(OneShard shard, Row row, SplittableRandom random) {
    return switch (random.nextInt(4)) {
      case 0 -> row.merge(shard.foreign("beside"));
      case 1 -> shard.overwritten(new StoredRow(row, null), null).row();
      case 2 -> shard.overwritten(new StoredRow(row, null), "expired", NOW - 1).row();
      default -> shard.overwritten(new StoredRow(row, null), "over").row();
    };
  }

  @Test
  void muchIsToldPageByPage_andNothingTwiceOrNever() {
    OneShard shard = new OneShard(1);
    TreeMap<EntryId, Row> ours = side();
    TreeMap<EntryId, Row> theirs = side();
    for (int i = 0; i < 2_000; i++) {
      (i % 3 == 0 ? theirs : ours).put(entry(i), shard.foreign("v"));
    }
    List<String> rows = new ArrayList<>();
    List<String> wanted = new ArrayList<>();
    StorageKey from = START;
    int pages = 0;
    do {
      RowComparison page =
          RowComparison.of(
              iterator(from(ours, from)), asked(from(theirs, from), from, false), key -> true, NOW);
      assertTrue(page.rows().size() <= RowComparison.MAX_ROWS);
      rows.addAll(names(page.rows()));
      page.wanted().forEach(id -> wanted.add(id.toString()));
      from = page.until();
      pages++;
    } while (!from.equals(StorageKey.END));

    assertTrue(pages > 1);
    assertEquals(keys(ours), rows);
    assertEquals(keys(theirs), wanted);
  }

  @Test
  void keysThatAreNotToBeAtBoth_areLeftAlone() {
    OneShard shard = new OneShard(1);
    TreeMap<EntryId, Row> ours = side();
    ours.put(OneShard.key("one:a"), shard.foreign("v"));
    ours.put(OneShard.key("b"), shard.foreign("v"));

    RowComparison found =
        RowComparison.of(
            iterator(ours),
            asked(side(), START, true),
            entry -> !name(entry.key()).startsWith("one:"),
            NOW);

    assertEquals(List.of("b"), names(found.rows()));
  }

  /** Half of them keys of their own, the others elements of one. */
  private static EntryId entry(int i) {
    byte[] name = ("k" + i).getBytes(StandardCharsets.UTF_8);
    return i % 2 == 0 ? new Key(name) : TestUpdates.element(new byte[] {'h'}, name);
  }

  private static Map<EntryId, Row> from(TreeMap<EntryId, Row> rows, StorageKey from) {
    TreeMap<EntryId, Row> rest = new TreeMap<>(rows);
    rest.keySet().removeIf(from::isAfter);
    return rest;
  }

  private static CompareRows asked(Map<EntryId, Row> rows, StorageKey from, boolean full) {
    List<KeyedRow> told = new ArrayList<>();
    rows.forEach((id, row) -> told.add(new KeyedRow(id, row.versionsOnly())));
    return new CompareRows(1, 0, 1, from, StorageKey.END, told, full);
  }

  private static List<String> keys(Map<EntryId, Row> rows) {
    return rows.keySet().stream().map(EntryId::toString).toList();
  }

  private static List<String> names(List<KeyedRow> rows) {
    return rows.stream().map(row -> row.entry().toString()).toList();
  }

  private static String name(byte[] key) {
    return new String(key, StandardCharsets.UTF_8);
  }

  private static StorageIterator iterator(Map<EntryId, Row> rows) {
    Iterator<Map.Entry<EntryId, Row>> entries = rows.entrySet().iterator();
    return new StorageIterator() {
      private Map.Entry<EntryId, Row> present;

      @Override
      public boolean next() {
        present = entries.hasNext() ? entries.next() : null;
        return present != null;
      }

      @Override
      public byte[] key() {
        return StorageKey.bytesOf(present.getKey());
      }

      @Override
      public byte[] value() {
        return RowCodec.encode(new StoredRow(present.getValue(), null));
      }

      @Override
      public void close() {}
    };
  }
}
