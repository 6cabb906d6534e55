package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.Orphans;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Walks the stored rows of one shard's partitions in slices, on an I/O thread, and picks some. They
 * may have changed by the time they are handed over, so whoever acts on one must look again in the
 * step that does. On the shard's loop only.
 */
public final class RowWalk {
  /** {@link #seek} stops once it has picked this much. */
  private static final int MAX_SOUGHT_BYTES = 512 << 10;

  private final RowStore rows;
  private final Disk disk;
  private final EventLoop loop;

  public RowWalk(RowStore rows, Disk disk, EventLoop loop) {
    this.rows = rows;
    this.disk = disk;
    this.loop = loop;
  }

  /** A row that was picked. */
  public record Found(EntryId id, StoredRow row) {}

  /**
   * How far a slice may go.
   *
   * @param rows how many to look at
   * @param bytes of these rows; the last one may exceed it
   */
  public record Limits(int rows, long bytes) {}

  /**
   * What a slice has found.
   *
   * @param collections the keys that have or had elements and begin in it, with their own rows; in
   *     the first slice also {@link Orphans}
   * @param next where the next slice of the partition begins, null if there is none
   * @param unfinished the key among whose elements that is, if any
   * @param rows how many were looked at
   * @param bytes of these rows
   */
  public record Slice(
      List<Found> found,
      Map<Key, Row> collections,
      @Nullable StorageKey next,
      @Nullable Key unfinished,
      int rows,
      long bytes) {}

  /**
   * @param partitions how many the ring has
   * @param from null for the partition's beginning, else where the slice before said to go on
   * @param wanted called on an I/O thread
   * @param then called on the loop; never if the disk breaks
   */
  public void slice(
      int partition,
      int partitions,
      @Nullable StorageKey from,
      Limits limits,
      Predicate<StoredRow> wanted,
      Consumer<Slice> then) {
    StorageKey begin = from == null ? StorageKey.startOf(partition, partitions) : from;
    StorageKey end = StorageKey.endOf(partition, partitions);
    Function<StorageIterator, Slice> walker =
        range -> {
          Slice slice = walk(range, begin, limits, wanted);
          if (from == null) {
            Orphans.between(disk, begin, end, limits.rows())
                .forEach(key -> slice.collections.putIfAbsent(key, Row.EMPTY));
          }
          return slice;
        };
    // The walk must see what this turn has staged, so it begins after the commit.
    rows.atBoundary(() -> disk.walk(begin, end, walker, loop, then));
  }

  /** Whether a partition has {@link Orphans}; on an I/O thread. */
  public boolean hasOrphans(int partition, int partitions) {
    StorageKey begin = StorageKey.startOf(partition, partitions);
    return !Orphans.between(disk, begin, StorageKey.endOf(partition, partitions), 1).isEmpty();
  }

  /** A slice at the beginning of any range within a partition, without {@link Orphans}. */
  public void slice(
      StorageKey from,
      StorageKey to,
      Limits limits,
      Predicate<StoredRow> wanted,
      Consumer<Slice> then) {
    rows.atBoundary(
        () -> disk.walk(from, to, range -> walk(range, from, limits, wanted), loop, then));
  }

  /**
   * What {@link #seek} has picked.
   *
   * @param rest the positions that it has not come to
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Sought(List<Found> found, long[] rest) {}

  /** Looks only at the own row of the first key at each position. */
  public void seek(long[] positions, Predicate<StoredRow> wanted, Consumer<Sought> then) {
    rows.atBoundary(() -> disk.onIo(() -> seek(positions, wanted), loop, then));
  }

  private Sought seek(long[] positions, Predicate<StoredRow> wanted) {
    List<Found> found = new ArrayList<>();
    int next = 0;
    for (long bytes = 0; next < positions.length && bytes < MAX_SOUGHT_BYTES; next++) {
      // This range begins at no element, so it is one iterator, which any thread may create.
      try (StorageIterator at =
          disk.snapshot(
              StorageKey.startOf(positions[next]), StorageKey.endOf(positions[next] + 1))) {
        if (at.next() && RecordDecoder.entryAt(at.key()) instanceof Key key) {
          StoredRow stored = RecordDecoder.decode(at.value());
          if (wanted.test(stored)) {
            found.add(new Found(key, stored));
            bytes += key.bytes().length + stored.row().sizeBytes();
          }
        }
      }
    }
    return new Sought(found, Arrays.copyOfRange(positions, next, positions.length));
  }

  private static Slice walk(
      StorageIterator range, StorageKey begin, Limits limits, Predicate<StoredRow> wanted) {
    List<Found> found = new ArrayList<>();
    Map<Key, Row> collections = new LinkedHashMap<>();
    int rows = 0;
    long bytes = 0;
    while (range.next()) {
      byte[] key = range.key();
      byte[] value = range.value();
      StoredRow row = RecordDecoder.decode(value);
      rows++;
      bytes += key.length + value.length;
      EntryId id = RecordDecoder.entryAt(key);
      if (wanted.test(row)) {
        found.add(new Found(id, row));
      }
      if (id instanceof Key ? !row.row().elements().isEmpty() : !begin.isAfter(Key.of(id))) {
        collections.putIfAbsent(Key.of(id), id instanceof Key ? row.row() : Row.EMPTY);
      }
      if (rows >= limits.rows() || bytes >= limits.bytes()) {
        StorageKey afterThis = new StorageKey(Arrays.copyOf(key, key.length + 1));
        return new Slice(
            List.copyOf(found),
            collections,
            afterThis,
            id instanceof Key ? null : Key.of(id),
            rows,
            bytes);
      }
    }
    return new Slice(List.copyOf(found), collections, null, null, rows, bytes);
  }
}
