package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Update.Change;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.Nullable;

/**
 * DELEX with IFEQ, IFNE, IFDEQ or IFDNE, and DELIFEQ. Answers 1 if the value met the condition and
 * is deleted, else 0.
 *
 * @param isDelifeq DELIFEQ has another error for a key that is no string
 */
public record DeleteIfUpdate(ValueCondition condition, boolean isDelifeq) implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(35, DeleteIfUpdate::read);

  private static final Reply.Error NO_STRING =
      Reply.err("Key should be of string type if conditions are specified");

  public DeleteIfUpdate(ValueCondition condition) {
    this(condition, false);
  }

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    if (current == null) {
      return Outcome.reply(Reply.ZERO);
    } else if (StringValue.wrongType(current) != null) {
      return Outcome.reply(isDelifeq ? KeyUpdate.WRONG_TYPE : NO_STRING);
    }
    try {
      return condition.isMetBy(current)
          ? new Outcome(Change.DELETE, Reply.ONE)
          : Outcome.reply(Reply.ZERO);
    } catch (ReplyException e) {
      return Outcome.reply(e.reply());
    }
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(condition.encodedBytes() + 1);
    condition.write(out);
    return out.writeBoolean(isDelifeq).finish();
  }

  private static DeleteIfUpdate read(ByteReader in) {
    return new DeleteIfUpdate(ValueCondition.read(in), in.readBoolean());
  }
}
