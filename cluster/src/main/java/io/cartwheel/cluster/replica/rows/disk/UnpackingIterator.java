package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows of a range as if each had a record of its own, so that no scan has to know
 * which collections are packed. For one thread at a time.
 */
final class UnpackingIterator implements StorageIterator {

  private static final byte[] NONE = {};

  private final StorageIterator records;
  private final byte[] from;
  private final byte[] to;
  private final Function<byte[], Pack> decoder;

  /** The record of the key within which the range begins, until it has been read. */
  private @Nullable StorageIterator firstKey;

  /** The keys and rows of the current pack's elements that are still to come. */
  private final ArrayDeque<Map.Entry<byte[], Pack.Entry>> elements = new ArrayDeque<>();

  private byte[] key = NONE;
  private byte[] value = NONE;

  /**
   * @param records of the range
   * @param firstKey if the range begins after a key's head and before the next key: that key's
   *     record, from the same moment as the others
   */
  UnpackingIterator(
      StorageIterator records,
      @Nullable StorageIterator firstKey,
      StorageKey from,
      StorageKey to,
      Function<byte[], Pack> decoder) {
    this.decoder = decoder;
    this.records = records;
    this.firstKey = firstKey;
    this.from = from.bytes();
    this.to = to.bytes();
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
    Map.Entry<byte[], Pack.Entry> element = elements.poll();
    if (element != null) {
      key = element.getKey();
      value = RowCodec.encode(element.getValue().row());
      return true;
    }
    if (!records.next()) {
      return false;
    }
    key = records.key();
    value = NONE; // A large record must not stay while the next one is read.
    value = records.value();
    Pack pack = unpack(key, value);
    if (pack != null) {
      value = RowCodec.encode(pack.head());
    }
    return true;
  }

  /** Queues the elements that lie in the range; returns null if the record is no pack. */
  private @Nullable Pack unpack(byte[] headKey, byte[] record) {
    if (!PackCodec.isPack(record, 0, record.length)) {
      return null;
    }
    Pack pack = decoder.apply(record);
    for (Pack.Entry entry : pack.entries()) {
      byte[] place = Arrays.copyOf(headKey, headKey.length + entry.name().length);
      System.arraycopy(entry.name(), 0, place, headKey.length, entry.name().length);
      if (Arrays.compareUnsigned(place, from) >= 0 && Arrays.compareUnsigned(place, to) < 0) {
        elements.add(Map.entry(place, entry));
      }
    }
    return pack;
  }

  @Override
  public byte[] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return value;
  }

  @Override
  public void close() {
    if (firstKey != null) {
      firstKey.close();
    }
    records.close();
  }
}
