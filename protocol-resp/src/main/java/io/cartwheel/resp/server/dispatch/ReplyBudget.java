package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.server.flow.SessionBudget;

/**
 * Room for the long replies of one session, out of its {@link SessionBudget}. A read whose reply
 * finds none is carried out once more; room that is found meanwhile is reserved for it. On the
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
   * Whether there is room for a long reply. Only the reply that leaves next may wait for room, so
   * that later ones never keep it out.
   */
  boolean find(PendingCall call, long bytes) {
    if (call.budgetBytes > 0) {
      release(call);
      return true;
    }
    if (!replies.isAwaited(call)) {
      return budget.takeAhead(bytes);
    }
    call.awaitsBudget = !budget.take(bytes, replies.wordBytes(), call);
    return !call.awaitsBudget;
  }

  /** Reserves room for a postponed command if its reply leaves next: now, or once there is some. */
  void reserve(PendingCall call, long bytes) {
    if (replies.isAwaited(call)) {
      call.awaitsBudget = !budget.take(bytes, replies.wordBytes(), call);
      if (!call.awaitsBudget) {
        promise(call, bytes);
      }
    }
  }

  /** Room has been taken for a command that had found none; it is reserved. */
  void onFound(PendingCall call, long bytes) {
    budget.onTaken(bytes);
    call.awaitsBudget = false;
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
