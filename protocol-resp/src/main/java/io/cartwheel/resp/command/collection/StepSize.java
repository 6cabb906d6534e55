package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.ring.Key;
import java.util.List;

/**
 * How much a command that writes a whole collection takes on in one step.
 *
 * @param bytes about, of their names and values
 */
public record StepSize(int elements, long bytes) {
  /** About what the row of an element takes in a message, besides its key, name and value. */
  static final int ROW_BYTES = 128;

  /** A slice has about no more; a step has room for that, however short values must be. */
  static final int SLICE_BYTES = 1 << 20;

  /**
   * What is certain to fit.
   *
   * @param maxBytes that a step may write
   * @param keys each of them gets a row for each element
   */
  public static StepSize atMost(long maxBytes, List<Key> keys) {
    // A step also removes what has expired.
    return of(
        (ExecutionContext.MAX_CHANGED - 2 * ExecutionContext.MAX_EXPIRED) / keys.size(),
        Math.max(SLICE_BYTES, maxBytes / 2),
        keys);
  }

  /** For one of several steps: it holds up nobody for long. */
  public static StepSize ofSlice(Key key) {
    return of(Step.SLICE, SLICE_BYTES, List.of(key));
  }

  private static StepSize of(int elements, long bytes, List<Key> keys) {
    long rowsBytes = keys.stream().mapToLong(key -> ROW_BYTES + key.bytes().length).sum();
    return new StepSize(
        (int) Math.max(1, Math.min(elements, bytes / rowsBytes)), bytes / 2 / keys.size());
  }
}
