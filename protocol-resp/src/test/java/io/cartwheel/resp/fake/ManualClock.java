package io.cartwheel.resp.fake;

import io.cartwheel.cluster.kit.MillisClock;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that stands still until it is moved. */
public final class ManualClock implements MillisClock {
  private final AtomicLong millis;

  public ManualClock(long wallMillis) {
    millis = new AtomicLong(wallMillis);
  }

  public void advance(long byMillis) {
    millis.addAndGet(byMillis);
  }

  @Override
  public long wallMillis() {
    return millis.get();
  }

  @Override
  public long monotonicNanos() {
    return millis.get() * 1_000_000;
  }
}
