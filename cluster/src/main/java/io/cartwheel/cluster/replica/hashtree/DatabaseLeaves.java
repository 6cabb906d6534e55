package io.cartwheel.cluster.replica.hashtree;

import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.TreeHash;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Bitmaps of the leaves in which a database may have keys with a value, so that a scan can skip the
 * keys of other databases. On the shard's loop only.
 *
 * <p>The first scan that needs a bitmap creates it, with all bits set. Scans clear the leaves that
 * they find empty, and the creation of a key sets its leaf. A bitmap is thus a superset of the
 * occupied leaves at all times, and can be dropped at any time.
 */
public final class DatabaseLeaves implements RowListener {
  /** A partition's oldest bitmap makes way beyond this many, which take about 3 KB. */
  static final int MAX_DATABASES = 16;

  private static final class Bitmap {
    final int database;
    final BitSet leaves = new BitSet(HashTree.LEAVES);
    long createdKeys;

    Bitmap(int database) {
      this.database = database;
      leaves.set(0, HashTree.LEAVES);
    }
  }

  private final Share share;
  private final int partitions;

  /** By place in the share, the newest first. */
  private final Bitmap[][] bitmaps;

  public DatabaseLeaves(Share share, int partitions) {
    this.share = share;
    this.partitions = partitions;
    this.bitmaps = new Bitmap[share.size(partitions)][];
    Arrays.fill(bitmaps, new Bitmap[0]);
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (!(id instanceof Key) || TreeHash.includes(before.row())) {
      return;
    }
    for (Bitmap bitmap : bitmaps[share.placeOf(id.partition(partitions))]) {
      if (bitmap.database == id.database() && TreeHash.includes(after.row())) {
        bitmap.leaves.set(HashTree.leafOf(id.position(), partitions));
        bitmap.createdKeys++;
      }
    }
  }

  /** Begins a scan's visit to a partition. The scan must see all rows that are staged by now. */
  public Visit visit(int database, int partition) {
    Bitmap[] known = bitmaps[share.placeOf(partition)];
    for (Bitmap bitmap : known) {
      if (bitmap.database == database) {
        return new Visit(partition, bitmap);
      }
    }
    Bitmap[] more = new Bitmap[Math.min(known.length + 1, MAX_DATABASES)];
    System.arraycopy(known, 0, more, 1, more.length - 1);
    more[0] = new Bitmap(database);
    bitmaps[share.placeOf(partition)] = more;
    return new Visit(partition, more[0]);
  }

  /** One scan's use of a bitmap, which learns from what the scan finds. */
  public final class Visit {
    private final int partition;
    private final Bitmap bitmap;
    private final long createdKeysAtStart;
    private final BitSet found = new BitSet(HashTree.LEAVES);

    private Visit(int partition, Bitmap bitmap) {
      this.partition = partition;
      this.bitmap = bitmap;
      this.createdKeysAtStart = bitmap.createdKeys;
    }

    public OccupiedLeaves occupied() {
      return new OccupiedLeaves(partition, partitions, (BitSet) bitmap.leaves.clone());
    }

    /** The scan has met a key of the database that may have a value; on its I/O thread. */
    public void onFound(Key key) {
      found.set(HashTree.leafOf(key.position(), partitions));
    }

    /**
     * Clears the leaves that lie wholly within the scanned range, and in which nothing was found.
     *
     * @param from within the partition
     * @param until exclusive
     */
    public void complete(StorageKey from, StorageKey until) {
      if (bitmap.createdKeys != createdKeysAtStart) {
        // The scan's snapshot may lack the new key.
        return;
      }
      int first = HashTree.leafOf(from.position(), partitions);
      boolean isFirstWhole =
          from.equals(StorageKey.startOf(HashTree.firstOf(partition, partitions, first)));
      found.set(0, isFirstWhole ? first : first + 1);
      if (until.compareTo(StorageKey.endOf(partition, partitions)) < 0) {
        found.set(HashTree.leafOf(until.position(), partitions), HashTree.LEAVES);
      }
      bitmap.leaves.and(found);
    }
  }
}
