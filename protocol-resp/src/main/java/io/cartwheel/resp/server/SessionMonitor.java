package io.cartwheel.resp.server;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.control.Monitors;
import io.cartwheel.resp.server.dispatch.Connection;
import io.cartwheel.resp.server.dispatch.PendingCall;
import io.cartwheel.resp.server.dispatch.SessionReplies;
import java.util.function.Consumer;

/** MONITOR of one client. On the session's loop, except for {@link #offer}. */
final class SessionMonitor {
  /** A client may leave lines untaken up to one part in this many of what all clients may take. */
  private static final int SHARE = 8;

  private final Monitors monitors;
  private final SessionReplies replies;
  private final SessionPushes pushes;
  private final EventLoop loop;
  private final Consumer<String> offer = this::offer;
  private boolean on;

  SessionMonitor(Connection connection, SessionReplies replies, SessionPushes pushes) {
    this.monitors = connection.services().monitors();
    this.loop = connection.loop();
    this.replies = replies;
    this.pushes = pushes;
  }

  /**
   * @param call that asks for it; gets no reply if the client watches already
   */
  void begin(PendingCall call) {
    if (on) {
      call.silent = true;
    } else {
      on = true;
      replies.holdPushes(call);
      replies.whenBetween(this::onAnswered);
    }
  }

  private void onAnswered() {
    if (on) {
      monitors.add(offer);
    }
  }

  void end() {
    if (on) {
      on = false;
      monitors.remove(offer);
    }
  }

  /** Whether the client watches, and so need not say anything. */
  boolean isOn() {
    return on;
  }

  /**
   * A command begins, of which this line tells; if it is the client's own, the reply comes first.
   * From any thread.
   */
  private void offer(String line) {
    if (pushes.isPast(SHARE)) {
      pushes.breakOff("does not read the lines of MONITOR as fast as they come");
    } else {
      loop.execute(() ->
          pushes.offer(
              line.length(), () -> on && !replies.isOff() ? new Reply.Simple(line) : null));
    }
  }
}
