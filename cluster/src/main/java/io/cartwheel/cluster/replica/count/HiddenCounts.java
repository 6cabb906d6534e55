package io.cartwheel.cluster.replica.count;

import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowSurvey;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.HiddenValues;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of one shard whose values have all lost to concurrent writes. That depends on the
 * setting {@code conflicts}, so they are counted again when it changes. On the shard's loop only.
 */
final class HiddenCounts implements RowListener, RowSurvey.Surveyor {
  record Counts(Keyspaces keyspaces, PartitionCounts keys) {
    void change(EntryId key, Row before, Row after) {
      long wasUntil = hiddenUntil(key, before);
      long isUntil = hiddenUntil(key, after);
      if (wasUntil != isUntil) {
        keys.change(key.database(), wasUntil, isUntil, 0);
      }
    }

    private long hiddenUntil(EntryId key, Row row) {
      return row.count() > 1
              && key instanceof Key
              && HiddenValues.haveAllLost(row, keyspaces.of(key).showsNewest(row.hasTokenWrite()))
          ? LiveCount.liveUntil(row)
          : LiveCount.DEAD;
    }
  }

  private final Share share;
  private final int partitions;

  /** By place in the share, from the snapshot of the partition's latest survey on. */
  private final @Nullable Counts[] counts;

  /** The places whose latest survey has ended. */
  private final BitSet complete = new BitSet();

  private Keyspaces keyspaces;

  HiddenCounts(Share share, int partitions, Keyspaces keyspaces) {
    this.share = share;
    this.partitions = partitions;
    this.keyspaces = keyspaces;
    this.counts = new Counts[share.size(partitions)];
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    Counts ofPartition = counts[share.placeOf(id.partition(partitions))];
    if (ofPartition != null) {
      ofPartition.change(id, before.row(), after.row());
    }
  }

  /** What is left of a partition's keys with live values when the hidden ones are taken away. */
  List<KeyCount> subtractFrom(List<KeyCount> held, int place, long nowMillis) {
    Counts ofPartition = counts[place];
    if (ofPartition == null || !complete.get(place)) {
      return held;
    }
    List<KeyCount> hidden = ofPartition.keys.live(nowMillis);
    return hidden.isEmpty()
        ? held
        : held.stream().map(all -> minus(all, hidden)).filter(rest -> rest.live() > 0).toList();
  }

  private static KeyCount minus(KeyCount all, List<KeyCount> hidden) {
    for (KeyCount some : hidden) {
      if (some.database() == all.database()) {
        return new KeyCount(
            all.database(),
            all.live() - some.live(),
            Math.max(0, all.expiring() - some.expiring()));
      }
    }
    return all;
  }

  void surveyAgain(Keyspaces now, RowSurvey survey) {
    keyspaces = now;
    surveyFrom(0, now, survey);
  }

  // A later change has begun a round of its own.
  @SuppressWarnings("ReferenceEquality")
  private void surveyFrom(int place, Keyspaces by, RowSurvey survey) {
    if (place < counts.length && by == keyspaces) {
      survey.show(share.partitionAt(place), List.of(this), () -> surveyFrom(place + 1, by, survey));
    }
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    int place = share.placeOf(partition);
    Counts staged = new Counts(keyspaces, new PartitionCounts());
    Counts stored = new Counts(keyspaces, new PartitionCounts());
    counts[place] = staged;
    complete.clear(place);
    return new RowSurvey.Summary() {
      @Override
      public void add(EntryId id, Row row) {
        stored.change(id, Row.EMPTY, row);
      }

      @Override
      public void complete() {
        staged.keys.add(stored.keys);
        if (staged.equals(counts[place])) {
          complete.set(place);
        }
      }
    };
  }

  /** Null unless they are complete, and by the present keyspaces. */
  @SuppressWarnings("ReferenceEquality")
  @Nullable Counts of(int place) {
    Counts of = counts[place];
    return of != null && complete.get(place) && of.keyspaces == keyspaces ? of : null;
  }

  void restore(int place, PartitionCounts keys) {
    counts[place] = new Counts(keyspaces, keys);
    complete.set(place);
  }
}
