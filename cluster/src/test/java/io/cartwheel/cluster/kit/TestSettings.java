package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.node.NodeSettings.Limits;
import io.cartwheel.cluster.node.NodeSettings.Repair;
import io.cartwheel.cluster.node.NodeSettings.Timeouts;
import io.cartwheel.cluster.version.BlockLayout;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Settings for tests, which name only the values that they care about. */
@NullMarked
public final class TestSettings {

  public static final Timeouts TIMEOUTS = timeouts(1_000, 150, 300, 200, 1_000);
  public static final Repair REPAIR = repair(256L << 20, 10_800_000L, 60_000, 60_000);
  public static final Limits LIMITS = limits(16 << 20, 10, 100, 86_400_000L, 5_000, 64L << 20);
  public static final CoordinatorSettings COORDINATOR =
      coordinator(
          1_000, 300, 150, 100, 32L << 20, 5_000, 30_000, CoordinatorSettings.Limits.DEFAULTS);

  private TestSettings() {}

  /** With the usual delay for steps of the clocks. */
  public static Timeouts timeouts(
      int request, int replica, int attempt, int heartbeatInterval, int heartbeatTimeout) {
    return new Timeouts(request, replica, attempt, heartbeatInterval, heartbeatTimeout, 30_000);
  }

  /** With a scrub every 14 days. */
  public static Repair repair(
      long hintsMaxBytes,
      long hintsMaxAgeMillis,
      int antiEntropyIntervalMillis,
      long reapFloorMillis) {
    return new Repair(
        hintsMaxBytes,
        hintsMaxAgeMillis,
        antiEntropyIntervalMillis,
        reapFloorMillis,
        TimeUnit.DAYS.toMillis(14));
  }

  /** With the usual room for versions, and for what waits. */
  public static Limits limits(
      int maxValueSizeBytes,
      int vectorEntries,
      int liveSiblings,
      long tombstoneGraceMillis,
      long clockToleranceMillis,
      long rowCacheBytes) {
    return limits(
        maxValueSizeBytes,
        vectorEntries,
        liveSiblings,
        tombstoneGraceMillis,
        clockToleranceMillis,
        rowCacheBytes,
        0,
        256L << 20);
  }

  /** With a limit for transactions in proportion to the memory for waiting data. */
  public static Limits limits(
      int maxValueSizeBytes,
      int vectorEntries,
      int liveSiblings,
      long tombstoneGraceMillis,
      long clockToleranceMillis,
      long rowCacheBytes,
      long versionCacheBytes,
      long waitingBytes) {
    return limits(
        maxValueSizeBytes,
        vectorEntries,
        liveSiblings,
        tombstoneGraceMillis,
        clockToleranceMillis,
        rowCacheBytes,
        versionCacheBytes,
        waitingBytes,
        waitingBytes);
  }

  /** With the usual limits for packed collections, and the usual blocks. */
  public static Limits limits(
      int maxValueSizeBytes,
      int vectorEntries,
      int liveSiblings,
      long tombstoneGraceMillis,
      long clockToleranceMillis,
      long rowCacheBytes,
      long versionCacheBytes,
      long waitingBytes,
      long transactionBytes) {
    return new Limits(
        maxValueSizeBytes,
        vectorEntries,
        liveSiblings,
        tombstoneGraceMillis,
        clockToleranceMillis,
        rowCacheBytes,
        versionCacheBytes,
        waitingBytes,
        transactionBytes,
        Pack.Limits.DEFAULTS,
        BlockLayout.DEFAULT);
  }

  /** With fixed limits of rows, and the usual blocks. */
  public static CoordinatorSettings coordinator(
      long requestTimeoutMillis,
      long attemptTimeoutMillis,
      long replicaTimeoutMillis,
      int siblingLimit,
      long rowLimitBytes,
      long clockToleranceMillis,
      long maxRowAgeMillis,
      CoordinatorSettings.Limits limits) {
    return new CoordinatorSettings(
        requestTimeoutMillis,
        attemptTimeoutMillis,
        replicaTimeoutMillis,
        () ->
            new CoordinatorSettings.RowLimits(
                siblingLimit, rowLimitBytes, clockToleranceMillis, maxRowAgeMillis),
        limits,
        BlockLayout.DEFAULT);
  }
}
