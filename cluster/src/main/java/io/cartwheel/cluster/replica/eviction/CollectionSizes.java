package io.cartwheel.cluster.replica.eviction;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;

/**
 * Measures collections by reading their elements on an I/O thread. That costs about as much as the
 * sweep after their eviction, and nothing for a write. On the shard's loop only.
 */
public final class CollectionSizes {
  /** Of a larger collection only so much is read. */
  private static final int SAMPLE_BYTES = 4 << 20;

  /**
   * The elements that have been read, and that count anything.
   *
   * @param isWhole false if the collection has more
   */
  public record Sample(long elements, long bytes, boolean isWhole) {}

  private final RowStore rows;
  private final Disk disk;
  private final EventLoop loop;

  public CollectionSizes(RowStore rows, Disk disk, EventLoop loop) {
    this.rows = rows;
    this.disk = disk;
    this.loop = loop;
  }

  /**
   * Measures the first keys, at least one, until they have {@code enoughBytes} together.
   *
   * @param bytesOf what an element's row counts; called on an I/O thread
   */
  public void measure(
      List<Key> keys,
      long enoughBytes,
      ToLongBiFunction<EntryId, Row> bytesOf,
      Consumer<List<Sample>> then) {
    Disk.DiskWork<List<Sample>> work =
        () -> {
          List<Sample> samples = new ArrayList<>();
          long bytes = 0;
          do {
            Sample sample = measure(keys.get(samples.size()), bytesOf);
            samples.add(sample);
            bytes += sample.bytes;
          } while (samples.size() < keys.size() && bytes < enoughBytes);
          return samples;
        };
    rows.atBoundary(() -> disk.onIo(work, loop, then));
  }

  private Sample measure(Key key, ToLongBiFunction<EntryId, Row> bytesOf) {
    long elements = 0;
    long bytes = 0;
    // This range begins at no element, so it is one iterator, which any thread may create.
    try (StorageIterator range = disk.snapshot(StorageKey.of(key), StorageKey.afterKeyOf(key))) {
      while (bytes < SAMPLE_BYTES && range.next()) {
        EntryId id = RecordDecoder.entryAt(range.key());
        long rowBytes =
            id instanceof Key
                ? 0
                : bytesOf.applyAsLong(id, RecordDecoder.decode(range.value()).row());
        elements += Long.signum(rowBytes);
        bytes += rowBytes;
      }
    }
    return new Sample(elements, bytes, bytes < SAMPLE_BYTES);
  }
}
