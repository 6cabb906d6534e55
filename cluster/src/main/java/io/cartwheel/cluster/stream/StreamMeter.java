package io.cartwheel.cluster.stream;

import static io.cartwheel.cluster.metric.Metric.Unit.BYTES;
import static io.cartwheel.cluster.metric.Metric.Unit.MILLISECONDS;
import static io.cartwheel.cluster.metric.Metric.counter;
import static io.cartwheel.cluster.metric.Metric.gauge;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.cluster.ring.Intake;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Counts what the streams of a node bring, and estimates the rest: keys spread evenly over the
 * positions, so the share of the positions that the pages have covered tells a partition's size.
 * Safe for use by all threads.
 */
public final class StreamMeter {
  public static final List<Metric> METRICS =
      List.of(
          counter(
              "stream.pages",
              "pages that this node has fetched in moves, refills and a site's fill"),
          counter(
              "stream.rows",
              "rows that this node has received in moves, refills and a site's fill"),
          counter(
                  "stream.bytes",
                  "approximate size of the rows received in moves, refills and a site's fill")
              .in(BYTES),
          gauge("stream.partitions.left", "partitions that this node has yet to fetch"),
          gauge("stream.left.bytes", "estimated size of what this node has yet to fetch").in(BYTES),
          gauge("stream.left.ms", "estimated time until this node has fetched all; 0 if unknown")
              .in(MILLISECONDS));

  /** The rate is that of the last one or two such periods. */
  private static final long PERIOD_NANOS = 5_000_000_000L;

  private record Sample(long nanos, long bytes) {}

  private final Clock clock;
  private final Counter allPages;
  private final Counter allRows;
  private final Counter allBytes;

  // By shard, and then by shard again for what is to come from another site.
  private final int[] partitionsLeft;
  private final double[] sharesLeft;

  // Since nothing was left.
  private long bytes;
  private long coveredBytes;
  private double coveredShares;
  private Sample older;
  private Sample newer;

  public StreamMeter(int shards, Clock clock, MetricRegistry metrics) {
    this.clock = clock;
    this.partitionsLeft = new int[2 * shards];
    this.sharesLeft = new double[2 * shards];
    this.older = new Sample(clock.monotonicNanos(), 0);
    this.newer = older;
    this.allPages = metrics.counter("stream.pages");
    this.allRows = metrics.counter("stream.rows");
    this.allBytes = metrics.counter("stream.bytes");
    metrics.register("stream.partitions.left", (Gauge<Long>) () -> intake().partitionsLeft());
    metrics.register("stream.left.bytes", (Gauge<Long>) () -> intake().bytesLeft());
    metrics.register(
        "stream.left.ms", (Gauge<Long>) () -> Math.max(0, 1_000 * intake().secondsLeft()));
  }

  public synchronized void onStored(int rows, long rowBytes) {
    allRows.inc(rows);
    allBytes.inc(rowBytes);
    bytes += rowBytes;
  }

  /**
   * @param share of its partition's positions that the page has covered
   */
  synchronized void onPage(long pageBytes, double share) {
    allPages.inc();
    coveredBytes += pageBytes;
    coveredShares += share;
  }

  /**
   * Called several times a second.
   *
   * @param shares the sum of what is left of these partitions, each from 0 to 1
   */
  synchronized void onLeft(int shard, int partitions, double shares) {
    partitionsLeft[shard] = partitions;
    sharesLeft[shard] = shares;
    long now = clock.monotonicNanos();
    if (IntStream.of(partitionsLeft).sum() == 0) {
      bytes = 0;
      coveredBytes = 0;
      coveredShares = 0;
      older = new Sample(now, 0);
      newer = older;
    } else if (now - newer.nanos >= PERIOD_NANOS) {
      older = newer;
      newer = new Sample(now, bytes);
    }
  }

  /** As {@link #onLeft}, of what a shard has yet to fetch from another site. */
  public void onLeftOfSite(int shard, int partitions, double shares) {
    onLeft(partitionsLeft.length / 2 + shard, partitions, shares);
  }

  /** {@link Intake#NONE} until a page has shown that there are rows to fetch. */
  public synchronized Intake intake() {
    if (coveredBytes == 0 || IntStream.of(partitionsLeft).sum() == 0) {
      return Intake.NONE;
    }
    double shares = Arrays.stream(sharesLeft).sum();
    double seconds = Math.max(1, clock.monotonicNanos() - older.nanos) / 1e9;
    return new Intake(
        IntStream.of(partitionsLeft).sum(),
        bytes,
        coveredShares == 0 ? 0 : Math.round(coveredBytes / coveredShares * shares),
        Math.round((bytes - older.bytes) / seconds));
  }
}
