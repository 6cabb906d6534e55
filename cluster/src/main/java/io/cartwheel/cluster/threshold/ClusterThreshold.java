package io.cartwheel.cluster.threshold;

import org.jspecify.annotations.NullMarked;

/** The {@link Thresholds} of the cluster core. */
@NullMarked
public enum ClusterThreshold implements Thresholds.Name {
  /** A page of a long reply has no more elements: it must not hold up a loop or a link. */
  PAGE_ELEMENTS(2_048),
  /** About the size of a full page of a long reply; a single element can be longer. */
  PAGE_BYTES(512 << 10),
  /** After so many elements of a key's queued commands, the loop's other work has its turn. */
  STEP_ELEMENTS(16_384),
  /** The same for the bytes of their new rows. */
  STEP_BYTES(256 << 10),
  /** The writes in one message to a replica. It fits into a frame, so no later one passes it. */
  MERGE_BYTES(32 << 10),
  /** The rows in one slice of a walk over a collection's stored elements. */
  SLICE_ROWS(1_024),
  /** So many transactions share one batch. */
  BATCH_MEMBERS(64),
  /** So many commands of a batch are tried ahead, to fetch together what they will miss. */
  LOOKAHEAD_STEPS(256),
  /** How much of a collection comes with its lock. */
  FIRST_EXCERPT_BYTES(16 << 10),
  /** How much of a locked collection each later fetch brings. */
  EXCERPT_BYTES(256 << 10),
  /** A slice of a commit record is merged in one step of its owner's loop. */
  COMMIT_SLICE_BYTES(128 << 10),
  /** A commit record travels and is stored in chunks of about this size. */
  COMMIT_CHUNK_BYTES(256 << 10),
  /** A record's shares are delivered side by side while their slices are smaller than this. */
  DELIVERY_BYTES(1 << 20),
  /** A batch of published messages and events takes no further one once it is this long. */
  EVENT_BATCH_BYTES(256 << 10);

  public static final Thresholds<ClusterThreshold> STANDARD =
      Thresholds.standard(ClusterThreshold.class);

  private final int standard;

  ClusterThreshold(int standard) {
    this.standard = standard;
  }

  @Override
  public int standard() {
    return standard;
  }
}
