package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An update of one key that is computed from the key's one value. A key with several live values is
 * refused: it is for the client to say which of them counts.
 */
public interface KeyUpdate extends ValueUpdate {
  /** The error for a value of another type than the command is for. */
  Reply WRONG_TYPE =
      new Reply.Error("WRONGTYPE Operation against a key holding the wrong kind of value");

  /** What is to be done. */
  record Outcome(Change change, Reply reply) {
    /** Nothing changes. */
    public static Outcome reply(Reply reply) {
      return new Outcome(Change.NONE, reply);
    }

    public Decision toDecision() {
      return new Decision(List.of(change), reply);
    }
  }

  /**
   * @param current the live value, or null
   */
  Outcome decide(@Nullable Sibling current, long nowMillis);

  @Override
  default Decision decide(List<Reading> current, long nowMillis) {
    Reading reading = current.get(0);
    return (reading.isConflict()
            ? Outcome.reply(conflict(reading.live().size()))
            : decide(reading.single(), nowMillis))
        .toDecision();
  }

  /** The error for a key that has several live values. */
  static Reply conflict(int values) {
    return new Reply.Error(
        "CONFLICT key has " + values + " concurrent values; GET it, then SET with CONTEXT");
  }
}
