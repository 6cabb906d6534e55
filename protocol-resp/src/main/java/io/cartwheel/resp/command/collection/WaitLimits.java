package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The limits of blocking commands on many keys. None applies to keys that are all in one slot. */
@NullMarked
final class WaitLimits {
  /** A read of streams is a transaction on all of them, which holds up their writers. */
  private static final int MAX_KEYS = 16_384;

  /** A shortage of memory slows commands on no more keys down, but refuses none. */
  private static final int KEYS_ALWAYS_SERVED = 1_024;

  static final Reply.Error TOO_MANY_KEYS =
      Reply.err("a blocking command takes at most " + MAX_KEYS + " keys of different slots");

  static final Reply.Error NO_CLIENT_MEMORY =
      Reply.err("too many keys to block on: blocked clients may take half of clients.max-memory");

  static final Reply.Error NO_ROOM_AT_MEMBER =
      Reply.err("too many keys to block on: a member needs a larger heap for its blocked clients");

  private WaitLimits() {}

  static boolean areTooMany(List<Key> keys) {
    return keys.size() > MAX_KEYS && !SingleStep.shareCoordinator(keys);
  }

  /** Whether the command is refused if its node or a coordinator is short of memory. */
  static boolean mayRefuse(AttemptUpdates command) {
    return command.isAcrossSlots && command.keys.size() > KEYS_ALWAYS_SERVED;
  }
}
