package io.cartwheel.resp.rdb;

import java.io.IOException;

/** Bytes that are not valid RDB, and where they are. Nothing after them can be read. */
public final class RdbException extends IOException {
  private static final long serialVersionUID = 1;

  private final long offset;
  private final String reason;

  RdbException(long offset, String reason) {
    super(reason + " at offset " + offset);
    this.offset = offset;
    this.reason = reason;
  }

  /** Counted in bytes from the start of the file or payload. */
  public long offset() {
    return offset;
  }

  String reason() {
    return reason;
  }
}
