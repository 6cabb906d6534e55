package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;

/**
 * APPEND. Answers the new length.
 *
 * @param newExpiryMillis of a key that does not exist yet
 * @param maxSizeBytes of the result
 */
public record AppendUpdate(byte[] suffix, long newExpiryMillis, long maxSizeBytes)
    implements StringEdit {
  public static final UpdateCode OPCODE = new UpdateCode(5, AppendUpdate::read);

  @Override
  public Edited edit(BlockString before) {
    if ((long) before.length() + suffix.length > maxSizeBytes) {
      return new Edited(null, Arguments.TOO_LARGE);
    }
    BlockString after = before.with(before.length(), suffix);
    return new Edited(after, Reply.integer(after.length()));
  }

  @Override
  public int valueBytes() {
    return suffix.length;
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.APPEND);
  }

  @Override
  public byte[] encode() {
    return OPCODE
        .begin(20 + suffix.length)
        .writeBytes(suffix)
        .writeLong(newExpiryMillis)
        .writeLong(maxSizeBytes)
        .finish();
  }

  private static AppendUpdate read(ByteReader in) {
    return new AppendUpdate(in.readBytes(), in.readLong(), in.readLong());
  }
}
