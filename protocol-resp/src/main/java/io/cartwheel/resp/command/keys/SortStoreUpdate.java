package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * SORT with STORE, of the first key into the last, which may be the same. A key without a value is
 * an empty list, and storing that deletes the destination; answers its length, 0.
 */
public record SortStoreUpdate() implements CommandUpdate {
  public static final Opcode OPCODE = new Opcode(15, in -> new SortStoreUpdate());

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    if (current.get(0).exists()) {
      return CommandUpdate.unchanged(current, KeyUpdate.WRONG_TYPE);
    }
    return current.get(current.size() - 1).exists()
        ? new Decision(List.of(Change.NONE, Change.DELETE), ReplyBytes.encode(Reply.ZERO))
        : CommandUpdate.unchanged(current, Reply.ZERO);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(0).toBytes();
  }
}
