package io.cartwheel.cluster.kit;

/** The clock of one machine: wrong by an offset, running at a rate of its own, and jumping. */
public final class MachineClock implements MillisClock {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final SimulatedTime time;
  private long offsetMillis;
  private long monotonicOffsetNanos;
  private double rate = 1;
  private long setAtMillis;
  private Runnable beforeStart = () -> {};

  public MachineClock(SimulatedTime time) {
    this.time = time;
  }

  public void set(long newOffsetMillis, double newRate) {
    offsetMillis = newOffsetMillis;
    rate = newRate;
  }

  public void jumpTo(long newOffsetMillis) {
    setAtMillis = newOffsetMillis == offsetMillis ? setAtMillis : time.wallMillis();
    offsetMillis = newOffsetMillis;
  }

  /** Moves the monotonic clock alone. Back only by as long as the process has been paused. */
  public void shiftMonotonic(long millis) {
    monotonicOffsetNanos += millis * NANOS_PER_MILLI;
  }

  public double rate() {
    return rate;
  }

  /** Whether its time of day is not the true one. */
  public boolean isWrong() {
    return offsetMillis != 0;
  }

  /** Right again; the monotonic reading stays as it runs. */
  public void correct() {
    jumpTo(0);
  }

  long millisSinceSet() {
    return time.wallMillis() - setAtMillis;
  }

  void onStart(Runnable action) {
    beforeStart = action;
  }

  /** A process is about to start on this machine. */
  public void beforeStart() {
    beforeStart.run();
  }

  @Override
  public long wallMillis() {
    return time.wallMillis() + offsetMillis;
  }

  @Override
  public long monotonicNanos() {
    return (long) (time.monotonicNanos() * rate) + monotonicOffsetNanos;
  }

  /** How long in true time. */
  public static long millis(long nanos) {
    return nanos / NANOS_PER_MILLI;
  }
}
