package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * INCRBYFLOAT. Answers the sum.
 *
 * @param delta as the client wrote it; like Redis, it is checked after the value
 * @param newExpiryMillis of a key that does not exist yet
 */
public record IncrementFloatUpdate(byte[] delta, long newExpiryMillis) implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(8, IncrementFloatUpdate::read);
  private static final Reply NOT_A_FLOAT = Reply.err("value is not a valid float");

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    ExtendedFloat before =
        current == null ? ExtendedFloat.ZERO : ExtendedFloat.parse(current.value());
    ExtendedFloat increment = ExtendedFloat.parse(delta);
    if (before == null || increment == null) {
      return Outcome.reply(NOT_A_FLOAT);
    }
    ExtendedFloat sum = before.plus(increment);
    if (!sum.isFinite()) {
      return Outcome.reply(Reply.err("increment would produce NaN or Infinity"));
    }
    byte[] after = sum.toBytes();
    long expiry = StringValue.keptExpiry(current, newExpiryMillis);
    return new Outcome(StringValue.increment(after, expiry, nowMillis), new Reply.Bulk(after));
  }

  /** Whatever a client sends as a number, however long. */
  @Override
  public int valueBytes() {
    return delta.length;
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.INCRBYFLOAT);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(12 + delta.length).writeBytes(delta).writeLong(newExpiryMillis).finish();
  }

  private static IncrementFloatUpdate read(ByteReader in) {
    return new IncrementFloatUpdate(in.readBytes(), in.readLong());
  }
}
