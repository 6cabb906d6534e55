package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.server.dispatch.PendingCall.State;
import io.cartwheel.resp.server.flow.SessionBudget;
import io.cartwheel.resp.server.flow.Wakeup;
import org.jspecify.annotations.Nullable;

/**
 * The memory for one session's long replies, out of its {@link SessionBudget}. A read whose reply
 * does not fit runs again, and memory that becomes free meanwhile is reserved for it. A write, a
 * script or an EXEC cannot run again, so it reserves memory before it begins. On the session's
 * loop.
 */
final class ReplyBudget {
  private final SessionBudget budget;
  private final SessionReplies replies;

  /** The oldest command, while it queues for memory in order to begin. */
  private @Nullable PendingCall queued;

  ReplyBudget(SessionBudget budget, SessionReplies replies) {
    this.budget = budget;
    this.replies = replies;
  }

  /**
   * Takes memory for a long reply, if there is any. Only the oldest reply may wait for memory, so
   * newer replies cannot starve it.
   */
  boolean find(PendingCall call, long bytes) {
    if (call.budgetBytes > 0) {
      release(call);
      return true;
    }
    return replies.isAwaited(call)
        ? budget.take(bytes, replies.wordBytes(), call)
        : budget.takeAhead(bytes);
  }

  /** Reserves room for a postponed command if its reply leaves next: now, or once there is some. */
  void reserve(PendingCall call, long bytes) {
    if (replies.isAwaited(call)) {
      if (budget.take(bytes, replies.wordBytes(), call)) {
        promise(call, bytes);
      } else {
        call.moveTo(State.AWAITING_MEMORY);
      }
    }
  }

  /**
   * Reserves memory for the expected reply of a command that cannot run again.
   *
   * @return what the command has to wait for; null if it may begin
   */
  @Nullable Wakeup reserveBeforeRun(PendingCall call, long expectedBytes, long maxValueBytes) {
    if (call == queued) {
      return Wakeup.MEMORY;
    }
    long bytes = budget.reservationFor(expectedBytes, maxValueBytes);
    boolean isAwaited = replies.isAwaited(call);
    if (isAwaited ? budget.take(bytes, replies.wordBytes(), call) : budget.takeAhead(bytes)) {
      promise(call, bytes);
      return null;
    }
    queued = isAwaited ? call : queued;
    return isAwaited ? Wakeup.MEMORY : Wakeup.REPLY;
  }

  /** Whether the call will be told when there is memory for it. */
  boolean isQueued(PendingCall call) {
    return call == queued || call.state() == State.AWAITING_MEMORY;
  }

  /** Whether a reply has so far exceeded its reservation that keeping it would risk the heap. */
  boolean isOverrunBy(PendingCall call, long bytes) {
    return bytes > call.budgetBytes && budget.isOverrunWith(bytes, call.bytes + call.budgetBytes);
  }

  /** Room has been taken for a command that had found none; it is reserved. */
  void onFound(PendingCall call, long bytes) {
    budget.onTaken(bytes);
    queued = call == queued ? null : queued;
    if (call.state() == State.AWAITING_MEMORY) {
      call.moveTo(State.POSTPONED);
    }
    promise(call, bytes);
  }

  /** Gives back room that has been taken for a reply for which nobody waits any more. */
  void refuse(long bytes) {
    budget.refuse(bytes);
  }

  /** Ends a command's reservation, if it has one: its reply has come. */
  void release(PendingCall call) {
    budget.onKept(call.budgetBytes);
    call.budgetBytes = 0;
  }

  /** A command will never begin: it neither keeps room nor waits for any. */
  void forget(PendingCall call) {
    release(call);
    budget.forget(call);
    queued = call == queued ? null : queued;
  }

  private void promise(PendingCall call, long bytes) {
    release(call);
    budget.promise(bytes);
    call.budgetBytes = bytes;
  }
}
