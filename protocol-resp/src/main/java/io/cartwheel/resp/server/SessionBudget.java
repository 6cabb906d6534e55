package io.cartwheel.resp.server;

import io.cartwheel.resp.server.ClientBudget.Taker;

/**
 * What one connection takes of the room that all share. On its loop, except for {@link
 * #takenBytes}.
 */
final class SessionBudget {
  private final SessionScheduler scheduler;

  /** As last reported. */
  private long takenBytes;

  /** The part of it that is for replies to come. */
  private long promisedBytes;

  SessionBudget(SessionScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** What this connection takes. From any thread, as of some moment. */
  long takenBytes() {
    return takenBytes;
  }

  /** As {@link ClientBudget#mayGrow}. */
  boolean mayGrow(long ownBytes) {
    return scheduler.budget.mayGrow(ownBytes);
  }

  /** Whether somebody waits for room. */
  boolean isShort() {
    return scheduler.budget.anyWaits();
  }

  /** Asks for room, as {@link ClientBudget#take}. */
  boolean take(long bytes, Taker taker) {
    boolean found = scheduler.budget.take(bytes, takenBytes, taker);
    takenBytes += found ? bytes : 0;
    return found;
  }

  /** As {@link ClientBudget#takeAhead}. */
  boolean takeAhead(long bytes) {
    boolean found = scheduler.budget.takeAhead(bytes);
    takenBytes += found ? bytes : 0;
    return found;
  }

  /** There is room now for what had found none. */
  void onTaken(long bytes) {
    takenBytes += bytes;
  }

  /** This much of what has been taken is for a reply that comes later. */
  void promise(long bytes) {
    promisedBytes += bytes;
  }

  /** The reply has come, or never will. */
  void onKept(long bytes) {
    promisedBytes -= bytes;
  }

  /** Gives back room that nobody needs any more, and that was not counted here. */
  void refuse(long bytes) {
    scheduler.budget.count(-bytes);
  }

  /** The taker no longer wants any room. */
  void forget(Taker taker) {
    scheduler.budget.forget(taker);
  }

  /** Reports how much this connection keeps now. */
  void count(long keptBytes) {
    long change = keptBytes + promisedBytes - takenBytes;
    if (change != 0) {
      takenBytes += change;
      scheduler.count(change);
    }
  }
}
