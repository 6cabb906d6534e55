package io.cartwheel.cluster.ring;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The entries from one place up to, but without, another. */
public record RowRange(StorageKey from, StorageKey to) {
  public static final RowRange ALL = new RowRange(StorageKey.startOf(0), StorageKey.END);

  /** The entries between any two keys of the engine. */
  public static RowRange of(byte[] from, byte[] to) {
    return new RowRange(placeAt(from), placeAt(to));
  }

  /** No entry lies between a key that is too short for a place, and that key padded with zeros. */
  private static StorageKey placeAt(byte[] key) {
    StorageKey place = new StorageKey(Arrays.copyOf(key, Math.max(key.length, Long.BYTES)));
    return StorageKey.earlier(place, StorageKey.END);
  }

  public static RowRange ofPartition(int partition, int partitions) {
    return new RowRange(
        StorageKey.startOf(partition, partitions), StorageKey.endOf(partition, partitions));
  }

  public boolean isEmpty() {
    return from.compareTo(to) >= 0;
  }

  public boolean contains(EntryId entry) {
    return !from.isAfter(entry) && to.isAfter(entry);
  }

  /** The partitions that it touches. */
  public IntStream partitions(int partitions) {
    return IntStream.rangeClosed(
            Position.partition(from.position(), partitions),
            Position.partition(to.position(), partitions))
        .filter(partition -> !intersect(ofPartition(partition, partitions)).isEmpty());
  }

  /** Widened so that it splits no key from its elements. */
  public RowRange ofWholeKeys() {
    return new RowRange(StorageKey.startOf(from.position()), StorageKey.endOf(to.position() + 1));
  }

  public RowRange intersect(RowRange other) {
    return new RowRange(
        from.compareTo(other.from) >= 0 ? from : other.from, StorageKey.earlier(to, other.to));
  }

  /** What lies in both lists. */
  public static List<RowRange> intersect(List<RowRange> some, List<RowRange> others) {
    return some.stream()
        .flatMap(range -> others.stream().map(range::intersect))
        .filter(range -> !range.isEmpty())
        .toList();
  }
}
