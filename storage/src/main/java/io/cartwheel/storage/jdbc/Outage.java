package io.cartwheel.storage.jdbc;

import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.UnavailableException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers that a database could not be reached. From then on one call at a time tries it, and all
 * others fail at once: else every thread that may wait would wait for a server that does not
 * answer, and there would be none left for the log. Safe for use by all threads.
 */
final class Outage {
  /** Between two trials. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final Logger log = LoggerFactory.getLogger(Outage.class);

  private final Path directory;
  private final String symptom;

  /** Why the database could not be reached; null if it could. */
  private final AtomicReference<@Nullable SQLException> cause = new AtomicReference<>();

  /** Whether a call is trying it. */
  private final AtomicBoolean trial = new AtomicBoolean();

  /** When the next may; of {@link System#nanoTime}. */
  private volatile long nextTrial;

  /**
   * @param directory for messages
   * @param symptom for messages; completes "the database ..."
   */
  Outage(Path directory, String symptom) {
    this.symptom = symptom;
    this.directory = directory;
  }

  /**
   * Begins a call.
   *
   * @return whether it is a trial; give that to {@link #end}
   * @throws UnavailableException if it need not be made
   */
  boolean begin() {
    SQLException known = cause.get();
    if (known == null) {
      return false;
    }
    if (System.nanoTime() - nextTrial < 0 || !trial.compareAndSet(false, true)) {
      throw exception(known);
    }
    return true;
  }

  void end(boolean isTrial) {
    if (isTrial) {
      trial.set(false);
    }
  }

  /** The database has answered. */
  void onAnswer() {
    if (cause.get() != null && cause.getAndSet(null) != null) {
      log.info("the database of {} is back", directory);
    }
  }

  /** It could not be reached; returns what to throw. */
  UnavailableException onFailure(SQLException failure) {
    nextTrial = System.nanoTime() + PAUSE_NANOS;
    if (cause.getAndSet(failure) == null) {
      log.warn(
          "the database of {} {}: {}; rows stay in the log meanwhile",
          directory,
          symptom,
          Failures.reason(failure));
    }
    return exception(failure);
  }

  /** What to throw for a failure, without remembering it. */
  UnavailableException exception(SQLException cause) {
    if (Failures.isLocalDiskFull(cause)) {
      return new DiskFullException(directory, cause);
    }
    return new UnavailableException(
        "the database of "
            + directory
            + " "
            + symptom
            + ": "
            + Failures.reason(cause)
            + "; start it, or see to storage.jdbc.url",
        cause);
  }
}
