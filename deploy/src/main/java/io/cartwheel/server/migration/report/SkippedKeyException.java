package io.cartwheel.server.migration.report;

import java.io.IOException;

/** One key cannot be copied; others can. */
public class SkippedKeyException extends IOException {
  private static final long serialVersionUID = 1;

  private final Problem.Reason reason;

  public SkippedKeyException(Problem.Reason reason, String detail) {
    super(detail);
    this.reason = reason;
  }

  public Problem.Reason reason() {
    return reason;
  }
}
