package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one batch does to the keys that are packed before or after it. The oracles are told the
 * changes of their rows, so that a conversion between forms looks like no change at all.
 */
final class PackedChanges {

  private static final int[] TINY_ELEMENTS = {0, 1, 2, 2, 3, 4, 6, 8};
  private static final int TINY_BYTES = 80;

  private record Before(boolean isPacked, int records, SortedMap<byte[], byte[]> rows) {}

  private final LoggedDisk disk;
  private final SortedMap<Key, Before> keys = new TreeMap<>();

  /** To be made before the batch is applied. */
  PackedChanges(LoggedDisk disk, List<WriteBatch.Operation> batch) {
    this.disk = disk;
    for (WriteBatch.Operation operation : batch) {
      if (operation.table().equals(RowProbe.ROWS)) {
        Key key = Key.of(RecordDecoder.entryAt(operation.key()));
        if (isPacked(key) || RowProbe.isPack(operation.value())) {
          keys.computeIfAbsent(
              key, any -> new Before(isPacked(key), range(RowProbe.ROWS, key).size(), rows(key)));
        }
      }
    }
  }

  /**
   * The limits of one process. Three seeds of eight have the defaults, and an eighth packs nothing.
   * In the others each process draws tiny limits of its own, so that collections change their form
   * all the time, and replicas differ in it.
   */
  static Pack.Limits limits(long seed, int node, int start) {
    int mode = new SplittableRandom(~seed).nextInt(8);
    if (mode < (SwapOracle.cachesPacks(seed) ? 5 : 3)) {
      return mode == 0 ? Pack.Limits.NONE : Pack.Limits.DEFAULTS;
    }
    SplittableRandom own = new SplittableRandom(~seed * 31 + 1_000L * node + start);
    return new Pack.Limits(
        TINY_ELEMENTS[own.nextInt(TINY_ELEMENTS.length)],
        own.nextInt(4) == 0 ? TINY_BYTES : Pack.Limits.DEFAULTS.bytes());
  }

  /** Whether {@link #report} tells of this operation. */
  boolean hides(WriteBatch.Operation operation) {
    return !keys.isEmpty()
        && operation.table().equals(RowProbe.ROWS)
        && keys.containsKey(Key.of(RecordDecoder.entryAt(operation.key())));
  }

  /** After the batch has been applied. */
  void report(LoggedDisk.Observer observer, Fault.Counts counts) {
    keys.forEach((key, before) -> {
      int records = range(RowProbe.ROWS, key).size();
      if (isPacked(key) && (records > 1 || !range(NodeStore.PAGES, key).isEmpty())) {
        throw new Violation(key + " is packed, and has other records or pages");
      }
      if (isPacked(key) ? before.records > 1 : before.isPacked && records > 1) {
        counts.add(isPacked(key) ? Fault.REPACKED : Fault.UNPACKED);
      }
      report(observer, before.rows, rows(key));
    });
  }

  private static void report(
      LoggedDisk.Observer observer,
      SortedMap<byte[], byte[]> before,
      SortedMap<byte[], byte[]> after) {
    SortedSet<byte[]> places = new TreeSet<>(Arrays::compareUnsigned);
    places.addAll(before.keySet());
    places.addAll(after.keySet());
    for (byte[] place : places) {
      if (!Arrays.equals(before.get(place), after.get(place))) {
        observer.onWrite(RowProbe.ROWS, place, before.get(place), after.get(place));
      }
    }
  }

  private boolean isPacked(Key key) {
    return RowProbe.isPack(disk.row(RowProbe.ROWS, RowProbe.rowKey(key)));
  }

  private SortedMap<byte[], byte[]> rows(Key key) {
    SortedMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    range(RowProbe.ROWS, key).forEach((at, record) -> rows.putAll(RowProbe.unpack(at, record)));
    return rows;
  }

  private SortedMap<byte[], byte[]> range(Table table, Key key) {
    return disk.rows(table, RowProbe.rowKey(key), StorageKey.afterKeyOf(key).bytes());
  }
}
