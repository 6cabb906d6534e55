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

  static final Reply.Error TOO_MANY_KEYS =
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

  static boolean areTooMany(List<Key> keys) {
    return keys.size() > MAX_KEYS && !SingleStep.shareCoordinator(keys);
  }

  /** The error for a command that has just joined the queues, or null if they have room for it. */
  static Reply.@Nullable Error refusalOf(AttemptUpdates command, StateBudget memory) {
    if (mayRefuse(command) && memory.isFull()) {
      return NO_ROOM_FOR_MANY;
    }
    return memory.isFullForBlocking() && sizeOf(command.keys) > StateBudget.ALLOWANCE_BYTES
        ? NO_ROOM
        : null;
  }

  private static long sizeOf(List<Key> keys) {
    return keys.stream().mapToLong(key -> KEY_BYTES + key.bytes().length).sum();
  }

  /** Whether the command is refused as soon as its node or a coordinator is short of memory. */
  static boolean mayRefuse(AttemptUpdates command) {
    return command.isAcrossSlots && command.keys.size() > MANY_KEYS;
  }
}
