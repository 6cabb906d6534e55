package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.ExecutionContext;
import org.jspecify.annotations.NullMarked;

/**
 * How much one of a removal's several transactions takes on. It is small beside the memory limit,
 * so that it neither waits for the node's large transaction nor locks its key for long.
 *
 * @param isFirst whether no part of the removal has run yet
 * @param divisor of the usual size; it grows if a part was too large all the same
 */
@NullMarked
record RemovalPart(boolean isFirst, long divisor) {
  static final RemovalPart FIRST = new RemovalPart(true, 1);

  /** A batch's parts share the memory limit divided by this. */
  private static final int BATCH_SHARE = 8;

  /** Beyond that, each further part of the batch gets the limit divided by this. */
  private static final int LEAST_SHARE = 256;

  /** About what a transaction holds for an element, besides its name and value. */
  private static final int ELEMENT_BYTES = 1_024;

  /** A name is held several times: in the index, in the row, and in the commit record. */
  private static final int COPIES = 4;

  private static final int SHRINK_FACTOR = 16;
  private static final long MAX_DIVISOR = 1L << 24;

  RemovalPart next() {
    return new RemovalPart(false, divisor);
  }

  boolean canShrink() {
    return divisor < MAX_DIVISOR;
  }

  RemovalPart smaller() {
    return new RemovalPart(isFirst, divisor * SHRINK_FACTOR);
  }

  long elements(ExecutionContext execution) {
    return Math.max(1, budgetBytes(execution) / ELEMENT_BYTES);
  }

  long bytes(ExecutionContext execution) {
    return Math.min(budgetBytes(execution), execution.coordinator().maxBytes()) / COPIES;
  }

  private long budgetBytes(ExecutionContext execution) {
    long limitBytes = execution.memoryLimitBytes();
    long spareBytes = limitBytes / BATCH_SHARE - execution.memoryUsedBytes();
    return Math.max(spareBytes, limitBytes / LEAST_SHARE) / divisor;
  }
}
