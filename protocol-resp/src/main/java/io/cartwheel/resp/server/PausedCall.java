package io.cartwheel.resp.server;

import io.cartwheel.resp.command.CommandSpec.Order;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The command of one client that waits for the end of a {@link Pause}, or for earlier commands that
 * it must not overtake, and with it everything that the client has sent after it. On the session's
 * loop.
 */
final class PausedCall {
  /** They take effect when they are read, and may undo what an earlier CLIENT SETNAME does. */
  private static final Set<String> RESETTING = Set.of("hello", "reset");

  private final Pause pause;
  private final CommandOrder order;
  private final ClientState client;
  private @Nullable PendingCall call;

  PausedCall(Pause pause, ClientState client, CommandOrder order) {
    this.order = order;
    this.pause = pause;
    this.client = client;
  }

  /**
   * Keeps the command if it has to wait; returns whether it does.
   *
   * @param followsReads whether reads were parsed just before it, and have had no chance to begin
   */
  boolean keep(PendingCall next, boolean followsReads) {
    boolean isEarly = followsReads && next.spec().order() == Order.READING;
    if (!isEarly && !isHeld(next) && !wouldOvertake(next)) {
      return false;
    }
    call = next;
    client.blocked(isHeld(next));
    return true;
  }

  /** EXEC waits if one of the commands would that it carries out. */
  private boolean isHeld(PendingCall next) {
    boolean isExec = next.spec().name().equals("exec");
    return pause.holds(next.spec())
        || (isExec
            && PendingCall.of(client.transaction().commands()).stream()
                .anyMatch(command -> pause.holds(command.spec())));
  }

  private boolean wouldOvertake(PendingCall next) {
    return next.spec().order() == Order.READING
        && RESETTING.contains(next.spec().name())
        && order.hasUnbegunLocal();
  }

  boolean isThere() {
    return call != null;
  }

  /** The command, if it need not wait any longer, else null. */
  @Nullable PendingCall release() {
    PendingCall next = call;
    if (next == null || isHeld(next) || wouldOvertake(next)) {
      return null;
    }
    drop();
    return next;
  }

  void drop() {
    call = null;
    client.blocked(false);
  }

  long bytes() {
    return call == null ? 0 : call.bytes;
  }
}
