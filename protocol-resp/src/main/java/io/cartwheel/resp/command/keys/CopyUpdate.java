package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;

/**
 * COPY of a string: the second key gets the one value of the first, with its expiry. Answers 1 if
 * it does, else 0.
 *
 * @param replaces whether it overwrites whatever the second holds, or leaves that alone
 */
public record CopyUpdate(boolean replaces) implements ValueUpdate {
  public static final UpdateCode OPCODE =
      new UpdateCode(12, in -> new CopyUpdate(in.readBoolean()));

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    Reading source = current.get(0);
    if (!source.exists() || (!replaces && current.get(1).exists())) {
      return ValueUpdate.unchanged(current, Reply.ZERO);
    } else if (source.isConflict()) {
      return ValueUpdate.unchanged(current, KeyUpdate.conflict(source.live().size()));
    }
    Sibling value = source.live().get(0);
    if (value.isCollection()) {
      return ValueUpdate.unchanged(current, KeyUpdate.WRONG_TYPE);
    }
    // The source of an import would never delete a client's copy, so its expiry is not held.
    Change copy =
        new Change.Put(value.value(), value.type(), HeldExpiry.real(value.expiryMillis()));
    return new Decision(List.of(Change.NONE, copy), Reply.ONE);
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.COPY_TO);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(1).writeBoolean(replaces).finish();
  }
}
