package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.DiskUsage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Estimates how much of a column family's files is still live, by sampling.
 *
 * <p>RocksDB's own estimates count entries and delete markers, so they miss a large value that was
 * replaced by a small tombstone. This one bisects the key space to find narrow ranges at evenly
 * spaced byte offsets of the files, and reads what is visible in each. Because samples are drawn by
 * stored bytes, a few large values weigh as much as they take on the disk.
 */
final class LiveDataEstimate {
  /** Beyond any key in practice; the end of an open range, where RocksDB wants a key. */
  static final byte[] FAR = new byte[64];

  static {
    Arrays.fill(FAR, (byte) 0xff);
  }

  private static final int SAMPLES = 32;

  /** A range that stores no more than this is read; many blocks, so rounding matters little. */
  private static final long SAMPLE_BYTES = 1 << 20;

  /** Bisection ends at this key length: at one large value, or keys with a long common prefix. */
  private static final int MAX_KEY_BYTES = 96;

  /** Limits the entries that one sample reads, and the dead ones that it skips in a row. */
  private static final int MAX_ENTRIES = 4_000;

  /** RocksDB counts a sequence number and a type with each key. */
  private static final int KEY_TRAILER_BYTES = 8;

  private final RocksDB db;
  private final ColumnFamilyHandle family;
  private final RocksIterator visible;
  private final double strideBytes;

  /** Reading into this yields a value's length without copying it to the heap. */
  private final ByteBuffer discarded = ByteBuffer.allocate(1);

  private LiveDataEstimate(
      RocksDB db, ColumnFamilyHandle family, RocksIterator visible, long storedBytes) {
    this.db = db;
    this.family = family;
    this.visible = visible;
    this.strideBytes = (double) storedBytes / SAMPLES;
  }

  /**
   * What the oldest pin still sees is not reclaimable, as after a mass delete. The versions that
   * only later pins keep do count as reclaimable: finding them would take a walk for each pin.
   */
  static DiskUsage of(RocksDB db, ColumnFamilyHandle family, RocksDbPins pins)
      throws RocksDBException {
    byte[] first = new byte[0];
    long storedBytes = storedBytes(db, family, first, FAR);
    if (storedBytes <= SAMPLE_BYTES) {
      return new DiskUsage(storedBytes, 0);
    }
    Map<String, String> totals = db.getMapProperty(family, "rocksdb.aggregated-table-properties");
    long uncompressedBytes =
        Long.parseLong(totals.getOrDefault("raw_key_size", "0"))
            + Long.parseLong(totals.getOrDefault("raw_value_size", "0"));
    try (ReadOptions options =
            new ReadOptions().setFillCache(false).setMaxSkippableInternalKeys(MAX_ENTRIES);
        RocksIterator visible = db.newIterator(family, options);
        RocksIterator pinned = pins.iterateOldest(family, options)) {
      double liveBytes =
          new LiveDataEstimate(db, family, visible, storedBytes)
              .liveBytes(first, FAR, 0, 0, storedBytes);
      if (pinned != null) {
        LiveDataEstimate atPin = new LiveDataEstimate(db, family, pinned, storedBytes);
        liveBytes = Math.max(liveBytes, atPin.liveBytes(first, FAR, 0, 0, storedBytes));
      }
      return DiskUsage.ofLive(
          storedBytes, (long) (storedBytes * liveBytes / Math.max(1, uncompressedBytes)));
    }
  }

  /**
   * The uncompressed live bytes that the samples in a range stand for.
   *
   * @param bits how many leading bits all keys of the range have in common with {@code from}
   * @param offset the stored bytes before the range
   * @param size the stored bytes in the range
   */
  private double liveBytes(byte[] from, byte[] to, int bits, long offset, long size) {
    long samples = Math.round((offset + size) / strideBytes) - Math.round(offset / strideBytes);
    if (samples == 0) {
      return 0;
    }
    if (size <= SAMPLE_BYTES || bits == MAX_KEY_BYTES * Byte.SIZE) {
      return samples * strideBytes * liveBytesPerStoredByte(from, to);
    }
    byte[] middle = Arrays.copyOf(from, bits / Byte.SIZE + 1);
    middle[bits / Byte.SIZE] |= (byte) (0x80 >> (bits % Byte.SIZE));
    long lower = Math.min(size, storedBytes(db, family, from, middle));
    return liveBytes(from, middle, bits + 1, offset, lower)
        + liveBytes(middle, to, bits + 1, offset + lower, size - lower);
  }

  /**
   * Reads one sample. The range is widened to live keys at both ends, because an index attributes a
   * block to some key between its last one and the next block's first.
   */
  private double liveBytesPerStoredByte(byte[] from, byte[] to) {
    visible.seekForPrev(from);
    byte[] start = visible.isValid() ? visible.key() : from;
    byte[] end = to;
    long liveBytes = 0;
    visible.seek(start);
    for (int entries = 0; visible.isValid(); entries++, visible.next()) {
      byte[] key = visible.key();
      if (entries == MAX_ENTRIES || Arrays.compareUnsigned(key, to) >= 0) {
        end = key;
        break;
      }
      liveBytes += key.length + KEY_TRAILER_BYTES + visible.value(discarded.clear());
    }
    long storedBytes = storedBytes(db, family, start, end);
    return storedBytes == 0 ? 1 : (double) liveBytes / storedBytes;
  }

  private static long storedBytes(RocksDB db, ColumnFamilyHandle family, byte[] from, byte[] to) {
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return 0;
    }
    try (Slice start = new Slice(from);
        Slice limit = new Slice(to)) {
      return db.getApproximateSizes(
              family, List.of(new Range(start, limit)), SizeApproximationFlag.INCLUDE_FILES)[0];
    }
  }
}
