package io.cartwheel.resp.server.flow;

import io.cartwheel.resp.server.flow.ClientBudget.Taker;

/**
 * What one connection takes of the room that all share. On its loop, except for {@link
 * #takenBytes}.
 */
public final class SessionBudget {
  private final SessionScheduler scheduler;

  /** As last reported. */
  private long takenBytes;

  /** The part of it that is for replies to come. */
  private long promisedBytes;

  public SessionBudget(SessionScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** What this connection takes. From any thread, as of some moment. */
  public long takenBytes() {
    return takenBytes;
  }

  /** As {@link ClientBudget#mayGrow}. */
  public boolean mayGrow(long ownBytes) {
    return scheduler.budget.mayGrow(ownBytes);
  }

  /** Whether somebody waits for room. */
  public boolean isShort() {
    return scheduler.budget.anyWaits();
  }

  /** Asks for room, as {@link ClientBudget#take}. */
  public boolean take(long bytes, Taker taker) {
    boolean found = scheduler.budget.take(bytes, takenBytes, taker);
    takenBytes += found ? bytes : 0;
    return found;
  }

  /** As {@link ClientBudget#takeAhead}. */
  public boolean takeAhead(long bytes) {
    boolean found = scheduler.budget.takeAhead(bytes);
    takenBytes += found ? bytes : 0;
    return found;
  }

  /** There is room now for what had found none. */
  public void onTaken(long bytes) {
    takenBytes += bytes;
  }

  /** This much of what has been taken is for a reply that comes later. */
  public void promise(long bytes) {
    promisedBytes += bytes;
  }

  /** The reply has come, or never will. */
  public void onKept(long bytes) {
    promisedBytes -= bytes;
  }

  /** Gives back room that nobody needs any more, and that was not counted here. */
  public void refuse(long bytes) {
    scheduler.budget.count(-bytes);
  }

  /** The taker no longer wants any room. */
  public void forget(Taker taker) {
    scheduler.budget.forget(taker);
  }

  /** Reports how much this connection keeps now. */
  public void count(long keptBytes) {
    long change = keptBytes + promisedBytes - takenBytes;
    if (change != 0) {
      takenBytes += change;
      scheduler.count(change);
    }
  }
}
