package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Committed rows: those that were used last in a {@link RecordCache}, and all but the values of
 * others in a {@link VersionTable}. For one thread, except where noted.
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

  /**
   * @param maxBytes that it may take; 0 to keep nothing
   * @param moreVersionBytes that it may take besides, for versions alone
   */
  public RowCache(long maxBytes, long moreVersionBytes) {
    this(maxBytes, moreVersionBytes, 0);
  }

  /** The same with so many bytes more for whole rows. */
  public RowCache(long maxBytes, long moreVersionBytes, long moreRecordBytes) {
    this.versions = new VersionTable(maxBytes / VERSIONS_SHARE + moreVersionBytes);
    this.records =
        new RecordCache(maxBytes - maxBytes / VERSIONS_SHARE + moreRecordBytes, this::keepVersions);
  }

  /** The part for whole rows, for setting its size. */
  public RecordCache records() {
    return records;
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
    return records.get(id, RowCodec::decode);
  }

  /** What the reader makes of the bytes of a cached record; null if there is none. */
  public <T> @Nullable T record(EntryId id, RecordCache.Reader<T> reader) {
    return records.get(id, reader);
  }

  /** The row without its values; null if nothing is known of it. */
  public @Nullable StoredRow versions(EntryId id) {
    StoredRow row = records.get(id, RowCodec::decodeVersions);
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
    byte[] row = records.tryLocalRead(id, shown);
    return row == null ? null : RowCodec.decode(row);
  }

  /** The same with the elements, if the key is packed or has never had any; else null. */
  public @Nullable Pack tryLocalReadWhole(Key key, long shown) {
    byte[] record = records.tryLocalRead(key, shown);
    if (record == null) {
      return null;
    }
    if (PackCodec.isPack(record, 0, record.length)) {
      return PackCodec.decode(record, 0, record.length);
    }
    StoredRow head = RowCodec.decode(record);
    return head.row().elements().isEmpty() ? new Pack(head, List.of()) : null;
  }

  /** As {@link RecordCache#put}, for a row that {@link RowCodec} has encoded. */
  public void put(EntryId id, long turn, byte[] from, int at, int length) {
    records.put(id, turn, from, at, length);
    if (!records.takes(id, length)) {
      versions.put(RecordCache.mix(id.hash()), id, from, at, length);
    }
  }

  /** Nothing is known of it any more. */
  public void forget(ElementId id) {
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
