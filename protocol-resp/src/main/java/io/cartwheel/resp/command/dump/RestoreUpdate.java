package io.cartwheel.resp.command.dump;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;

/**
 * RESTORE of a type without elements. The payload is opened only here, at the key's coordinator:
 * expanded it may be many times as long as the command, and room was made for no more than that
 * while it waits.
 *
 * @param replaces whether it overwrites whatever is there; else it is refused if anything is
 * @param expiryMillis absolute, relative, or {@link Sibling#NO_EXPIRY}; if it has passed, no key is
 *     left
 * @param payload as the client has sent it
 * @param maxBytes of the value
 */
public record RestoreUpdate(boolean replaces, long expiryMillis, byte[] payload, int maxBytes)
    implements ValueUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(14, RestoreUpdate::read);

  static final Reply BUSY_KEY = new Reply.Error("BUSYKEY Target key name already exists.");

  @Override
  public Traits traits() {
    return Traits.of(replaces ? Access.OVERWRITE : Access.READ_MODIFY_WRITE)
        .with(Trait.IGNORES_VALUES);
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    return outcome(current.get(0).exists(), nowMillis).toDecision();
  }

  private KeyUpdate.Outcome outcome(boolean exists, long nowMillis) {
    if (exists && !replaces) {
      return KeyUpdate.Outcome.reply(BUSY_KEY);
    }
    try {
      Change put = Payload.decode(payload, maxBytes, expiryMillis);
      if (expiryMillis != Sibling.NO_EXPIRY && expiryMillis <= nowMillis) {
        return new KeyUpdate.Outcome(exists ? Change.DELETE : Change.NONE, Reply.OK);
      }
      return new KeyUpdate.Outcome(put, Reply.OK);
    } catch (ReplyException e) {
      return KeyUpdate.Outcome.reply(e.reply());
    }
  }

  @Override
  public int valueBytes() {
    return Payload.openedBytes(payload, maxBytes);
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.RESTORE);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(17 + payload.length);
    return out.writeBoolean(replaces)
        .writeLong(expiryMillis)
        .writeBytes(payload)
        .writeInt(maxBytes)
        .finish();
  }

  private static RestoreUpdate read(ByteReader in) {
    return new RestoreUpdate(in.readBoolean(), in.readLong(), in.readBytes(), in.readInt());
  }
}
