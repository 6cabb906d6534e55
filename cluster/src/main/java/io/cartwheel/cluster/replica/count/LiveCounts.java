package io.cartwheel.cluster.replica.count;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The live keys of one shard, counted by partition. Counted in a {@link RowSurvey}, and updated
 * with every staged change from then on.
 *
 * <p>A key counts as live while its own entry has a sibling with a value that has not expired,
 * however its keyspace reads it; the entries of its elements do not count. On the shard's loop
 * only.
 */
public final class LiveCounts implements RowStore.Listener, RowSurvey.Surveyor {
  private final Share share;
  private final int partitions;
  private final EventLoop loop;

  /** By place in the share; null until the partition's snapshot has been taken. */
  private final @Nullable LiveCount[] counts;

  /** Partitions of this shard below this index have been counted to the end. */
  private int counted;

  public LiveCounts(Share share, int partitions, EventLoop loop) {
    this.share = share;
    this.partitions = partitions;
    this.loop = loop;
    this.counts = new LiveCount[share.size(partitions)];
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (!(id instanceof Key)) {
      return;
    }
    LiveCount count = counts[share.placeOf(id.partition(partitions))];
    long wasUntil = LiveCount.liveUntil(before.row());
    long isUntil = LiveCount.liveUntil(after.row());
    if (count != null && wasUntil != isUntil) {
      count.add(wasUntil, -1);
      count.add(isUntil, 1);
    }
  }

  /**
   * The keys of one shard in some partitions.
   *
   * @param live -1 until they have been counted
   * @param expiring how many of them have a time to live
   */
  record Sum(long live, long expiring) {}

  /** Counts the keys in those of these partitions that are this shard's. */
  Sum sum(List<Integer> wanted, long nowMillis) {
    long live = 0;
    long expiring = 0;
    for (int partition : wanted) {
      if (partition >= 0 && partition < partitions && share.has(partition)) {
        int place = share.placeOf(partition);
        if (place >= counted) {
          return new Sum(-1, 0);
        }
        live += counts[place].live(nowMillis);
        expiring += counts[place].expiring();
      }
    }
    return new Sum(live, expiring);
  }

  /** How many live keys all partitions have; -1 until they have been counted. */
  public long live(long nowMillis) {
    long sum = 0;
    for (int place = 0; place < counts.length; place++) {
      if (place >= counted) {
        return -1;
      }
      sum += counts[place].live(nowMillis);
    }
    return sum;
  }

  /** Those of these partitions that are this shard's, and have live keys or are not counted yet. */
  List<Integer> occupied(List<Integer> wanted, long nowMillis) {
    return wanted.stream()
        .filter(partition -> sum(List.of(partition), nowMillis).live != 0)
        .toList();
  }

  EventLoop loop() {
    return loop;
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    LiveCount count = new LiveCount();
    counts[share.placeOf(partition)] = count;
    LiveCount sum = new LiveCount();
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        if (id instanceof Key) {
          sum.add(LiveCount.liveUntil(row), 1);
        }
      }

      @Override
      public void complete() {
        count.add(sum);
        counted++;
      }
    };
  }
}
