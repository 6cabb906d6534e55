package io.cartwheel.resp.server;

/**
 * Room for the long replies of one session, out of its {@link SessionRoom}. A read whose reply
 * finds none is carried out once more; room that is found meanwhile is reserved for it. On the
 * session's loop.
 */
final class ReplyRoom {
  private final SessionRoom room;
  private final SessionReplies replies;

  ReplyRoom(SessionRoom room, SessionReplies replies) {
    this.room = room;
    this.replies = replies;
  }

  /**
   * Whether there is room for a long reply. Only the reply that leaves next may wait for room, so
   * that later ones never keep it out.
   */
  boolean find(PendingCall call, long bytes) {
    if (call.roomBytes > 0) {
      release(call);
      return true;
    }
    if (!replies.isAwaited(call)) {
      return room.takeAhead(bytes);
    }
    call.asksForRoom = !room.take(bytes, call);
    return !call.asksForRoom;
  }

  /** Reserves room for a postponed command if its reply leaves next: now, or once there is some. */
  void reserve(PendingCall call, long bytes) {
    if (replies.isAwaited(call)) {
      call.asksForRoom = !room.take(bytes, call);
      if (!call.asksForRoom) {
        promise(call, bytes);
      }
    }
  }

  /** Room has been taken for a command that had found none; it is reserved. */
  void onFound(PendingCall call, long bytes) {
    room.onTaken(bytes);
    call.asksForRoom = false;
    promise(call, bytes);
  }

  /** Gives back room that has been taken for a reply for which nobody waits any more. */
  void refuse(long bytes) {
    room.refuse(bytes);
  }

  /** Ends a command's reservation, if it has one: its reply has come. */
  void release(PendingCall call) {
    room.onKept(call.roomBytes);
    call.roomBytes = 0;
  }

  /** A command will never begin: it neither keeps room nor waits for any. */
  void forget(PendingCall call) {
    room.onKept(call.roomBytes);
    room.forget(call);
  }

  private void promise(PendingCall call, long bytes) {
    room.promise(bytes);
    call.roomBytes = bytes;
  }
}
