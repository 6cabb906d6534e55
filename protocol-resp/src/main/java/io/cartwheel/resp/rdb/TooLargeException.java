package io.cartwheel.resp.rdb;

import java.io.IOException;

/** A value exceeds a limit of its reader. The value has been skipped, so later keys can be read. */
public final class TooLargeException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean exceedsValueSize;

  TooLargeException(String message) {
    super(message);
    this.exceedsValueSize = false;
  }

  /** For a string or an element that is longer than the greatest allowed value. */
  public TooLargeException(long bytes, long maxValueBytes) {
    super(Long.toUnsignedString(bytes) + " bytes exceed max-value-size (" + maxValueBytes + ")");
    this.exceedsValueSize = true;
  }

  /** Whether the limit was the size of a value, which users can raise, or a fixed one. */
  public boolean exceedsValueSize() {
    return exceedsValueSize;
  }
}
