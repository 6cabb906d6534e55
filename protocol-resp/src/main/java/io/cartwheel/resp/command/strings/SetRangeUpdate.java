package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;

/**
 * SETRANGE: overwrites a part of the value, which is padded with zeros if it is too short. Answers
 * the new length.
 *
 * @param offset where the part begins, 0 or more
 * @param newExpiryMillis of a key that does not exist yet
 * @param maxSizeBytes of the result
 */
public record SetRangeUpdate(long offset, byte[] part, long newExpiryMillis, long maxSizeBytes)
    implements StringEdit {
  public static final UpdateCode OPCODE = new UpdateCode(6, SetRangeUpdate::read);

  @Override
  public Edited edit(BlockString before) {
    if (part.length == 0) {
      return new Edited(null, Reply.integer(before.length()));
    }
    if (offset > maxSizeBytes - part.length) {
      return new Edited(null, Arguments.TOO_LARGE);
    }
    BlockString after = before.with((int) offset, part);
    return new Edited(after, Reply.integer(after.length()));
  }

  @Override
  public int valueBytes() {
    return part.length;
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.SETRANGE);
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(28 + part.length)
        .writeLong(offset)
        .writeBytes(part)
        .writeLong(newExpiryMillis)
        .writeLong(maxSizeBytes)
        .finish();
  }

  private static SetRangeUpdate read(ByteReader in) {
    return new SetRangeUpdate(in.readLong(), in.readBytes(), in.readLong(), in.readLong());
  }
}
