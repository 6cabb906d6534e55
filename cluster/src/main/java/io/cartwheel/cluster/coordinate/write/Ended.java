package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.HybridClock;
import java.util.Arrays;

/**
 * How a write ended, as in {@link Message.Forwarded}.
 *
 * @param reply of the update; empty if it has none
 * @param clock of the node that refused it, 0 for this node's
 */
record Ended(Outcome outcome, byte[] reply, int answered, int needed, long clock) {
  private static final byte[] NO_REPLY = new byte[0];

  /** It has changed nothing. */
  static Ended done(byte[] reply) {
    return new Ended(Outcome.DONE, reply, 0, 0, 0);
  }

  /**
   * @param owners how many have stored it themselves
   */
  static Ended stored(byte[] reply, int owners, int needed) {
    return new Ended(Outcome.DONE, reply, owners, needed, 0);
  }

  static Ended noQuorum(int answered, int needed) {
    return new Ended(Outcome.NO_QUORUM, NO_REPLY, answered, needed, 0);
  }

  static Ended unread(int answered, int needed) {
    return new Ended(Outcome.UNREAD, NO_REPLY, answered, needed, 0);
  }

  static Ended tooManySiblings(int count) {
    return new Ended(Outcome.TOO_MANY_SIBLINGS, NO_REPLY, count, 0, 0);
  }

  static Ended noSpace(int roomy, int needed) {
    return new Ended(Outcome.NO_SPACE, NO_REPLY, roomy, needed, 0);
  }

  static Ended refused(Outcome outcome) {
    return new Ended(outcome, NO_REPLY, 0, 0, 0);
  }

  static Ended of(Message.Forwarded message) {
    return new Ended(
        message.outcome(), message.reply(), message.answered(), message.needed(), message.clock());
  }

  /** Whether both say the same; as records they are equal only if they share their reply. */
  boolean isLike(Ended other) {
    return outcome == other.outcome
        && answered == other.answered
        && needed == other.needed
        && clock == other.clock
        && Arrays.equals(reply, other.reply);
  }

  /**
   * Whether too few nodes have room for its value, as far as the one that was asked can tell. That
   * is the last word, though another may reach more: this one may go on coordinating the key.
   */
  boolean tooFewHaveSpace() {
    return outcome == Outcome.NO_SPACE && answered < needed;
  }

  /** What the client is told of a write that is done. */
  Result<byte[]> toResult() {
    return new Result<>(reply, null, needed == 0 ? Result.NOT_WRITTEN : answered);
  }

  Message.Forwarded toMessage(long id, HybridClock own) {
    return new Message.Forwarded(
        id,
        outcome,
        reply,
        answered,
        needed,
        outcome == Outcome.LATE && clock == 0 ? own.now() : clock);
  }
}
