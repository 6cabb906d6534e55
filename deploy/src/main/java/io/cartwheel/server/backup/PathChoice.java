package io.cartwheel.server.backup;

import io.cartwheel.cluster.environment.Backoff;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a restore that has fallen back to commands tries pages again, and tells the operator
 * which path it takes. A long restore should not stay slow because of one brief fault.
 */
final class PathChoice {
  private static final long FIRST_PAUSE_MILLIS = 2_000;

  /** A try can wait for a connection that never comes, so tries become rare. */
  private static final long LONGEST_PAUSE_MILLIS = 300_000;

  /** The restore's own change of keyspaces ends at some members a moment later than at others. */
  private static final long FIRST_TRY_MILLIS = 2_000;

  private final Listener listener;
  private final Backoff pauses = new Backoff(FIRST_PAUSE_MILLIS, LONGEST_PAUSE_MILLIS);
  private long nextTryNanos = System.nanoTime();
  private long firstForPages;
  private long patienceMillis;

  /** Why it writes by commands; empty while it does not. */
  private String reason = "";

  PathChoice(Listener listener, boolean mayChangeKeyspaces) {
    this.listener = listener;
    this.patienceMillis = mayChangeKeyspaces ? FIRST_TRY_MILLIS : 0;
  }

  /** The time for retries in the attempt that begins. Only the first attempt gets any. */
  long takePatienceMillis() {
    long millis = patienceMillis;
    patienceMillis = 0;
    return millis;
  }

  /** The keys of a settled window exist, so their first owners would decline them. */
  void onSettled(SegmentRange window) {
    firstForPages = window.end();
    if (reason.isEmpty()) {
      note("the keys of the last pages may have reached only some owners");
    }
  }

  boolean mayTryPages(long segment) {
    return segment >= firstForPages && System.nanoTime() - nextTryNanos >= 0;
  }

  void useCommands(String why) {
    note(why);
    nextTryNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(pauses.nextMillis());
  }

  private void note(String why) {
    if (!why.equals(reason)) {
      listener.note("writing by commands, which is slower: " + why.replace("TRYAGAIN ", ""));
    }
    reason = why;
  }

  void onPagesStored() {
    if (!reason.isEmpty()) {
      listener.note("sending keys straight to their owners");
    }
    reason = "";
    pauses.reset();
  }
}
