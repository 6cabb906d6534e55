package io.cartwheel.cluster.shard;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long the background work of a shard pauses between two slices, so that clients do not feel it
 * (DeCandia et al., "Dynamo", 2007, section 6.5): transfers, exchanges, surveys and sweeps.
 *
 * <p>It follows the 99th percentile of the time that clients' requests take, also of those that
 * other nodes have forwarded. The pause doubles while that is more than twice what it usually is
 * when nothing goes on in the background, or while the loop's timers fire late, because requests
 * wait just as long; otherwise it halves. Work that begins while there are requests begins with the
 * longest pause. It is never longer than {@link #MAX_PAUSE_MILLIS}, so that the work ends some day.
 * On the shard's loop only.
 */
public final class BackgroundThrottle {
  public static final int MAX_PAUSE_MILLIS = 20;

  /** Work in long slices keeps at least a quarter of its speed. */
  private static final int MAX_PAUSE_FACTOR = 3;

  /** A longer slice has probably waited for a stalled disk or process. */
  private static final long MAX_SLICE_MILLIS = 500;

  /** On an idle loop, a timer is at most a millisecond late. */
  private static final long LATE_NANOS = 5_000_000;

  private static final int MAX_TIMES = 2;

  /** So long a request may take whatever is usual: nobody feels it. */
  private static final double UNFELT_NANOS = 1_000_000;

  /** After this long without any, background work is over; and so are requests. */
  private static final long REST_NANOS = 1_000_000_000;

  /**
   * One request in a hundred takes longer than the estimate: so it rises ninety-nine times as much
   * for each of them as it falls for any other (Ma, Muthukrishnan and Sandler, "Frugal Streaming
   * for Estimating Quantiles", 2013).
   */
  private static final double RISE = 1.0495;

  private static final double FALL = 0.9995;

  /**
   * What is usual rises by no more than this with each request: whoever causes background work
   * often makes clients wait a moment before it begins, and that must not pass for usual.
   */
  private static final double USUAL_RISE = 1.0002;

  private final LongSupplier nanos;

  /** The 99th percentile. */
  private double present;

  /** What it usually is without background work. */
  private double quiet;

  /** Whether a request has been counted since the last timer. */
  private boolean wasAsked;

  /** Whether there are requests; without any, the percentile is that of a time gone by. */
  private boolean serves;

  private long servedNanos;
  private boolean works;
  private long workedNanos;
  private int pauseMillis;

  /** The end of the last step of a stream. */
  private long steppedNanos = Long.MIN_VALUE;

  /** When the streams will have rested enough for their steps so far. */
  private long restedNanos = Long.MIN_VALUE;

  /**
   * @param nanos the monotonic time
   */
  public BackgroundThrottle(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** A client's request has taken so long. */
  public void onRequest(long tookNanos) {
    wasAsked = true;
    present = follow(present, tookNanos);
    if (!works) {
      quiet = quiet == 0 ? present : Math.min(present, quiet * USUAL_RISE);
    }
  }

  private static double follow(double estimate, long value) {
    return estimate == 0 ? value : estimate * (value > estimate ? RISE : FALL);
  }

  /** Background work does something that clients may feel. */
  public void onWork() {
    pauseMillis = serves && !works ? MAX_PAUSE_MILLIS : pauseMillis;
    works = true;
    workedNanos = nanos.getAsLong();
  }

  /** A timer, one of many, fired this much later than it was due. */
  public void onTimer(long lateNanos) {
    long now = nanos.getAsLong();
    servedNanos = wasAsked ? now : servedNanos;
    serves = wasAsked || (serves && now - servedNanos < REST_NANOS);
    wasAsked = false;
    works &= now - workedNanos < REST_NANOS;
    boolean isFelt = serves && quiet > 0 && present > Math.max(UNFELT_NANOS, MAX_TIMES * quiet);
    pauseMillis =
        lateNanos > LATE_NANOS || (works && isFelt)
            ? Math.min(MAX_PAUSE_MILLIS, Math.max(1, pauseMillis * 2))
            : pauseMillis / 2;
  }

  /** How long to pause before the next slice; 0 for not at all. */
  public int pauseMillis() {
    return pauseMillis;
  }

  /**
   * How long a stream rests after a step that has just ended. Under the longest pause, the streams
   * of a shard together rest as long as they work, so faster hardware copies faster. Steps that
   * overlap count once, and rests below a millisecond add up.
   *
   * @param begunNanos the monotonic time at which the step began
   */
  public long restMillisAfterStep(long begunNanos) {
    onWork();
    long now = workedNanos;
    long maxNanos = TimeUnit.MILLISECONDS.toNanos(MAX_SLICE_MILLIS);
    long stepNanos = now - Math.max(begunNanos, steppedNanos);
    long owedNanos = Math.max(restedNanos, now - stepNanos) - (now - stepNanos);
    long restNanos = Math.min(maxNanos, owedNanos + stepNanos * pauseMillis / MAX_PAUSE_MILLIS);
    steppedNanos = now;
    restedNanos = now + restNanos;
    return TimeUnit.NANOSECONDS.toMillis(restNanos);
  }

  /** The pause for work whose slices are too long for a fixed pause to slow it down. */
  public long pauseMillisAfter(long sliceNanos) {
    long sliceMillis = Math.min(MAX_SLICE_MILLIS, TimeUnit.NANOSECONDS.toMillis(sliceNanos));
    return MAX_PAUSE_FACTOR * sliceMillis * pauseMillis / MAX_PAUSE_MILLIS;
  }
}
