package io.cartwheel.resp.server.flow;

/** The largest of the latest samples. Sampled by one thread, told to any. */
public final class RecentMaximum {
  /** As many seconds as Redis looks back. */
  private static final int SAMPLES = 8;

  private final long[] samples = new long[SAMPLES];
  private int next;
  private volatile long maximum;

  public void sample(long value) {
    samples[next] = value;
    next = (next + 1) % SAMPLES;
    long largest = 0;
    for (long one : samples) {
      largest = Math.max(largest, one);
    }
    maximum = largest;
  }

  public long get() {
    return maximum;
  }
}
