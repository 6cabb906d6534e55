package io.cartwheel.resp.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** Turns the parts of one collection into the commands with which a client would build it. */
public interface PartWriter extends Closeable {
  /**
   * What a writer may use.
   *
   * @param maxValueBytes the longest argument that the target takes
   */
  record Limits(Path spoolDirectory, int maxValueBytes) {}

  /** Appends the value's next piece to the batch. Returns false if none is left. */
  boolean writeNext(CommandBatch batch) throws IOException;

  /** Whether a batch that is applied twice leaves the same value. */
  boolean isIdempotent();

  /** How many pending entries the written consumer groups should have. */
  default long pendingEntries() {
    return 0;
  }

  @Override
  default void close() throws IOException {}
}
