package io.cartwheel.server.migration.report;

/**
 * How far the current stage of a migration has come.
 *
 * @param stage a word for users, such as {@code copying}
 * @param keys of this stage so far
 * @param estimatedKeys of the whole stage; 0 if unknown
 * @param elements of this stage's large keys so far
 * @param share of the stage that is done, from 0 to 1; negative if unknown
 */
public record Progress(
    String stage, long keys, long estimatedKeys, long elements, double share, long elapsedMillis) {
  /** Earlier estimates are mostly warm-up. */
  private static final long FIRST_ESTIMATE_MILLIS = 1_000;

  public Status.Line describe(Status.Line line) {
    return line.put("stage", stage)
        .put("keys", keys)
        .put("keys-total", estimatedKeys)
        .put("elements", elements)
        .put("percent", share < 0 ? -1 : (int) (100 * share))
        .put("keys-per-second", keys * 1000 / Math.max(1, elapsedMillis))
        .put("seconds-left", secondsLeft());
  }

  /** -1 if unknown. */
  private long secondsLeft() {
    return share <= 0 || elapsedMillis < FIRST_ESTIMATE_MILLIS
        ? -1
        : (long) Math.ceil((1 - share) / share * elapsedMillis / 1000);
  }
}
