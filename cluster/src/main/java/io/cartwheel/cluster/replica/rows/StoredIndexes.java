package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.storage.StorageIterator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Bloom filter of the keys that have a stored index, so that the engine is not asked for the
 * index of a new key or a string. {@link StoredIds} cannot tell: elements may arrive before their
 * head, and an index may outlive all rows of its key.
 *
 * <p>The filter is built by a scan of the index pages after a crash, and again once many indexes
 * have been deleted. On the shard's loop only.
 */
public final class StoredIndexes implements Saved {
  /** The pages that one task on an I/O thread reads. */
  static final int SLICE_PAGES = 512;

  /** Fewer deletions are not worth another scan. */
  static final int MIN_DELETED = 4_096;

  /**
   * The result of one step of the scan.
   *
   * @param positions of the keys that have pages; a key's position is its hash
   * @param next where the scan continues; null at the end of the partition
   */
  private record Slice(List<Long> positions, @Nullable StorageKey next) {}

  private final Share share;
  private final int partitions;
  private final Disk disk;
  private final EventLoop loop;
  private final Walker.Pass pass;
  private final long maxBytes;

  /** Null until the first scan has ended. */
  private @Nullable IdFilter filter;

  /** The filter that a scan is filling; null between scans. */
  private @Nullable IdFilter building;

  // The indexes that the last scan has found, and those deleted since it began.
  private long found;
  private long deleted;

  public StoredIndexes(
      Share share, int partitions, Disk disk, EventLoop loop, Walker walker, long maxBytes) {
    this.share = share;
    this.partitions = partitions;
    this.disk = disk;
    this.loop = loop;
    this.pass = walker.newPass();
    this.maxBytes = maxBytes;
  }

  /** False only if the key certainly has no stored index. */
  public boolean mayHave(Key key) {
    return filter == null || filter.mayHave(key.position());
  }

  /**
   * The key's index is being added to a batch. To be called for each attempt at the commit, so that
   * a scan which begins between two attempts does not miss it.
   */
  public void onWritten(Key key) {
    if (filter != null) {
      filter.add(key.position());
    }
    if (building != null) {
      building.add(key.position());
    }
  }

  /** An index is being deleted. Its key stays in the filter until the next scan. */
  public void onDeleted() {
    if (++deleted > Math.max(MIN_DELETED, found)) {
      deleted = 0;
      // Not within the commit: the scan could miss indexes that are in its batch already.
      loop.execute(this::scan);
    }
  }

  /** Begins to build a new filter, unless that is under way. */
  public void scan() {
    if (building == null && maxBytes > 0) {
      building = new IdFilter(maxBytes);
      found = 0;
      scanPartition(building, 0);
    }
  }

  private void scanPartition(IdFilter into, int place) {
    if (place < share.size(partitions)) {
      scanFrom(into, place, StorageKey.startOf(share.partitionAt(place), partitions));
    } else {
      filter = into;
      building = null;
    }
  }

  private void scanFrom(IdFilter into, int place, StorageKey from) {
    StorageKey to = StorageKey.endOf(share.partitionAt(place), partitions);
    pass.awaitTurn(
        () -> disk.onIo(() -> read(from, to), loop, slice -> onSlice(into, place, slice)));
  }

  private void onSlice(IdFilter into, int place, Slice slice) {
    pass.onRead(slice.positions.size(), 0);
    slice.positions.forEach(into::add);
    found += slice.positions.size();
    StorageKey next = slice.next;
    pass.rest(
        Walker.Pace.PROMPT,
        next == null ? () -> scanPartition(into, place + 1) : () -> scanFrom(into, place, next));
  }

  /** On an I/O thread. */
  private Slice read(StorageKey from, StorageKey to) {
    List<Long> positions = new ArrayList<>();
    long last = 0;
    try (StorageIterator pages = disk.snapshotOfPages(from.bytes(), to.bytes())) {
      for (int i = 0; i < SLICE_PAGES; i++) {
        if (!pages.next()) {
          return new Slice(positions, null);
        }
        long position = new StorageKey(pages.key()).position();
        if (i == 0 || position != last) {
          positions.add(position);
        }
        last = position;
      }
    }
    // Skips the other pages of the last key, which may be millions.
    StorageKey next = StorageKey.endOf(last + 1);
    return new Slice(positions, next.compareTo(to) < 0 ? next : null);
  }

  @Override
  public String name() {
    return "indexes";
  }

  @Override
  public boolean save(int piece, ByteWriter out) {
    if (filter != null) {
      filter.write(out.writeLong(found).writeLong(deleted));
    }
    return filter != null;
  }

  @Override
  public void restore(int piece, ByteReader in) {
    found = in.readLong();
    deleted = in.readLong();
    IdFilter read = IdFilter.read(in);
    filter = read.fitTo(maxBytes) ? read : null;
  }

  @Override
  public void onStart() {
    if (filter == null) {
      scan();
    }
  }
}
