package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.server.dispatch.PendingCall.State;
import io.cartwheel.resp.server.flow.SessionBudget;

/**
 * The memory for one session's long replies, out of its {@link SessionBudget}. A read whose reply
 * does not fit runs again, and memory that becomes free meanwhile is reserved for it. On the
 * session's loop.
 */
final class ReplyBudget {
  private final SessionBudget budget;
  private final SessionReplies replies;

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

  /** Room has been taken for a command that had found none; it is reserved. */
  void onFound(PendingCall call, long bytes) {
    budget.onTaken(bytes);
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
  }

  private void promise(PendingCall call, long bytes) {
    release(call);
    budget.promise(bytes);
    call.budgetBytes = bytes;
  }
}
