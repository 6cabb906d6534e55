package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.environment.ReadLimiter;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of a range as if each had one record of its own, so that no scan has to
 * know which collections are packed, and which strings are split. For one thread at a time.
 */
public final class UnpackingIterator implements StorageIterator {
  private static final byte[] NONE = {};

  private final StorageIterator records;
  private final byte[] from;
  private final byte[] to;
  private final ReadLimiter limiter;

  /** The record of the key within which the range begins, until it has been read. */
  private @Nullable StorageIterator firstKey;

  /** The keys and rows of the current key's elements that have been read, and are still to come. */
  private final ArrayDeque<Map.Entry<byte[], StoredRow>> elements = new ArrayDeque<>();

  private byte[] key = NONE;

  /** The current row is here as its record, or decoded, or both. */
  private byte[] value = NONE;

  private @Nullable StoredRow row;

  private boolean keepsPacks;

  /**
   * @param records of the range, and on to the last block of a key that begins in it
   * @param firstKey if the range begins after a key's head and before the next key: that key's
   *     record, from the same moment as the others
   */
  UnpackingIterator(
      StorageIterator records,
      @Nullable StorageIterator firstKey,
      StorageKey from,
      StorageKey to,
      ReadLimiter limiter) {
    this.limiter = limiter;
    this.records = records;
    this.firstKey = firstKey;
    this.from = from.bytes();
    this.to = to.bytes();
  }

  /** From now on, a pack that lies wholly within the range is one entry, whose row is the head. */
  public void keepPacks() {
    keepsPacks = true;
  }

  @Override
  public boolean next() {
    if (firstKey != null) {
      if (firstKey.next()) {
        unpack(firstKey.key(), firstKey.value());
      }
      firstKey.close();
      firstKey = null;
    }
    // A large record must not stay while the next one is read.
    value = NONE;
    row = null;
    Map.Entry<byte[], StoredRow> element = elements.poll();
    if (element != null) {
      key = element.getKey();
      row = element.getValue();
      return true;
    }
    if (!nextRecord()) {
      return false;
    }
    byte[] record = Objects.requireNonNull(limiter.read(records::value));
    if (SplitRecords.isHeader(record)) {
      row = join(record);
    } else if (!keepsPacks || endsWithinKey()) {
      row = unpack(key, record);
    }
    value = row == null ? record : NONE;
    return true;
  }

  /** The places of a key's elements begin with that of its head. */
  private boolean endsWithinKey() {
    return Arrays.mismatch(key, to) == key.length;
  }

  /** Skips the blocks of a string whose header lies before the range. */
  private boolean nextRecord() {
    while (records.next()) {
      key = records.key();
      if (Arrays.compareUnsigned(key, to) >= 0) {
        return false;
      }
      if (!SplitRecords.isBlock(key)) {
        return true;
      }
    }
    return false;
  }

  private StoredRow join(byte[] record) {
    try {
      SplitRecords.Header header = SplitRecords.Header.decode(record);
      limiter.admit(header.length());
      return header.join(records, (place, element) -> queue(place, RecordDecoder.decode(element)));
    } catch (MalformedException damaged) {
      throw RecordDecoder.failure(damaged);
    }
  }

  /** Queues the elements of a pack, and returns its head; null if the record is no pack. */
  private @Nullable StoredRow unpack(byte[] headKey, byte[] record) {
    if (!PackCodec.isPack(record, 0, record.length)) {
      return null;
    }
    Pack pack = RecordDecoder.decodePack(record);
    for (Pack.Entry entry : pack.entries()) {
      byte[] place = Arrays.copyOf(headKey, headKey.length + entry.name().length);
      System.arraycopy(entry.name(), 0, place, headKey.length, entry.name().length);
      queue(place, entry.row());
    }
    return pack.head();
  }

  private void queue(byte[] place, StoredRow element) {
    if (Arrays.compareUnsigned(place, from) >= 0 && Arrays.compareUnsigned(place, to) < 0) {
      elements.add(Map.entry(place, element));
    }
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    if (value.length == 0 && row != null) {
      value = RowCodec.encode(row);
    }
    return value;
  }

  /** The current row. Unlike its {@link #value}, this tells whether it is split. */
  public StoredRow row() {
    return row != null ? row : RecordDecoder.decode(value);
  }

  /** Whether the current entry is a whole pack; see {@link #keepPacks}. */
  public boolean isAtPack() {
    return PackCodec.isPack(value, 0, value.length);
  }

  /** The current pack, without this node's own fields. */
  public PackRecord pack() {
    try {
      return PackRecord.adopt(value);
    } catch (MalformedException damaged) {
      throw RecordDecoder.failure(damaged);
    }
  }

  /** As {@link PackRecord#fingerprint}, without decoding the current pack. */
  public long packFingerprint() {
    try {
      return PackRecord.fingerprintOf(value, 0, value.length);
    } catch (MalformedException damaged) {
      throw RecordDecoder.failure(damaged);
    }
  }

  @Override
  public void close() {
    if (firstKey != null) {
      firstKey.close();
    }
    records.close();
  }
}
