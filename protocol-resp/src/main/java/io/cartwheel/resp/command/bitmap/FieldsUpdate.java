package io.cartwheel.resp.command.bitmap;

import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.strings.StringEdit;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * BITFIELD, and SETBIT, which is one operation on an integer of one bit. The value is first made
 * long enough for all that is to be written, even if nothing is in the end.
 *
 * @param bare whether the only operation's answer is the reply, not an array of all answers
 * @param newExpiryMillis of a key that does not exist yet
 */
public record FieldsUpdate(List<FieldOperation> operations, boolean bare, long newExpiryMillis)
    implements StringEdit {
  public static final UpdateCode OPCODE = new UpdateCode(30, FieldsUpdate::read);

  @Override
  public Edited edit(BlockString before) {
    for (FieldOperation operation : operations) {
      before.expect((int) (operation.offset() >>> 3), windowBytes(operation));
    }
    int needed = neededBytes();
    BlockString after = needed > before.length() ? before.with(needed, new byte[0]) : before;
    List<Reply> replies = new ArrayList<>(operations.size());
    for (FieldOperation operation : operations) {
      int from = (int) (operation.offset() >>> 3);
      FieldOperation inWindow = operation.fromItsFirstByte();
      byte[] old = after.read(from, windowBytes(operation));
      byte[] window = old.clone();
      replies.add(inWindow.apply(window));
      after = Arrays.equals(old, window) ? after : after.with(from, window);
    }
    return new Edited(
        after == before ? null : after, bare ? replies.get(0) : new Reply.Array(replies));
  }

  private static int windowBytes(FieldOperation operation) {
    return (int) ((operation.fromItsFirstByte().end() + 7) >>> 3);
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
