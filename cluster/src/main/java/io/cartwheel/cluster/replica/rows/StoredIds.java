package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.PackSummary;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Knows of most ids without a row that they have none, so that nobody asks the engine: when keys
 * are new, or are looked for in vain, that would be most of the work.
 *
 * <p>A row that is deleted stays in its partition's filter. Once that has more of those than of
 * others, it is made anew. On the shard's loop only.
 */
public final class StoredIds implements RowListener, Summarizer {
  /** A filter with fewer deleted rows is not worth the reading. */
  private static final long LEAST_DELETED = 32;

  /** Elements go by the million, and each reading has to pass over all that have gone. */
  private static final int ELEMENTS_FACTOR = 8;

  private final Share share;
  private final int partitions;
  private final RowSurvey survey;
  private final long maxBytesOfPartition;

  /** Keys spread evenly, but all elements of one are in its partition. */
  private final AtomicLong spareBytes;

  /** By place in the share. */
  private final List<OfPartition> ids = new ArrayList<>();

  private static final class OfPartition {
    /** Null until the partition has been surveyed. */
    volatile @Nullable IdFilter filter;

    /** What is new since the snapshot was taken, while it is walked. */
    @Nullable List<Long> later;

    /** Rows that have been deleted since then: they are still in the filter. */
    long deleted;

    /** Rows that there are, once the partition has been surveyed. */
    long rows;

    /**
     * Whether a survey has been asked for and has not ended: two at once would miss what is new.
     */
    boolean isRenewed;
  }

  /**
   * @param survey shows partitions again
   * @param maxBytes that this may take, and as many again for elements
   */
  public StoredIds(Share share, int partitions, RowSurvey survey, long maxBytes) {
    this.share = share;
    this.partitions = partitions;
    this.survey = survey;
    this.spareBytes = new AtomicLong(maxBytes);
    int held = share.size(partitions);
    this.maxBytesOfPartition = maxBytes / Math.max(1, held);
    for (int i = 0; i < held; i++) {
      ids.add(new OfPartition());
    }
  }

  /** Whether there certainly is no row for the id. On another thread the answer may be stale. */
  public boolean isAbsent(EntryId id) {
    IdFilter filter = ids.get(share.placeOf(id.partition(partitions))).filter;
    return filter != null && !filter.mayHave(id.hash());
  }

  /** How many rows a partition has, dead ones too, once it has been surveyed. */
  public long count(int partition) {
    return ids.get(share.placeOf(partition)).rows;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (before.isAbsent() && !after.isAbsent()) {
      onAdded(id.partition(partitions), id.hash(), id instanceof ElementId);
    } else if (after.isAbsent() && !before.isAbsent()) {
      onRemoved(id.partition(partitions), 1, id instanceof ElementId);
    }
  }

  @Override
  public void onPackStaged(Key key, PackSummary summary) {
    int partition = key.partition(partitions);
    for (int i = 0; i < summary.addedIds().size(); i++) {
      onAdded(partition, summary.addedIds().get(i), true);
    }
    if (summary.removedRows() > 0) {
      onRemoved(partition, summary.removedRows(), true);
    }
  }

  private void onAdded(int partition, long hash, boolean isElement) {
    OfPartition of = ids.get(share.placeOf(partition));
    of.rows++;
    if (of.later != null) {
      of.later.add(hash);
    }
    if (of.filter != null) {
      remember(of.filter, hash, isElement);
    }
  }

  private void onRemoved(int partition, int rows, boolean areElements) {
    OfPartition of = ids.get(share.placeOf(partition));
    of.deleted += rows;
    of.rows -= rows;
    renewIfWorn(partition, of, areElements ? ELEMENTS_FACTOR : 1);
  }

  private void remember(IdFilter filter, long hash, boolean isElement) {
    if (isElement) {
      filter.borrow(spareBytes);
    }
    filter.add(hash);
  }

  private void renewIfWorn(int partition, OfPartition of, int factor) {
    if (maxBytesOfPartition > 0
        && of.filter != null
        && !of.isRenewed
        && of.deleted > Math.max(LEAST_DELETED, factor * of.rows)) {
      of.isRenewed = true;
      survey.show(partition, List.of(this), () -> of.isRenewed = false);
    }
  }

  @Override
  public RowSurvey.Summary begin(int partition) {
    OfPartition of = ids.get(share.placeOf(partition));
    List<Long> since = new ArrayList<>();
    of.later = since;
    of.deleted = 0;
    IdFilter found = new IdFilter(maxBytesOfPartition);
    return new RowSurvey.Summary() {
      private long rows;

      @Override
      public void add(EntryId id, Row row) {
        remember(found, id.hash(), id instanceof ElementId);
        rows++;
      }

      @Override
      public void complete() {
        since.forEach(found::add);
        of.rows = rows + since.size() - of.deleted;
        spareBytes.addAndGet(of.filter == null ? 0 : of.filter.borrowedBytes());
        of.filter = found;
        of.later = null;
      }
    };
  }

  @Override
  public String name() {
    return "ids";
  }

  @Override
  public int pieces() {
    return ids.size();
  }

  @Override
  public boolean knows(int partition) {
    return ids.get(share.placeOf(partition)).filter != null;
  }

  @Override
  public boolean save(int place, ByteWriter out) {
    OfPartition of = ids.get(place);
    IdFilter filter = of.filter;
    if (filter != null) {
      filter.write(out.writeLong(of.rows).writeLong(of.deleted));
    }
    return filter != null;
  }

  @Override
  public void restore(int place, ByteReader in) {
    long rows = in.readLong();
    long deleted = in.readLong();
    IdFilter filter = IdFilter.read(in);
    if (filter.borrowedBytes() <= spareBytes.get() && filter.fitTo(maxBytesOfPartition)) {
      spareBytes.addAndGet(-filter.borrowedBytes());
      OfPartition of = ids.get(place);
      of.rows = rows;
      of.deleted = deleted;
      of.filter = filter;
    }
  }

  @Override
  public Check check(int partition) {
    OfPartition of = ids.get(share.placeOf(partition));
    IdFilter filter = Objects.requireNonNull(of.filter);
    return new Check() {
      private long rowsLeft = of.rows;
      private boolean hasAll = true;

      @Override
      public void add(EntryId id, Row row) {
        rowsLeft--;
        hasAll &= filter.mayHave(id.hash());
      }

      @Override
      public boolean agrees() {
        return hasAll && rowsLeft == 0;
      }
    };
  }
}
