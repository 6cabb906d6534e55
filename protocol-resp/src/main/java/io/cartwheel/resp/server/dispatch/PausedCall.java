package io.cartwheel.resp.server.dispatch;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.script.ScriptCommands;
import io.cartwheel.resp.push.Subscriptions;
import io.cartwheel.resp.server.control.Pause;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The command of one client that waits for the end of a {@link Pause}, for earlier commands that it
 * must not overtake, for the cluster version, or for a script that other nodes may know, and with
 * it everything that the client has sent after it. On the session's loop.
 */
public final class PausedCall {
  /**
   * They take effect when they are read, and may undo what an earlier CLIENT SETNAME does, or
   * change what an earlier CLIENT INFO shows.
   */
  private static final Set<String> RESETTING = Set.of("hello", "reset", "select");

  private static final Set<String> UNSUBSCRIBING = Set.of("quit", "reset");

  /** They change no key here, but Redis holds them with the writes. */
  private static final Set<String> MAY_REPLICATE = Set.of("publish", "spublish", "pfcount");

  private final Pause pause;
  private final CommandOrder order;
  private final ClientState client;
  private @Nullable PendingCall call;
  private boolean awaitsScript;
  private boolean awaitsHolds;

  /** When it last looked whether the pause is over. */
  private long lookedNanos;

  PausedCall(Pause pause, ClientState client, CommandOrder order) {
    this.order = order;
    this.pause = pause;
    this.client = client;
  }

  /**
   * Keeps the command if it has to wait; returns whether it does.
   *
   * @param isParsedAhead whether commands before it have had no chance to begin
   */
  boolean keep(PendingCall next, boolean isParsedAhead) {
    boolean isEarly = isParsedAhead && next.spec().order() == Order.READING && !isHarmless(next);
    Order kind = next.spec().order();
    awaitsScript =
        (kind == Order.SCRIPT || kind == Order.LOCAL) && ScriptCommands.namesUncertainScript(next);
    endSubscriptions(next);
    if (!isEarly
        && !awaitsScript
        && !awaitsHolds
        && !mustUnsubscribe(next)
        && !isHeld(next)
        && !wouldOvertake(next)
        && !VersionGate.holds(next)
        && !TimeGate.holds(next)) {
      return false;
    }
    call = next;
    lookedNanos = next.services().clock().monotonicNanos();
    client.blocked(isHeld(next));
    if (awaitsScript) {
      next.services().scripts().refresh(() -> client.resume(() -> awaitsScript = false));
    }
    return true;
  }

  /** QUIT and RESET take effect when they are read, but scripts may have counted the subscriber. */
  private void endSubscriptions(PendingCall next) {
    if (!awaitsHolds && order.size() == 0 && mustUnsubscribe(next)) {
      awaitsHolds = true;
      Subscriptions own = client.subscriptions();
      next.services()
          .clusterChannels()
          .holds()
          .change(
              own.channels(),
              client.caller(),
              client::resume,
              () -> {
                own.end();
                return true;
              },
              _ -> awaitsHolds = false);
    }
  }

  private boolean mustUnsubscribe(PendingCall next) {
    return client.isSubscribed() && UNSUBSCRIBING.contains(next.name());
  }

  /** Only a monitor can tell that a MULTI has overtaken earlier commands. */
  private static boolean isHarmless(PendingCall next) {
    return next.name().equals("multi") && !next.services().monitors().isWatched();
  }

  /** A write in a transaction is only queued; it is its EXEC that waits. */
  private boolean isHeld(PendingCall next) {
    if (!pause.holdsWrites()) {
      return false;
    } else if (pause.holdsAll()) {
      return true;
    } else if (next.spec().name().equals("exec")) {
      return ParsedCommand.of(client.transaction().commands()).stream()
          .anyMatch(PausedCall::countsAsWrite);
    }
    return !Refusals.isQueued(next.spec(), client) && countsAsWrite(next);
  }

  private static boolean countsAsWrite(ParsedCommand call) {
    CommandSpec spec = call.spec();
    return spec.isWrite() || MAY_REPLICATE.contains(spec.name()) || ScriptCommands.mayWrite(call);
  }

  private boolean wouldOvertake(PendingCall next) {
    return next.spec().order() == Order.READING
        && RESETTING.contains(next.spec().name())
        && order.hasUnbegunLocal();
  }

  public boolean isThere() {
    return call != null;
  }

  /** The command, if it need not wait any longer, else null. */
  @Nullable PendingCall release() {
    PendingCall next = call;
    if (next != null && isHeld(next)) {
      long now = next.services().clock().monotonicNanos();
      client.caller().onHeldUp(now - lookedNanos);
      lookedNanos = now;
      return null;
    }
    if (next != null) {
      endSubscriptions(next);
    }
    if (next == null
        || awaitsScript
        || awaitsHolds
        || mustUnsubscribe(next)
        || wouldOvertake(next)
        || VersionGate.holds(next)
        || TimeGate.holds(next)) {
      return null;
    }
    drop();
    return next;
  }

  public void drop() {
    call = null;
    client.blocked(false);
  }

  public long bytes() {
    return call == null ? 0 : call.bytes;
  }
}
