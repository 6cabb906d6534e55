package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.Row;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a summary of each partition of a shard. It gets the summary from a clean stop or else from
 * a survey, and keeps it up to date with every staged row.
 */
public interface Summarizer extends RowSurvey.Surveyor, Saved {
  /** Compares a summary with the rows of a snapshot. */
  interface Check {
    /** As {@link RowSurvey.Summary#add}. */
    void add(EntryId id, Row row);

    /** After the last row, on the loop. */
    boolean agrees();
  }

  /** Whether it has a summary of the partition. */
  boolean knows(int partition);

  /**
   * A snapshot is being taken of a partition that it {@link #knows}.
   *
   * @return null if the summary cannot be compared. Else it must allow a further survey
   */
  default @Nullable Check check(int partition) {
    return null;
  }
}
