package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SETRANGE: overwrites a part of the value, which is padded with zeros if it is too short. Answers
 * the new length.
 *
 * @param offset where the part begins, 0 or more
 * @param newExpiryMillis of a key that does not exist yet
 * @param maxSizeBytes of the result
 */
public record SetRangeUpdate(long offset, byte[] part, long newExpiryMillis, long maxSizeBytes)
    implements KeyUpdate {
  public static final Opcode OPCODE = new Opcode(6, SetRangeUpdate::read);

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    byte[] before = StringValue.bytes(current);
    if (part.length == 0) {
      return Outcome.reply(Reply.integer(before.length));
    }
    if (offset > maxSizeBytes - part.length) {
      return Outcome.reply(Arguments.TOO_LARGE);
    }
    int end = (int) offset + part.length;
    byte[] after = Arrays.copyOf(before, Math.max(before.length, end));
    System.arraycopy(part, 0, after, (int) offset, part.length);
    long expiry = StringValue.keptExpiry(current, newExpiryMillis);
    return new Outcome(StringValue.put(after, expiry, nowMillis), Reply.integer(after.length));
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
