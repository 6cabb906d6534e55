package io.cartwheel.resp.server;

import io.cartwheel.resp.server.dispatch.SessionCommands;
import io.cartwheel.resp.server.dispatch.SessionReplies;
import io.cartwheel.resp.server.flow.Wakeup;
import org.jspecify.annotations.NullMarked;

/**
 * Finds a session that has broken the rule of {@link SessionTurn}: it owes its client a reply, and
 * nothing is under way that would wake it. That is always a defect. On the session's loop.
 */
@NullMarked
final class StuckDetector {
  private static final long NOWHERE = -1;

  private final SessionMemory.Parts parts;
  private final SessionCommands commands;

  /** How many replies had left at the last check, if the session looked stuck. */
  private long stuckAt = NOWHERE;

  private int secondsStuck;

  StuckDetector(SessionMemory.Parts parts, SessionCommands commands) {
    this.parts = parts;
    this.commands = commands;
  }

  /**
   * Checks the session, once a second. One check is no proof, since a wake-up can be on its way
   * from another thread.
   *
   * @param awaited what the last turn has named
   * @return for how many whole seconds the session has been stuck at the same reply
   */
  int onSecond(Wakeup awaited, boolean hasTurnComing) {
    SessionReplies replies = parts.replies();
    boolean isAsleep =
        !hasTurnComing
            && awaited != Wakeup.TICK
            && awaited != Wakeup.CLOSE
            && parts.output().waitingBytes() == 0
            && (replies.first() == null
                ? parts.input().isReadable()
                : !commands.isOldestUnderWay());
    long position = isAsleep ? replies.sent() : NOWHERE;
    secondsStuck = isAsleep && position == stuckAt ? secondsStuck + 1 : 0;
    stuckAt = position;
    return secondsStuck;
  }
}
