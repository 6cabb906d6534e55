package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.StateBudget;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The limits of blocking commands on many keys. */
@NullMarked
final class WaitLimits {
  /** A read of streams is a transaction on all of them, which holds up their writers. */
  private static final int MAX_KEYS = 16_384;

  /** Commands on more keys of different slots are the first that a shortage of memory refuses. */
  private static final int MANY_KEYS = 1_024;

  /** About what a key takes in the wait queues, besides its name. */
  private static final long KEY_BYTES = 640;

  private static final Reply.Error TOO_MANY_KEYS =
      Reply.err("a blocking command takes at most " + MAX_KEYS + " keys of different slots");

  private static final Reply.Error NO_ROOM_FOR_MANY =
      StateBudget.refusal("too many keys to block on");

  private static final Reply.Error NO_ROOM =
      Reply.err(
          "too many keys to block on: with blocked clients, the state of all connections may take"
              + " three quarters of clients.max-memory");

  static final Reply.Error NO_ROOM_AT_MEMBER =
      Reply.err("too many keys to block on: a member needs a larger heap for its blocked clients");

  private WaitLimits() {}

  /** The error for a command on these keys, or null if it may join the queues. */
  static Reply.@Nullable Error refusalOf(List<Key> keys, StateBudget memory) {
    long bytes = 0;
    for (Key key : keys) {
      bytes += KEY_BYTES + key.bytes().length;
    }
    if (keys.size() > MANY_KEYS && !SingleStep.shareCoordinator(keys)) {
      return keys.size() > MAX_KEYS ? TOO_MANY_KEYS : memory.fits(bytes) ? null : NO_ROOM_FOR_MANY;
    }
    return bytes <= StateBudget.ALLOWANCE_BYTES || memory.fitsBlocked(bytes) ? null : NO_ROOM;
  }

  /** Whether the command is refused if a coordinator is short of memory. */
  static boolean mayRefuse(AttemptUpdates command) {
    return command.isAcrossSlots && command.keys.size() > MANY_KEYS;
  }
}
