package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * GETEX with an option. Answers the value, and gives it an expiry.
 *
 * @param expiryMillis absolute, relative, or {@link Sibling#NO_EXPIRY} to remove the expiry
 */
public record GetExpireUpdate(long expiryMillis) implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(4, GetExpireUpdate::read);

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.ANSWERS_VALUE);
  }

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    if (current == null) {
      return Outcome.reply(Reply.NULL);
    }
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    Reply value = new Reply.Bulk(current.value());
    if (expiryMillis == Sibling.NO_EXPIRY && current.expiryMillis() == expiryMillis) {
      return Outcome.reply(value);
    }
    boolean hasPassed = StringValue.hasPassed(expiryMillis, nowMillis);
    return new Outcome(hasPassed ? Change.DELETE : Change.expiring(current, expiryMillis), value);
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(expiryMillis == Sibling.NO_EXPIRY ? KeyEvent.PERSIST : KeyEvent.EXPIRE);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(8).writeLong(expiryMillis).finish();
  }

  private static GetExpireUpdate read(ByteReader in) {
    return new GetExpireUpdate(in.readLong());
  }
}
