package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** SET with IFEQ, IFNE, IFDEQ or IFDNE: is carried out only if the value meets the condition. */
public record SetIfUpdate(ValueCondition condition, SetUpdate set) implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(34, SetIfUpdate::read);

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(
        Trait.ANSWERS_VALUE, set.traits().has(Trait.ANSWERS_VALUE));
  }

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    try {
      if (condition.isMetBy(current)) {
        return set.decide(current, nowMillis);
      }
    } catch (ReplyException e) {
      return Outcome.reply(e.reply());
    }
    return current != null && set.traits().has(Trait.ANSWERS_VALUE)
        ? Outcome.reply(new Reply.Bulk(current.value()))
        : Outcome.reply(Reply.NULL);
  }

  @Override
  public int valueBytes() {
    return set.valueBytes();
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return set.eventsOfPut();
  }

  @Override
  public byte[] encode() {
    ByteWriter out =
        OPCODE.begin(condition.encodedBytes() + SetUpdate.FIELDS_BYTES + set.value().length);
    condition.write(out);
    set.write(out);
    return out.finish();
  }

  private static SetIfUpdate read(ByteReader in) {
    return new SetIfUpdate(ValueCondition.read(in), SetUpdate.read(in));
  }
}
