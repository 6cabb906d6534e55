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
 * APPEND. Answers the new length.
 *
 * @param newExpiryMillis of a key that does not exist yet
 * @param maxSizeBytes of the result
 */
public record AppendUpdate(byte[] suffix, long newExpiryMillis, long maxSizeBytes)
    implements KeyUpdate {
  public static final Opcode OPCODE = new Opcode(5, AppendUpdate::read);

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    byte[] before = StringValue.bytes(current);
    if ((long) before.length + suffix.length > maxSizeBytes) {
      return Outcome.reply(Arguments.TOO_LARGE);
    }
    byte[] after = Arrays.copyOf(before, before.length + suffix.length);
    System.arraycopy(suffix, 0, after, before.length, suffix.length);
    long expiry = StringValue.keptExpiry(current, newExpiryMillis);
    return new Outcome(StringValue.put(after, expiry, nowMillis), Reply.integer(after.length));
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
