package io.cartwheel.server.migration.report;

/**
 * How far the current stage of a migration has come.
 *
 * @param stage a word for users, such as {@code copying}
 * @param keys of this stage so far
 * @param done of {@code total}, in the stage's own unit: bytes of a file, or keys of a server
 * @param total an estimate; 0 if unknown
 */
public record Progress(String stage, long keys, long done, long total, long elapsedMillis) {
  /** Earlier estimates are mostly warm-up. */
  private static final long FIRST_ESTIMATE_MILLIS = 1_000;

  public Status.Line describe(Status.Line line) {
    return line.put("stage", stage)
        .put("keys", keys)
        .put("keys-total", estimatedKeys())
        .put("percent", percent())
        .put("keys-per-second", keysPerSecond())
        .put("seconds-left", secondsLeft());
  }

  /** 0 if unknown. */
  private long estimatedKeys() {
    return done == 0 || total == 0 ? 0 : Math.round((double) keys * Math.max(done, total) / done);
  }

  private long keysPerSecond() {
    return keys * 1000 / Math.max(1, elapsedMillis);
  }

  /** -1 if unknown. */
  private int percent() {
    return total == 0 ? -1 : (int) Math.min(100, 100.0 * done / total);
  }

  /** -1 if unknown. */
  private long secondsLeft() {
    return total == 0 || done == 0 || elapsedMillis < FIRST_ESTIMATE_MILLIS
        ? -1
        : (long) Math.ceil(Math.max(0, total - done) * (elapsedMillis / 1000.0) / done);
  }
}
