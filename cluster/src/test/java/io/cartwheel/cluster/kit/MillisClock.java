package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.environment.Clock;
import org.jspecify.annotations.NullMarked;

/** The clock of a test: it knows whole milliseconds only, and no load of the machine. */
@NullMarked
public interface MillisClock extends Clock {
  @Override
  default long wallMicros() {
    return wallMillis() * 1_000;
  }

  @Override
  default double runnableThreadsPerCore() {
    return 0;
  }
}
