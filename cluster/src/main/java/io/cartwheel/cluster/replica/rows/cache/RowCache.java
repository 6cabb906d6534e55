package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.collection.PackBase;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockLayout;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Committed rows: those that were used last in a {@link RecordCache} or in the node's {@link
 * LargeRowCache}, and all but the values of others in a {@link VersionTable}. For one thread,
 * except where noted.
 *
 * <p>A large row becomes an object when it is first read or edited. Values that are only ever
 * overwritten would cost the garbage collector much, and nobody would gain.
 */
public final class RowCache {
  /** One part in this many is for the versions of rows that were dropped. */
  private static final int VERSIONS_SHARE = 3;

  private final RecordCache records;

  /**
   * Gets each row that is dropped, or not kept in the first place: so it has the last state of all
   * rows that are there and not among the records.
   */
  private final VersionTable versions;

  private final LargeRowCache large;

  /** No record is of a later turn. */
  private long latestTurn;

  /**
   * @param maxBytes that it may take; 0 to keep nothing
   * @param moreVersionBytes that it may take besides, for versions alone
   * @param moreRecordBytes that it may take besides, for whole rows
   */
  public RowCache(long maxBytes, long moreVersionBytes, long moreRecordBytes, LargeRowCache large) {
    this.versions = new VersionTable(maxBytes / VERSIONS_SHARE + moreVersionBytes);
    this.records = new RecordCache(wholeRowBytes(maxBytes) + moreRecordBytes, this::keepVersions);
    this.large = large;
  }

  /** How much of a cache of this size is for whole rows. */
  public static long wholeRowBytes(long maxBytes) {
    return maxBytes - maxBytes / VERSIONS_SHARE;
  }

  /** The part for whole rows, for setting its size. */
  public RecordCache records() {
    return records;
  }

  /** Says which values are large. */
  public BlockLayout layout() {
    return large.layout();
  }

  public CacheStats versionStats() {
    return versions;
  }

  /** How many whole rows are here. */
  public int size() {
    return records.size();
  }

  /** As {@link RecordCache#takes(long)}. */
  public boolean takes(long bytes) {
    return records.takes(bytes);
  }

  /** As {@link RecordCache#expect}; from any thread. */
  public void expect(List<? extends EntryId> ids, int from, int to) {
    records.expect(ids, from, to);
  }

  public @Nullable StoredRow get(EntryId id) {
    StoredRow object = large.get(id, Long.MAX_VALUE);
    if (object != null) {
      return object;
    }
    StoredRow row = records.get(id, RowCodec::decode);
    if (row != null && isMovable(row)) {
      putObject(id, latestTurn, row);
    }
    return row;
  }

  /** Whether a record is to become an object. One with an element context may be a pack. */
  private boolean isMovable(StoredRow row) {
    return isLarge(row) && row.row().elements().isEmpty();
  }

  /** What the reader makes of the bytes of a cached record; null if there is none. */
  public <T> @Nullable T record(EntryId id, RecordCache.Reader<T> reader) {
    return records.get(id, reader);
  }

  /** The row, perhaps without its values; null if nothing is known of it. */
  public @Nullable StoredRow versions(EntryId id) {
    StoredRow object = large.peek(id);
    StoredRow row = object != null ? object : records.get(id, RowCodec::decodeVersions);
    return row != null ? row : dropped(id);
  }

  /** The same for one that is not among the records; of one that is, it may be out of date. */
  public @Nullable StoredRow dropped(EntryId id) {
    return versions.get(RecordCache.mix(id.hash()), id);
  }

  /** Like {@link #dropped}, for the fingerprint of a pack; else {@link PackRecord#UNKNOWN}. */
  public long droppedFingerprint(Key key) {
    return versions.fingerprint(RecordCache.mix(key.hash()), key);
  }

  /** As {@link RecordCache#tryLocalRead}; from any thread. */
  public @Nullable StoredRow tryLocalRead(EntryId id, long shown) {
    byte[] record = records.tryLocalRead(id, shown);
    if (record == null) {
      return large.get(id, shown);
    }
    StoredRow row = RowCodec.decode(record);
    // The shard's own loop makes an object of it, so that no further read copies it.
    return isMovable(row) ? null : row;
  }

  /** The same with the elements, if the key is packed or has never had any; else null. */
  public @Nullable PackBase tryLocalReadWhole(Key key, long shown) {
    byte[] record = records.tryLocalRead(key, shown);
    if (record != null && PackCodec.isPack(record, 0, record.length)) {
      return new PackBase(
          PackCodec.decode(record, 0, record.length),
          PackRecord.fingerprintOf(record, 0, record.length));
    }
    StoredRow head = record == null ? large.get(key, shown) : RowCodec.decode(record);
    return head != null && head.row().elements().isEmpty() ? PackBase.ofPlain(head) : null;
  }

  /** As {@link RecordCache#put}, for a row that {@link RowCodec} has encoded. */
  public void put(EntryId id, long turn, byte[] from, int at, int length) {
    latestTurn = Math.max(latestTurn, turn);
    large.remove(id);
    records.put(id, turn, from, at, length);
    if (!records.takes(id, length)) {
      versions.put(RecordCache.mix(id.hash()), id, from, at, length);
    }
  }

  /** Whether a row that has been read is for {@link #putObject}. */
  public boolean isLarge(StoredRow row) {
    return large.isLarge(row.row());
  }

  /** The same for a row that has been written. */
  public boolean keepsAsObject(EntryId id, StoredRow row) {
    return isLarge(row) && (row.row().hasBlocks() || large.contains(id));
  }

  /** As {@link #put}, for a large row, which is not copied. */
  public void putObject(EntryId id, long turn, StoredRow row) {
    records.remove(id);
    large.put(id, turn, row);
    // At once, because any shard may evict the object.
    versions.put(RecordCache.mix(id.hash()), id, row);
  }

  /** Nothing is known of it any more. */
  public void forget(ElementId id) {
    large.remove(id);
    records.remove(id);
    versions.remove(RecordCache.mix(id.hash()), id);
  }

  private void keepVersions(byte[] page, int at) {
    versions.put(
        CachedRecord.hash(page, at),
        page,
        CachedRecord.keyAt(at),
        CachedRecord.keyBytes(page, at),
        CachedRecord.elementBytes(page, at),
        CachedRecord.rowAt(page, at),
        CachedRecord.rowBytes(page, at));
  }
}
