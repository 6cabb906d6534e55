package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** GETDEL. Answers the value, and deletes it. */
public record GetDeleteUpdate() implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(3, GetDeleteUpdate::read);

  @Override
  public Traits traits() {
    return Traits.READ_MODIFY_WRITE.with(Trait.ANSWERS_VALUE);
  }

  @Override
  public boolean deletesHidden() {
    return true;
  }

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    if (current == null) {
      return Outcome.reply(Reply.NULL);
    }
    Reply wrongType = StringValue.wrongType(current);
    return wrongType != null
        ? Outcome.reply(wrongType)
        : new Outcome(Change.DELETE, new Reply.Bulk(current.value()));
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(0).finish();
  }

  private static GetDeleteUpdate read(ByteReader in) {
    return new GetDeleteUpdate();
  }
}
