package io.cartwheel.resp.command.bitmap;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * BITFIELD, and SETBIT, which is one operation on an integer of one bit. The value is first made
 * long enough for all that is to be written, even if nothing is in the end.
 *
 * @param bare whether the only operation's answer is the reply, not an array of all answers
 * @param newExpiryMillis of a key that does not exist yet
 */
public record FieldsUpdate(List<FieldOperation> operations, boolean bare, long newExpiryMillis)
    implements KeyUpdate {
  public static final Opcode OPCODE = new Opcode(30, FieldsUpdate::read);

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    byte[] before = StringValue.bytes(current);
    byte[] after = Arrays.copyOf(before, Math.max(before.length, neededBytes()));
    List<Reply> replies = new ArrayList<>(operations.size());
    for (FieldOperation operation : operations) {
      replies.add(operation.apply(after));
    }
    Reply reply = bare ? replies.get(0) : new Reply.Array(replies);
    if (Arrays.equals(before, after)) {
      return Outcome.reply(reply);
    }
    long expiry = StringValue.keptExpiry(current, newExpiryMillis);
    return new Outcome(StringValue.put(after, expiry, nowMillis), reply);
  }

  private int neededBytes() {
    long endBits = 0;
    for (FieldOperation operation : operations) {
      if (operation.action() != FieldOperation.Action.GET) {
        endBits = Math.max(endBits, operation.end());
      }
    }
    return (int) ((endBits + 7) >>> 3);
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.SETBIT);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(13 + FieldOperation.ENCODED_BYTES * operations.size());
    out.writeBoolean(bare).writeLong(newExpiryMillis).writeInt(operations.size());
    operations.forEach(operation -> operation.write(out));
    return out.finish();
  }

  private static FieldsUpdate read(ByteReader in) {
    boolean bare = in.readBoolean();
    long newExpiryMillis = in.readLong();
    List<FieldOperation> operations = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      operations.add(FieldOperation.read(in));
    }
    if (operations.isEmpty()) {
      throw new IllegalArgumentException("no operations");
    }
    return new FieldsUpdate(List.copyOf(operations), bare, newExpiryMillis);
  }
}
