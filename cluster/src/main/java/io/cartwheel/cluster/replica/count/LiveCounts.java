package io.cartwheel.cluster.replica.count;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.replica.rows.Summarizer;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The live keys of one shard, counted by partition and database. Counted in a {@link RowSurvey},
 * and updated with every staged change from then on.
 *
 * <p>A key counts as live while its own entry has a sibling with a value that has not expired,
 * however its keyspace reads it; the entries of its elements do not count. The sums leave out
 * {@linkplain HiddenCounts hidden keys}. On the shard's loop only.
 */
public final class LiveCounts implements RowListener, Summarizer {
  private final Share share;
  private final int partitions;
  private final EventLoop loop;
  private final HiddenCounts hidden;
  private final LongSupplier expiryClock;

  /** By place in the share; null until the partition's snapshot has been taken. */
  private final @Nullable PartitionCounts[] counts;

  /** The places that have been counted to the end. */
  private final BitSet counted = new BitSet();

  /**
   * @param expiryClock the time by which keys expire
   */
  public LiveCounts(
      Share share, int partitions, EventLoop loop, Keyspaces keyspaces, LongSupplier expiryClock) {
    this.expiryClock = expiryClock;
    this.hidden = new HiddenCounts(share, partitions, keyspaces);
    this.share = share;
    this.partitions = partitions;
    this.loop = loop;
    this.counts = new PartitionCounts[share.size(partitions)];
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (!(id instanceof Key)) {
      return;
    }
    hidden.onStaged(id, before, after);
    PartitionCounts count = counts[share.placeOf(id.partition(partitions))];
    long wasUntil = LiveCount.liveUntil(before.row());
    long isUntil = LiveCount.liveUntil(after.row());
    int moreRows = Boolean.compare(before.isAbsent(), after.isAbsent());
    if (count != null && (wasUntil != isUntil || moreRows != 0)) {
      count.change(id.database(), wasUntil, isUntil, moreRows);
    }
  }

  /**
   * Counts the keys in those of these partitions that are this shard's; empty until they have been
   * counted.
   */
  Optional<List<KeyCount>> sum(List<Integer> wanted, long nowMillis) {
    List<KeyCount> all = new ArrayList<>();
    for (int partition : wanted) {
      if (isOwn(partition)) {
        PartitionCounts count = complete(share.placeOf(partition));
        if (count == null) {
          return Optional.empty();
        }
        all.addAll(hidden.subtractFrom(count.live(nowMillis), share.placeOf(partition), nowMillis));
      }
    }
    return Optional.of(KeyCount.byDatabase(all));
  }

  /** How many live keys all partitions have; -1 until they have been counted. */
  public long live(long nowMillis) {
    long sum = 0;
    for (int place = 0; place < counts.length; place++) {
      PartitionCounts count = complete(place);
      if (count == null) {
        return -1;
      }
      sum +=
          hidden.subtractFrom(count.live(nowMillis), place, nowMillis).stream()
              .mapToLong(KeyCount::live)
              .sum();
    }
    return sum;
  }

  /**
   * Those of these partitions that are this shard's, and have live keys of a database or are not
   * counted yet.
   */
  List<Integer> occupied(int database, List<Integer> wanted, long nowMillis) {
    return wanted.stream()
        .filter(partition ->
            sum(List.of(partition), nowMillis)
                .map(all -> KeyCount.liveIn(database, all) != 0)
                .orElse(true))
        .toList();
  }

  /**
   * Whether a partition of this shard is known to store no key of a database, not even a tombstone.
   */
  public boolean lacks(int database, int partition) {
    PartitionCounts count = isOwn(partition) ? complete(share.placeOf(partition)) : null;
    return database != Database.ALL && count != null && !count.hasRows(database);
  }

  /** Whether a partition of this shard is known to have no live key of a database at this time. */
  public boolean hasNoLiveKeys(int database, int partition, long millis) {
    PartitionCounts count = isOwn(partition) ? complete(share.placeOf(partition)) : null;
    return count != null && count.hasNoLiveKeys(database, millis);
  }

  /**
   * What a partition of this shard stores; null until it has been counted.
   *
   * @param database a number, or {@link Database#ALL}, to which no key is foreign
   */
  public @Nullable StoredKeys storedKeys(int database, int partition) {
    PartitionCounts count = isOwn(partition) ? complete(share.placeOf(partition)) : null;
    return count == null ? null : count.storedKeys(database);
  }

  /** Counts again where keys were written off as expired before the time was set back. */
  public void recountIfAhead(RowSurvey survey) {
    long nowMillis = expiryClock.getAsLong() + ExpiryClock.STEP_MILLIS;
    for (int place = 0; place < counts.length; place++) {
      PartitionCounts count = complete(place);
      if (count != null && count.isAheadOf(nowMillis)) {
        survey.show(share.partitionAt(place), List.of(this), () -> {});
      }
    }
  }

  /** The setting {@code conflicts} has changed for some keys. */
  public void onConflictsChanged(Keyspaces now, RowSurvey survey) {
    hidden.surveyAgain(now, survey);
  }

  private boolean isOwn(int partition) {
    return partition >= 0 && partition < partitions && share.has(partition);
  }

  private @Nullable PartitionCounts complete(int place) {
    return counted.get(place) ? counts[place] : null;
  }

  EventLoop loop() {
    return loop;
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    PartitionCounts count = new PartitionCounts();
    counts[share.placeOf(partition)] = count;
    counted.clear(share.placeOf(partition));
    PartitionCounts sum = new PartitionCounts();
    RowSurvey.Summary ofHidden = hidden.begin(partition);
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        if (id instanceof Key) {
          sum.change(id.database(), LiveCount.DEAD, LiveCount.liveUntil(row), 1);
          ofHidden.add(id, row);
        }
      }

      @Override
      public void complete() {
        count.add(sum);
        ofHidden.complete();
        counted.set(share.placeOf(partition));
      }
    };
  }

  @Override
  public String name() {
    return "counts";
  }

  @Override
  public int pieces() {
    return counts.length;
  }

  @Override
  public boolean knows(int partition) {
    return counted.get(share.placeOf(partition));
  }

  @Override
  public boolean save(int place, ByteWriter out) {
    PartitionCounts all = complete(place);
    HiddenCounts.Counts ofHidden = hidden.of(place);
    if (all == null || ofHidden == null) {
      return false;
    }
    all.write(out);
    ofHidden.keys().write(out);
    return true;
  }

  @Override
  public void restore(int place, ByteReader in) {
    PartitionCounts all = PartitionCounts.read(in);
    PartitionCounts ofHidden = PartitionCounts.read(in);
    long nowMillis = expiryClock.getAsLong();
    if (!all.isAheadOf(nowMillis) && !ofHidden.isAheadOf(nowMillis)) {
      counts[place] = all;
      counted.set(place);
      hidden.restore(place, ofHidden);
    }
  }

  /** Takes each key out of a copy of the counts. */
  @Override
  public @Nullable Check check(int partition) {
    PartitionCounts all = complete(share.placeOf(partition));
    HiddenCounts.Counts ofHidden = hidden.of(share.placeOf(partition));
    if (all == null || ofHidden == null) {
      return null;
    }
    PartitionCounts rest = all.copy();
    HiddenCounts.Counts hiddenRest =
        new HiddenCounts.Counts(ofHidden.keyspaces(), ofHidden.keys().copy());
    return new Check() {
      @Override
      public void add(EntryId id, Row row) {
        if (id instanceof Key) {
          rest.change(id.database(), LiveCount.liveUntil(row), LiveCount.DEAD, -1);
          hiddenRest.change(id, row, Row.EMPTY);
        }
      }

      @Override
      public boolean agrees() {
        return rest.isEmpty() && hiddenRest.keys().isEmpty();
      }
    };
  }
}
