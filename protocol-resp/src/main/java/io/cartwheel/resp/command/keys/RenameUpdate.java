package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;

/**
 * RENAME and RENAMENX: a {@link CopyUpdate} that deletes the first key in the same step.
 *
 * @param replaces true for RENAME, which answers OK; RENAMENX answers 1 or 0
 */
public record RenameUpdate(boolean replaces) implements ValueUpdate {
  public static final Opcode OPCODE = new Opcode(13, in -> new RenameUpdate(in.readBoolean()));

  static final Reply NO_SUCH_KEY = Reply.err("no such key");

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    if (!current.get(0).exists()) {
      return ValueUpdate.unchanged(current, NO_SUCH_KEY);
    }
    Decision copied = new CopyUpdate(replaces).decide(current, nowMillis);
    return copied.changes().get(1) instanceof Change.Put copy
        ? new Decision(List.of(Change.DELETE, copy), replaces ? Reply.OK : Reply.ONE)
        : copied;
  }

  @Override
  public List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    return decision.changes().get(1) instanceof Change.Put
        ? List.of(KeyEvent.NEW.of(1), KeyEvent.RENAME_FROM.of(0), KeyEvent.RENAME_TO.of(1))
        : List.of();
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(1).writeBoolean(replaces).finish();
  }
}
