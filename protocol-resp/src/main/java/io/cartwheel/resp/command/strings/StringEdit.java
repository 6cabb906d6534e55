package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.acl.UserChanges.Outcome;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** An update that changes a part of a string, and so need not copy the rest. */
public interface StringEdit extends KeyUpdate {
  /**
   * @param value null if the string stays as it is
   */
  record Edited(@Nullable BlockString value, Reply reply) {}

  /**
   * @param before empty for a key that does not exist
   */
  Edited edit(BlockString before);

  /** Of a key that does not exist yet. */
  long newExpiryMillis();

  @Override
  default Traits traits() {
    return KeyUpdate.super.traits().with(Trait.READS_PARTS);
  }

  @Override
  default Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    Edited edited = edit(current == null ? BlockString.EMPTY : current.blocks());
    if (edited.value == null) {
      return Outcome.reply(edited.reply);
    }
    long expiry = StringValue.keptExpiry(current, newExpiryMillis());
    return new Outcome(
        StringValue.hasPassed(expiry, nowMillis)
            ? Change.DELETE
            : new Change.Edit(edited.value, expiry),
        edited.reply);
  }
}
