package io.cartwheel.cluster.replica.salvage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.replica.elements.IndexBuilder;
import io.cartwheel.cluster.replica.rows.disk.BulkWriter;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.Orphans;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.replica.rows.disk.SummaryStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.RowRange;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the tables consistent again after a salvage has removed ranges from them. The {@link
 * SalvageNote} is deleted last, so a crash only repeats the work.
 *
 * <p>Lost hints and expiry records need nothing: anti-entropy delivers a hint's row, and the scan
 * after the start finds the rest.
 */
public final class SalvageRecovery {
  private final StorageEngine engine;
  private final NodeStore store;
  private final BulkWriter writer;
  private final SalvageNote note;
  private final Damage damage;
  private final List<RowRange> lostRanges;
  private final int partitions;
  private LostRows lost;

  private SalvageRecovery(StorageEngine engine, SalvageNote note) {
    this.engine = engine;
    this.store = NodeStore.peek(engine);
    this.writer = new BulkWriter(engine);
    this.note = note;
    this.damage = note.damage();
    this.lostRanges = rowRanges(damage.lostIn(NodeStore.ROWS));
    // Without its identity, the directory is new, and all its partitions are refilled anyway.
    this.partitions = losesIdentity(damage) ? 0 : store.storedPartitions();
    this.lost = partitions == 0 ? LostRows.NONE : outstanding();
  }

  /** Does nothing unless the engine has been salvaged since the last call. Waits for the disk. */
  public static void run(StorageEngine engine) {
    List<SalvageNote> notes = new ArrayList<>();
    try (StorageIterator stored =
        engine.iterate(NodeStore.META, SalvageNote.KEYS.from(), SalvageNote.KEYS.to())) {
      while (stored.next()) {
        notes.add(SalvageNote.decode(stored.value()));
      }
    }
    notes.forEach(note -> new SalvageRecovery(engine, note).run());
  }

  /** Whether nothing in {@code meta} can be relied on, so that the node starts as a new one. */
  public static boolean losesIdentity(Damage damage) {
    return damage.touches(NodeStore.META);
  }

  /** The entries that lie in these ranges of {@code rows} or {@code pages}. */
  public static List<RowRange> rowRanges(List<KeyRange> ranges) {
    return ranges.stream()
        .map(range -> RowRange.of(range.from(), range.to()))
        .filter(range -> !range.isEmpty())
        .toList();
  }

  private LostRows outstanding() {
    LostRows before = LostRows.read(store);
    if (store.isFilled()) {
      return before == null ? LostRows.NONE : before.withPartitions(List.of());
    }
    return before != null
        ? before
        : LostRows.NONE.withPartitions(IntStream.range(0, partitions).boxed().toList());
  }

  private void run() {
    SummaryStore.discard(engine);
    if (losesIdentity(damage)) {
      writer.deleteRange(NodeStore.META, KeyRange.ALL.from(), SalvageNote.KEYS.from());
      writer.deleteRange(NodeStore.META, SalvageNote.KEYS.to(), KeyRange.ALL.to());
    }
    recordLoss(lostRanges, damage.mayLackMore() ? List.of(RowRange.ALL) : lostRanges);
    if (damage.touches(NodeStore.SYSTEM) && !note.isOnlyMember()) {
      // Its version vector would tell the peers that the missing values have been deleted.
      writer.deleteRange(NodeStore.SYSTEM, KeyRange.ALL.from(), KeyRange.ALL.to());
    }
    rangesToIndex().forEach(this::rebuildIndexes);
    WriteBatch last = writer.batch();
    if (damage.touches(NodeStore.RECORDS) || damage.mayLackMore()) {
      // Locks and fences may be missing, so none of the directory's promises can be relied on.
      store.renewId(last, note.id());
    }
    // A note without files only completes an earlier salvage.
    if (!damage.files().isEmpty()) {
      store.countSalvage(last);
    }
    last.delete(NodeStore.META, note.key());
    writer.sync();
  }

  /**
   * In one batch, so that no start finds a vote beside missing rows.
   *
   * @param refilled the partitions of these ranges are refilled
   */
  private void recordLoss(List<RowRange> ranges, List<RowRange> refilled) {
    if (partitions == 0) {
      return;
    }
    List<Integer> touched =
        refilled.stream().flatMap(range -> range.partitions(partitions).boxed()).toList();
    lost = lost.plus(damage.files(), ranges, touched);
    WriteBatch batch = writer.batch();
    batch.put(NodeStore.META, LostRows.NAME.getBytes(UTF_8), lost.encode());
    store.markUnfilled(batch);
    touched.stream()
        .distinct()
        .flatMap(Promise::namesOfVotes)
        .forEach(name -> batch.delete(NodeStore.RECORDS, name));
  }

  private List<RowRange> rangesToIndex() {
    List<KeyRange> ofPages = damage.lostIn(NodeStore.PAGES);
    Stream<RowRange> all =
        Stream.of(
                lostRanges.stream(),
                rowRanges(ofPages).stream(),
                ofPages.stream().map(Orphans::keysMarkedIn).filter(range -> !range.isEmpty()),
                damage.mayLackMore() ? Stream.of(RowRange.ALL) : Stream.<RowRange>empty())
            .flatMap(ranges -> ranges);
    return rowRanges(wholeKeys(all));
  }

  /** The ranges with all rows of the keys that they touch, disjoint and in order. */
  static List<KeyRange> wholeKeys(Stream<RowRange> ranges) {
    return KeyRange.union(
        ranges
            .map(RowRange::ofWholeKeys)
            .map(range -> new KeyRange(range.from().bytes(), range.to().bytes()))
            .toList());
  }

  private void rebuildIndexes(RowRange range) {
    writer.deleteRange(NodeStore.PAGES, range.from().bytes(), range.to().bytes());
    Orphans.unmarkAll(writer, range);
    Key key = null;
    IndexBuilder index = null;
    int blocksLeft = 0;
    try (StorageIterator rows =
        engine.iterate(NodeStore.ROWS, range.from().bytes(), range.to().bytes())) {
      while (rows.next()) {
        EntryId entry = RecordDecoder.entryAt(rows.key());
        if (key == null || !Key.of(entry).equals(key)) {
          finish(index);
          key = Key.of(entry);
          byte[] record = entry instanceof Key ? unlessBroken(key, rows.value()) : null;
          index = record != null ? onHead(key, record) : onMissingHead(key);
          blocksLeft =
              SplitRecords.isHeader(record) ? RecordDecoder.decodeVersions(record).blockCount() : 0;
        }
        if (SplitRecords.isBlock(rows.key())) {
          if (blocksLeft-- <= 0) {
            writer.batch().delete(NodeStore.ROWS, rows.key());
          }
        } else if (!(entry instanceof Key) && index != null) {
          index.add(entry, RecordDecoder.decode(rows.value()).row());
        } else if (!(entry instanceof Key)) {
          writer.batch().delete(NodeStore.ROWS, rows.key());
        }
      }
    }
    finish(index);
  }

  /**
   * Deletes the header of a split string that has lost a block, and then returns null. Its dot
   * would look healthy to repair.
   */
  private byte @Nullable [] unlessBroken(Key key, byte[] record) {
    if (!SplitRecords.isHeader(record) || SplitRecords.readIfIntact(engine, key) != null) {
      return record;
    }
    recordLoss(wholeKey(key), wholeKey(key));
    writer.batch().delete(NodeStore.ROWS, StorageKey.bytesOf(key));
    return null;
  }

  private static List<RowRange> wholeKey(Key key) {
    return List.of(new RowRange(StorageKey.of(key), StorageKey.afterKeyOf(key)));
  }

  private static void finish(@Nullable IndexBuilder index) {
    if (index != null) {
      index.finish();
    }
  }

  /** Null if the key is packed, and so has neither an index nor further records. */
  private @Nullable IndexBuilder onHead(Key key, byte[] record) {
    return PackCodec.isPack(record, 0, record.length)
        ? null
        : new IndexBuilder(engine, writer, key, RecordDecoder.decodeVersions(record));
  }

  /** Only the head's floor tells which elements have been deleted, so they go with it. */
  private @Nullable IndexBuilder onMissingHead(Key key) {
    if (note.keepsOlder()) {
      return new IndexBuilder(engine, writer, key, StoredRow.ABSENT);
    }
    List<RowRange> whole = wholeKey(key);
    boolean hasLostHead = lostRanges.stream().anyMatch(range -> range.contains(key));
    recordLoss(hasLostHead ? whole : List.of(), whole);
    return null;
  }
}
