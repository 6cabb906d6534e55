package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageException;
import org.jspecify.annotations.Nullable;

/** Decodes the keys and records of the table of rows. A malformed one is a failure of the disk. */
public final class RecordDecoder {
  private RecordDecoder() {}

  /**
   * @param stored null if there is no row
   * @throws StorageException if the row is damaged
   */
  public static StoredRow decode(byte @Nullable [] stored) {
    try {
      return stored == null ? StoredRow.ABSENT : RowCodec.decode(stored);
    } catch (MalformedException damaged) {
      throw failure(damaged);
    }
  }

  /** As {@link #decode}, but without the values; also for the header of a split string. */
  public static StoredRow decodeVersions(byte @Nullable [] record) {
    try {
      return record != null && SplitRecords.isHeader(record)
          ? SplitRecords.Header.decode(record).versions()
          : decode(record).versionsOnly();
    } catch (MalformedException damaged) {
      throw failure(damaged);
    }
  }

  /** As {@link #decode}, for all rows of a packed collection. */
  public static Pack decodePack(byte[] record) {
    try {
      return PackCodec.decode(record, 0, record.length);
    } catch (MalformedException damaged) {
      throw failure(damaged);
    }
  }

  static StorageException failure(MalformedException damaged) {
    return new StorageException(
        "the data directory is damaged, or of a later format: " + damaged.getMessage(), damaged);
  }

  /**
   * The entry that is stored under a key.
   *
   * @throws StorageException if no entry can have this key
   */
  public static EntryId entryAt(byte[] place) {
    EntryId entry = StorageKey.entryAt(place);
    if (entry == null) {
      throw new StorageException(
          "the data directory is damaged, or of a later format: a row's key of "
              + place.length
              + " bytes");
    }
    return entry;
  }
}
