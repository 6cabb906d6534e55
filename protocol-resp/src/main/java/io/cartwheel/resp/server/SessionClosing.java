package io.cartwheel.resp.server;

import io.cartwheel.cluster.environment.Invariants;
import io.cartwheel.resp.server.dispatch.SessionCaller;
import io.cartwheel.resp.server.dispatch.SessionCommands;
import io.netty.channel.Channel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/**
 * How a {@code Session} ends: which of the commands that it has received are still carried out, and
 * when its socket is closed. On the session's loop, unless said otherwise.
 */
@NullMarked
final class SessionClosing {
  /** A client that has taken nothing of its last replies for this long is not waited for. */
  private static final int CLOSE_SECONDS = 10;

  /**
   * The client and the node can each end a session at any moment, so the events come in any order.
   * Each only takes work away, and no phase is entered twice.
   */
  enum Phase {
    /** The session reads, parses and answers commands. */
    OPEN,
    /** The input has ended, and the commands that were read are still parsed and answered. */
    DRAINING,
    /** As after QUIT, no further command is parsed, and the earlier ones are answered. */
    QUITTING,
    /** The input has ended, no further command is parsed, and the last replies are leaving. */
    FLUSHING,
    /** The connection was killed or given up, and commands that have not begun never will. */
    GONE;

    /** Returns {@code next}, and fails unless it is this phase or may follow it. */
    Phase to(Phase next) {
      boolean isAllowed =
          switch (this) {
            case OPEN -> next != FLUSHING;
            case DRAINING, QUITTING -> next == this || next == FLUSHING || next == GONE;
            case FLUSHING -> next == FLUSHING || next == GONE;
            case GONE -> next == GONE;
          };
      return Invariants.checkTransition(this, next, isAllowed);
    }

    Phase afterInputEnd() {
      return switch (this) {
        case OPEN -> DRAINING;
        case QUITTING -> FLUSHING;
        case DRAINING, FLUSHING, GONE -> this;
      };
    }

    Phase afterLastCommand() {
      return switch (this) {
        case OPEN -> QUITTING;
        case DRAINING -> FLUSHING;
        case QUITTING, FLUSHING, GONE -> this;
      };
    }

    boolean parsesCommands() {
      return this == OPEN || this == DRAINING;
    }
  }

  private final SessionTurn.Host session;
  private final Channel channel;
  private final SessionCaller caller;
  private final SessionMemory.Parts parts;
  private final SessionCommands commands;

  /** Other threads only ever set {@link Phase#GONE}. */
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.OPEN);

  /** Independent of the phase: a client may close without waiting for its replies. */
  private boolean isSocketClosed;

  /** Whether the client sends no more, and may still want its commands to run. */
  private boolean saidAll;

  /** Whether its next bytes may be a late retransmission: see {@link #onCutOff}. */
  private boolean mayBeLate;

  SessionClosing(
      SessionTurn.Host session,
      Channel channel,
      SessionCaller caller,
      SessionMemory.Parts parts,
      SessionCommands commands) {
    this.session = session;
    this.channel = channel;
    this.caller = caller;
    this.parts = parts;
    this.commands = commands;
  }

  Phase phase() {
    return Objects.requireNonNull(phase.get());
  }

  boolean isSocketClosed() {
    return isSocketClosed;
  }

  private void advance(UnaryOperator<Phase> event) {
    Phase before = phase();
    // If another thread wins, the session is gone, and stays so.
    phase.compareAndSet(before, before.to(event.apply(before)));
  }

  private void enterGone() {
    phase.set(phase().to(Phase.GONE));
  }

  /**
   * The connection is gone, and nobody takes the replies to what still runs. A client that exits
   * with an unread reply resets its connection, so the commands that have arrived run as after a
   * close in good order. They do not if this node has hung up, because the client then sends them
   * elsewhere.
   */
  void onSocketClosed() {
    isSocketClosed = true;
    boolean hasNodeClosed = phase() != Phase.OPEN && phase() != Phase.QUITTING;
    if (!saidAll && !hasNodeClosed) {
      onInputEnd();
    }
    if (!saidAll) {
      enterGone();
      if (mayHaveTimedOut()) {
        caller.onAbandoned();
      }
    }
    caller.onClosed();
    Invariants.check(phase() != Phase.OPEN, "a session without a socket awaits no input");
    dropIfGone();
  }

  /**
   * The client sends no more; what it has sent is answered, then the connection is closed. But a
   * client that has closed while this node could not answer may have given its commands up, so
   * those that have not begun, or need a new attempt, get an error.
   */
  void onInputEnd() {
    if (caller.isAbandoned()) {
      return;
    }
    if (saidAll || !(mayBeLate || mayHaveTimedOut())) {
      saidAll = true;
      caller.onClosed();
    } else {
      if (!parts.input().isParsed() || parts.replies().first() != null) {
        session.services().frontMetrics().connectionsAbandoned.inc();
      }
      caller.onAbandoned();
    }
    drain();
  }

  private boolean mayHaveTimedOut() {
    return session.isHeldUp() || commands.shedding().isStuckInOutage();
  }

  /**
   * The node has begun shedding. An unused connection stays open, since it may be an operator's. If
   * the cut has hit its client too, its first command can arrive long after that has given up.
   */
  void onCutOff() {
    mayBeLate = !commands.shedding().usesData();
    commands.shedding().onCutOff();
  }

  /** No more bytes are read; what was read is answered, then the connection is closed. */
  void drain() {
    advance(Phase::afterInputEnd);
    parts.input().end();
    session.await();
  }

  void closeAfterReplies() {
    advance(Phase::afterLastCommand);
    parts.input().end();
  }

  /** From any thread. */
  void disconnect() {
    enterGone();
    var _ = channel.close();
  }

  /**
   * CLIENT KILL: closes the connection at once, except that replies still leave if they can do so
   * at once. What has not begun never will. From any thread.
   */
  void kill() {
    session
        .loop()
        .execute(() -> {
          enterGone();
          parts.input().end();
          dropIfGone();
          if (parts.output().isStuck()) {
            disconnect();
          } else {
            parts.output().closeWhenSent();
          }
        });
  }

  /** Forgets what has not begun. */
  void dropIfGone() {
    if (phase() == Phase.GONE) {
      parts.paused().drop();
      commands.drop();
      parts.input().drop();
    }
  }

  void beforeTurn() {
    mayBeLate &= parts.input().isParsed();
  }

  /** Closes the socket once the last command has been answered. */
  void afterTurn() {
    Phase now = phase();
    if ((now == Phase.DRAINING || now == Phase.FLUSHING) && parts.client().blocking().isOn()) {
      // It might wait for ever, for a client that has probably gone. Redis, too, hangs up.
      kill();
    }
    boolean isAllParsed =
        !now.parsesCommands()
            || (now == Phase.DRAINING && parts.input().isParsed() && !parts.paused().isThere());
    if (isAllParsed && parts.replies().first() == null) {
      advance(Phase::afterLastCommand);
      parts.input().drop();
      parts.output().closeWhenSent();
    }
  }

  /** Whether the client has let its last replies wait for too long. */
  boolean isOverdue(int secondsStill) {
    return !phase().parsesCommands() && secondsStill > CLOSE_SECONDS;
  }
}
