package io.cartwheel.server.console;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the doctor's runs among all open pages. At most one run is under way, no request waits for
 * it, and none starts while nobody asks. Safe for use by all threads.
 */
@NullMarked
final class LatestCheckup {
  private static final Logger log = LoggerFactory.getLogger(LatestCheckup.class);

  /** From the end of one run to the start of the next, so silent nodes only make runs rarer. */
  static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Longer than a pause and a run that waits for silent members, and then for silent gateways. */
  static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final Supplier<Optional<Checkup>> doctor;
  private final Executor worker;
  private final LongSupplier nanoTime;

  private @Nullable Checkup latest;
  private long endedNanos;
  private boolean isRunning;

  /**
   * @param doctor blocks, and runs on the worker
   */
  LatestCheckup(Supplier<Optional<Checkup>> doctor, Executor worker, LongSupplier nanoTime) {
    this.doctor = doctor;
    this.worker = worker;
    this.nanoTime = nanoTime;
    this.endedNanos = nanoTime.getAsLong() - PAUSE_NANOS;
  }

  /** Starts a run if one is due. Null while there is no recent result. */
  synchronized @Nullable Checkup get() {
    long ageNanos = nanoTime.getAsLong() - endedNanos;
    if (!isRunning && ageNanos >= PAUSE_NANOS) {
      isRunning = true;
      worker.execute(this::run);
    }
    return ageNanos <= VALID_NANOS ? latest : null;
  }

  private void run() {
    Checkup result = null;
    try {
      result = doctor.get().orElse(null);
    } catch (RuntimeException e) { // The edge of the thread.
      log.warn("the console could not run the doctor's checks", e);
    } finally {
      onEnded(result);
    }
  }

  private synchronized void onEnded(@Nullable Checkup result) {
    latest = result;
    endedNanos = nanoTime.getAsLong();
    isRunning = false;
  }
}
