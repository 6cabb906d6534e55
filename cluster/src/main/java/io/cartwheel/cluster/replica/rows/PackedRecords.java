package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.replica.rows.cache.RecordCache;
import io.cartwheel.cluster.replica.rows.commit.RowTable;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A shard's records and row cache as they are physically, for the one user that decides which
 * collections are packed. All others see only rows, through the {@link RowStore}. Moving rows
 * between records changes no row, so no listener is told. On the shard's loop only.
 */
public final class PackedRecords {

  private static final byte[] VACANT = RowCodec.encode(StoredRow.ABSENT);

  private final RowTable table;

  private final Predicate<EntryId> isAbsent;

  PackedRecords(RowTable table, Predicate<EntryId> isAbsent) {
    this.table = table;

    this.isAbsent = isAbsent;
  }

  /** The key's current rows, if they are packed and in memory; else null. */
  public @Nullable Pack findCached(Key key) {
    PackRecord staged = findStaged(key);
    return staged != null
        ? staged.pack()
        : table.committed().record(key, PackedRecords::decodeIfPack);
  }

  /** As {@link RowTable#findPack}. */
  public @Nullable PackRecord findStaged(Key key) {
    return table.findPack(key);
  }

  /** Whether the key's head has been staged in this turn, other than in a pack. */
  public boolean isStagedAsRow(Key key) {
    return table.findStaged(key) != null && findStaged(key) == null;
  }

  /** Reads the key's staged pack, or else its committed record; null if it is not in memory. */
  public <T> @Nullable T read(Key key, RecordCache.Reader<T> reader) {
    PackRecord staged = findStaged(key);
    if (staged != null) {
      return reader.read(staged.bytes(), 0, staged.bytes().length);
    }
    T cached = table.committed().record(key, reader);
    return cached == null && isAbsent.test(key) ? reader.read(VACANT, 0, VACANT.length) : cached;
  }

  /** The fingerprint of that record, also if it has been evicted; or {@link PackRecord#UNKNOWN}. */
  public long fingerprint(Key key) {
    Long resident = read(key, PackRecord::fingerprintOf);
    return resident != null ? resident : evictedFingerprint(key);
  }

  /** The same for a record that {@link #read} has not found. */
  public long evictedFingerprint(Key key) {
    return table.committed().droppedFingerprint(key);
  }

  private static @Nullable Pack decodeIfPack(byte[] bytes, int from, int length) {
    return PackCodec.isPack(bytes, from, length) ? PackCodec.decode(bytes, from, length) : null;
  }

  /** False if the key's committed record is known to be missing, or a plain string. */
  public boolean mayBePacked(Key key) {
    if (isAbsent.test(key)) {
      return false;
    }
    StoredRow versions = table.committed().versions(key);
    return versions == null || !versions.row().elements().isEmpty();
  }

  /** Caches a pack that was read. No commit may have changed the key meanwhile. */
  public void cache(Key key, byte[] pack) {
    table.keep(key, pack);
  }

  /**
   * The engine has just said that the key has no record, which a read of its head would ask again.
   */
  public void cacheAbsent(Key key) {
    if (table.findStaged(key) == null) {
      table.keep(key, StoredRow.ABSENT);
    }
  }

  /** Replaces the records of a key's rows with one pack of the same rows. */
  public void pack(Key key, PackRecord all) {
    for (Pack.Entry entry : all.pack().entries()) {
      ElementId id = ElementId.of(key, entry.name());
      table.stage(id, StoredRow.ABSENT);
      table.onPacked(id);
    }
    table.stage(key, all);
  }

  /** As {@link RowTable#onPacked}, for an element that was deferred. */
  public void onPacked(EntryId element) {
    table.onPacked(element);
  }

  /** Gives a row that was packed or deferred a record of its own. */
  public void unpack(EntryId id, StoredRow row) {
    table.stage(id, row);
  }
}
