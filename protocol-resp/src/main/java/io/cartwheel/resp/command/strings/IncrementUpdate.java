package io.cartwheel.resp.command.strings;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * INCR, DECR, INCRBY, DECRBY. Answers the sum.
 *
 * @param newExpiryMillis of a key that does not exist yet
 */
public record IncrementUpdate(long delta, long newExpiryMillis) implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(7, IncrementUpdate::read);
  private static final Reply OVERFLOW = Reply.err("increment or decrement would overflow");

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    OptionalLong before =
        current == null ? OptionalLong.of(0) : RedisNumbers.parseLong(current.value());
    if (before.isEmpty()) {
      return Outcome.reply(Arguments.NOT_AN_INTEGER);
    }
    long a = before.getAsLong();
    long sum = a + delta;
    if (((a ^ sum) & (delta ^ sum)) < 0) {
      return Outcome.reply(OVERFLOW);
    }
    byte[] after = Long.toString(sum).getBytes(US_ASCII);
    long expiry = StringValue.keptExpiry(current, newExpiryMillis);
    return new Outcome(StringValue.increment(after, expiry, nowMillis), Reply.integer(sum));
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.INCRBY);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(16).writeLong(delta).writeLong(newExpiryMillis).finish();
  }

  private static IncrementUpdate read(ByteReader in) {
    return new IncrementUpdate(in.readLong(), in.readLong());
  }
}
