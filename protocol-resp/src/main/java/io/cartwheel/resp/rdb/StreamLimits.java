package io.cartwheel.resp.rdb;

import org.jspecify.annotations.NullMarked;

/**
 * Checks the parts of one stream that is read in pages against the limits of {@link StreamDecoder},
 * which are lower than those of pages.
 */
@NullMarked
public final class StreamLimits {
  /** At most what a {@link StreamNode} of one entry adds to it, and to each field or value. */
  private static final int NODE_BYTES = 64;

  private static final int ITEM_BYTES = 10;

  private final int maxValueBytes;

  /** The number of pending entries of the latest group. */
  private long pendingEntries;

  public StreamLimits(int maxValueBytes) {
    this.maxValueBytes = maxValueBytes;
  }

  /** Takes the parts in their order. Those of other types always fit. */
  public void requireFit(Part part) throws TooLargeException {
    switch (part) {
      case Part.Entries node -> {
        for (Part.StreamEntry entry : node.entries()) {
          long packedBytes =
              NODE_BYTES + entry.fields().stream().mapToLong(one -> one.length + ITEM_BYTES).sum();
          if (packedBytes > (long) maxValueBytes + RdbInput.PACKING_BYTES) {
            throw new TooLargeException(packedBytes, maxValueBytes);
          }
        }
      }
      case Part.Group group -> {
        pendingEntries = 0;
        requireFit(group.name().length);
      }
      case Part.GroupConsumer consumer -> requireFit(consumer.name().length);
      case Part.Pending _ -> {
        if (++pendingEntries > PendingTable.MAX_ENTRIES) {
          throw tooManyPending();
        }
      }
      case Part.StreamTotals _,
          Part.Text _,
          Part.Scored _,
          Part.Field _,
          Part.OfFilter _,
          Part.Unsupported _ -> {}
    }
  }

  private void requireFit(long bytes) throws TooLargeException {
    if (bytes > maxValueBytes) {
      throw new TooLargeException(bytes, maxValueBytes);
    }
  }

  static TooLargeException tooManyPending() {
    return new TooLargeException(
        "a consumer group may have up to " + PendingTable.MAX_ENTRIES + " pending entries");
  }
}
