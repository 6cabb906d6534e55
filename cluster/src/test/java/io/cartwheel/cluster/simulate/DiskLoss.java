package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.Table;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one disk has lost at one moment.
 *
 * @param keys whose rows or hints have gone, or have gone back to an earlier state
 * @param hasRecords whether commit records have gone, which can hold rows of any key
 */
record DiskLoss(Excuse how, long atNanos, Set<String> keys, boolean hasRecords) {
  /** Compares a disk's tables before and after. */
  static DiskLoss between(
      Excuse how,
      long atNanos,
      Map<String, TreeMap<byte[], byte[]>> before,
      Map<String, TreeMap<byte[], byte[]>> after) {
    Function<Table, Stream<byte[]>> changed =
        table -> differences(in(before, table), in(after, table));
    Set<String> keys =
        Stream.concat(
                changed.apply(NodeStore.ROWS).map(RowProbe::key),
                changed.apply(NodeStore.HINTS).map(RowProbe::hintKey))
            .map(History::text)
            .collect(Collectors.toSet());
    return new DiskLoss(how, atNanos, keys, changed.apply(NodeStore.RECORDS).findAny().isPresent());
  }

  private static Map<byte[], byte[]> in(Map<String, TreeMap<byte[], byte[]>> disk, Table table) {
    return disk.getOrDefault(table.name(), new TreeMap<>(Arrays::compareUnsigned));
  }

  private static Stream<byte[]> differences(Map<byte[], byte[]> one, Map<byte[], byte[]> other) {
    return Stream.concat(one.keySet().stream(), other.keySet().stream())
        .filter(place -> !Arrays.equals(one.get(place), other.get(place)));
  }

  boolean touches(Collection<String> some, long sinceNanos) {
    return atNanos >= sinceNanos && (hasRecords || !Collections.disjoint(keys, some));
  }
}
