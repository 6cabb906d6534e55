package io.cartwheel.cluster.coordinate.transaction.execute.workspace;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Sibling;

/**
 * Gives each run of an attempt its instant, and checks that its keys were valid then. For one
 * thread at a time.
 *
 * <p>A key that was locked before the instant is always valid at it. So the instant moves on with
 * each key that is loaded, until the run first depends on the time. A key that is locked after that
 * makes the attempt <em>late</em> if:
 *
 * <ul>
 *   <li>it was written after the instant;
 *   <li>it is transactional and has expired in between, which a reader may have seen; or
 *   <li>half of a time to live that the run gives it has passed by then.
 * </ul>
 *
 * The next attempt locks all those keys first.
 */
public final class AttemptClock {
  /**
   * A script may find other keys in each run. After so many late attempts the instant moves on with
   * every key, so that the script ends, and still judges no key by a time before its lock.
   */
  static final int MAX_LATE_ATTEMPTS = 8;

  private final HybridClock clock;
  private final int lateAttempts;
  private long instantMillis;

  /** The instant by the hybrid clock, which stamps rows and follows the fastest member. */
  private long hybridMillis;

  private boolean hasInstant;
  private boolean isFixed;
  private long lastLoadMillis;

  /** Keys that were read optimistically must be locked before this time. */
  private long validationDeadlineMillis = Lifetimes.NEVER;

  private boolean isLate;

  public AttemptClock(HybridClock clock, int lateAttempts) {
    this.clock = clock;
    this.lateAttempts = lateAttempts;
  }

  /**
   * The run takes its instant at the first use: a pipeline can add commands until its body starts.
   */
  public void beginRun() {
    isFixed = false;
    hasInstant = false;
  }

  private void advance() {
    instantMillis = clock.expiry().nowMillis();
    hybridMillis = Math.max(instantMillis, clock.nowMillis());
  }

  /** The instant for a command whose keys are loaded. */
  public long instantMillis() {
    if (!hasInstant) {
      hasInstant = true;
      advance();
    }
    if (lastLoadMillis > instantMillis && (!isFixed || isLastResort())) {
      advance();
    }
    return instantMillis;
  }

  /** The instant for a body, which may do anything with it. */
  public long fixInstant() {
    long millis = instantMillis();
    isFixed = true;
    return millis;
  }

  private boolean isLastResort() {
    return lateAttempts >= MAX_LATE_ATTEMPTS;
  }

  void onLoaded(WorkspaceKey key) {
    lastLoadMillis = clock.expiry().nowMillis();
    key.onLoadedAt(lastLoadMillis);
  }

  /** A command is about to read the key. May throw as its draft does. */
  public void onRead(WorkspaceKey key) {
    long expiryMillis = key.nextExpiryAfter(instantMillis);
    isFixed |= expiryMillis != Lifetimes.NEVER;
    if (key.isChanged()) {
      return;
    }
    if (isFixed && key.loadedMillis() > instantMillis) {
      isLate |= HybridClock.millisOf(key.copy().head().latestTime()) > hybridMillis;
    }
    if (key.replicas().keyspace().consistency().isTransactional()) {
      requireLockBefore(key, expiryMillis);
    }
  }

  /** A command has ended with this draft of the key. */
  public void onExecuted(WorkspaceKey key, Draft draft, ExecutionContext command) {
    long expiryMillis = command.firstNewExpiryMillis();
    // Streams take their IDs and idle times from the clock.
    isFixed |= expiryMillis != Lifetimes.NEVER || draft.type() == Sibling.STREAM;
    // Only once: a time to live may be shorter than any round trip.
    if (expiryMillis != Lifetimes.NEVER && lateAttempts == 0) {
      requireLockBefore(key, expiryMillis - (expiryMillis - instantMillis) / 2);
    }
  }

  private void requireLockBefore(WorkspaceKey key, long deadlineMillis) {
    if (key.source() == WorkspaceKey.Source.QUORUM) {
      isLate |= key.loadedMillis() >= deadlineMillis;
    } else {
      validationDeadlineMillis = Math.min(validationDeadlineMillis, deadlineMillis);
    }
  }

  /** All keys that have been read are locked. */
  void onValidated() {
    isLate |= clock.expiry().nowMillis() >= validationDeadlineMillis;
    validationDeadlineMillis = Lifetimes.NEVER;
  }

  public boolean isLate() {
    return isLate && !isLastResort();
  }
}
