package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;

/**
 * RENAME, RENAMENX and MOVE: a {@link CopyUpdate} that deletes the first key in the same step.
 *
 * @param replaces true for RENAME, which answers OK; the others answer 1 or 0
 * @param moves true for MOVE, which answers 0 for a missing key too
 */
public record RenameUpdate(boolean replaces, boolean moves) implements ValueUpdate {
  public static final UpdateCode OPCODE =
      new UpdateCode(13, in -> new RenameUpdate(in.readBoolean(), in.readBoolean()));

  static final Reply NO_SUCH_KEY = Reply.err("no such key");

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    if (!current.get(0).exists()) {
      return ValueUpdate.unchanged(current, moves ? Reply.ZERO : NO_SUCH_KEY);
    }
    Decision copied = new CopyUpdate(replaces).decide(current, nowMillis);
    return copied.changes().get(1) instanceof Change.Put copy
        ? new Decision(List.of(Change.DELETE, copy), replaces ? Reply.OK : Reply.ONE)
        : copied;
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    keys.markMovedHere(1);
    return ValueUpdate.super.execute(keys);
  }

  @Override
  public List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    return decision.changes().get(1) instanceof Change.Put
        ? List.of(KeyEvent.NEW.of(1), departure(), arrival())
        : List.of();
  }

  Event departure() {
    return (moves ? KeyEvent.MOVE_FROM : KeyEvent.RENAME_FROM).of(0);
  }

  Event arrival() {
    return (moves ? KeyEvent.MOVE_TO : KeyEvent.RENAME_TO).of(1);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(2).writeBoolean(replaces).writeBoolean(moves).finish();
  }
}
