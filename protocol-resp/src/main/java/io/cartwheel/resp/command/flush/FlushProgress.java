package io.cartwheel.resp.command.flush;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.cartwheel.cluster.environment.EventLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows how far a group of flushes is, in the metrics and the log. The log also gets the result,
 * because the client may have gone. Test suites flush all the time, so a flush that succeeds within
 * a second is not logged.
 */
final class FlushProgress {
  private static final Logger LOG = LoggerFactory.getLogger(FlushProgress.class);
  private static final long FIRST_REPORT_MILLIS = 1_000;
  private static final long REPORT_MILLIS = 10_000;

  private final FlushPorts ports;
  private final String name;
  private final long begunNanos;
  private EventLoop.@Nullable Timer nextReport;
  private boolean hasReported;
  private long keys;
  private int partitionsDone;
  private int partitionsLeft;

  FlushProgress(FlushPorts ports, String name) {
    this.ports = ports;
    this.name = name;
    this.begunNanos = ports.clock().monotonicNanos();
  }

  void start() {
    nextReport = ports.loop().schedule(FIRST_REPORT_MILLIS, this::report);
  }

  void onDeleted(int count) {
    keys += count;
    ports.metrics().flushedKeys.inc(count);
  }

  /** So many partitions are flushed, or have failed for good. */
  void onPartitionsEnded(int count) {
    partitionsDone += count;
  }

  void setPartitionsLeft(int count) {
    ports.metrics().flushPartitionsLeft.inc(count - partitionsLeft);
    partitionsLeft = count;
  }

  /**
   * @param error null if the flush has succeeded
   */
  void onEnded(@Nullable String error) {
    if (error != null) {
      LOG.warn("{} has failed after {} s, {} keys deleted: {}", name, seconds(), keys, error);
    } else if (hasReported) {
      LOG.info("{} has finished after {} s, {} keys deleted", name, seconds(), keys);
    }
  }

  void close() {
    if (nextReport != null) {
      nextReport.cancel();
    }
  }

  private void report() {
    hasReported = true;
    LOG.info(
        "{} is under way: {} keys deleted in {} s, {} partitions left{}",
        name,
        keys,
        seconds(),
        partitionsLeft,
        partitionsDone == 0 ? "" : ", about " + seconds() * partitionsLeft / partitionsDone + " s");
    nextReport = ports.loop().schedule(REPORT_MILLIS, this::report);
  }

  private long seconds() {
    return NANOSECONDS.toSeconds(ports.clock().monotonicNanos() - begunNanos);
  }
}
