package io.cartwheel.resp.server.flow;

import io.cartwheel.resp.push.StateBudget;
import io.cartwheel.resp.server.flow.ClientBudget.Taker;
import java.util.function.LongSupplier;

/**
 * What one connection takes of the room that all share. It owns all of the connection's
 * reservations, and {@link #close} releases them. On its loop, except for {@link #takenBytes}.
 */
public final class SessionBudget {
  /** A connection that holds less is not in the way of others while it waits. */
  public static final int HOLDING_BYTES = 32 * 1024;

  /** An estimate reserves at most one part in this many of the clients' memory, or one value. */
  private static final int RESERVED_SHARE = 8;

  /** A connection that holds less than one part in this many is not the cause of an overrun. */
  private static final int HARMLESS_SHARE = 64;

  private final SessionScheduler scheduler;
  private final LongSupplier incompleteBytes;
  private final Taker onTurn;
  private boolean awaitsTurn;
  private boolean isClosed;

  /** As last reported. */
  private long takenBytes;

  /** The part of it that is for replies to come. */
  private long promisedBytes;

  /** What it has in the {@link StateBudget}; no part of {@link #takenBytes}. */
  private long stateBytes;

  /**
   * @param incompleteBytes of the command or MULTI that the client is still sending
   * @param resume called on the loop when {@link #mayExtend} is worth asking again
   */
  public SessionBudget(SessionScheduler scheduler, LongSupplier incompleteBytes, Runnable resume) {
    this.scheduler = scheduler;
    this.incompleteBytes = incompleteBytes;
    this.onTurn =
        none ->
            scheduler.loop.execute(() -> {
              awaitsTurn = false;
              resume.run();
            });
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

  /**
   * Asks for room, as {@link ClientBudget#take}.
   *
   * @param blockedBytes of the complete commands that cannot end before it is found
   */
  public boolean take(long bytes, long blockedBytes, Taker taker) {
    long heldBytes = blockedBytes + incompleteBytes.getAsLong();
    boolean found =
        (heldBytes > HOLDING_BYTES || isDebtor())
            ? scheduler.budget.takeMore(this, bytes, heldBytes, taker)
            : scheduler.budget.take(bytes, takenBytes, taker);
    takenBytes += found ? bytes : 0;
    return found;
  }

  /** Whether an incomplete request is so long that it grows only as {@link #mayExtend} allows. */
  public boolean holdsLongRequest() {
    return incompleteBytes.getAsLong() > HOLDING_BYTES;
  }

  /** Whether an incomplete request may grow by short words; if not, it queues for its turn. */
  public boolean mayExtend() {
    if (isDebtor() || scheduler.budget.fitsGuarantee(0)) {
      return true;
    }
    awaitsTurn =
        awaitsTurn || !scheduler.budget.takeMore(this, 0, incompleteBytes.getAsLong(), onTurn);
    return !awaitsTurn;
  }

  /** Whether it has queued in {@link #mayExtend}. */
  public boolean awaitsTurn() {
    return awaitsTurn;
  }

  /** Whether it has the overdraft of the {@link ClientBudget}. */
  public boolean isDebtor() {
    return scheduler.budget.isDebtor(this);
  }

  /** Passes the overdraft on. */
  public void repay() {
    scheduler.budget.repay(this);
  }

  /** The same, because the client has fallen silent. */
  public void forfeit() {
    scheduler.budget.forfeit(this);
  }

  /** As {@link ClientBudget#takeAhead}. */
  public boolean takeAhead(long bytes) {
    boolean found = scheduler.budget.takeAhead(bytes);
    takenBytes += found ? bytes : 0;
    return found;
  }

  /** How much to reserve for a reply of this estimated length. */
  public long reservationFor(long expectedBytes, long maxValueBytes) {
    long shareBytes = scheduler.budget.workBytes() / RESERVED_SHARE;
    return Math.min(expectedBytes, Math.max(shareBytes, maxValueBytes));
  }

  /**
   * Whether so many more bytes would add noticeably to an {@link ClientBudget#isOverrun}.
   *
   * @param replacedBytes what comes free in exchange
   */
  public boolean isOverrunWith(long bytes, long replacedBytes) {
    return bytes > HOLDING_BYTES
        && takenBytes + bytes > scheduler.budget.maxBytes() / HARMLESS_SHARE
        && scheduler.budget.isOverrun(replacedBytes);
  }

  /** There is room now for what had found none. */
  public void onTaken(long bytes) {
    takenBytes += bytes;
  }

  /** This much of what has been taken is for a reply that comes later. */
  public void promise(long bytes) {
    promisedBytes += bytes;
  }

  /** Takes and promises memory without asking, for a part of a reply that is there already. */
  public void onCollected(long bytes) {
    promisedBytes += bytes;
    takenBytes += bytes;
    scheduler.count(bytes);
  }

  /** The memory for replies that are not complete yet. */
  public long promisedBytes() {
    return promisedBytes;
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

  /** Reserves memory for more state until the next {@link #countState}, if there is room. */
  public boolean takeState(long bytes) {
    StateBudget state = scheduler.budget.state();
    if (bytes <= 0 || stateBytes + bytes <= StateBudget.ALLOWANCE_BYTES) {
      state.count(bytes);
    } else if (!state.tryTake(bytes)) {
      return false;
    }
    stateBytes += bytes;
    return true;
  }

  /** As {@link StateBudget#isCrowded}. */
  public boolean isStateCrowded() {
    return scheduler.budget.state().isCrowded();
  }

  /** Reports how much state this connection keeps now. */
  public void countState(long keptBytes) {
    long change = (isClosed ? 0 : keptBytes) - stateBytes;
    if (change != 0) {
      stateBytes += change;
      scheduler.budget.state().count(change);
    }
  }

  /** Reports how much this connection's requests and replies take now. */
  public void count(long keptBytes) {
    long change = (isClosed ? 0 : keptBytes + promisedBytes) - takenBytes;
    if (change != 0) {
      takenBytes += change;
      scheduler.count(change);
    }
  }

  /** The connection has ended, and so have its commands. Idempotent. */
  public void close() {
    isClosed = true;
    forget(onTurn);
    count(0);
    countState(0);
    scheduler.report();
    repay();
  }
}
