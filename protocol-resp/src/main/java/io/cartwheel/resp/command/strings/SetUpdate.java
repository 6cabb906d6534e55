package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * SET and its relatives. Without conditions it overwrites whatever is there; with any of them it is
 * computed from the key's one value.
 *
 * @param flags a sum of the constants here
 * @param expiryMillis absolute, relative, or {@link Sibling#NO_EXPIRY}; with {@link #KEEP_TTL} that
 *     of a key that does not exist yet
 */
public record SetUpdate(int flags, long expiryMillis, byte[] value) implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(1, SetUpdate::read);

  /** Only if nothing lives. */
  public static final int IF_NONE = 1;

  /** Only if something lives. */
  public static final int IF_EXISTS = 2;

  /** Answers the old value. */
  public static final int GET = 4;

  /** Keeps the expiry of the old value. */
  public static final int KEEP_TTL = 8;

  /** Answers 1 or 0, like SETNX. */
  public static final int INTEGER_REPLY = 16;

  /** What {@link #write} writes, without the bytes of the value. */
  static final int FIELDS_BYTES = 13;

  private static final int CONDITIONS = IF_NONE | IF_EXISTS | GET | KEEP_TTL;

  @Override
  public Traits traits() {
    return Traits.of(isPlain() ? Access.OVERWRITE : Access.READ_MODIFY_WRITE)
        .with(Trait.ANSWERS_VALUE, has(GET))
        .with(Trait.IGNORES_VALUES, !has(GET));
  }

  private boolean isPlain() {
    return (flags & CONDITIONS) == 0;
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    return isPlain()
        ? new Outcome(StringValue.put(value, expiryMillis, nowMillis), Reply.OK).toDecision()
        : KeyUpdate.super.decide(current, nowMillis);
  }

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = has(GET) ? StringValue.wrongType(current) : null;
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    boolean refused = current == null ? has(IF_EXISTS) : has(IF_NONE);
    Reply reply;
    if (has(GET)) {
      reply = current == null ? Reply.NULL : new Reply.Bulk(current.value());
    } else if (has(INTEGER_REPLY)) {
      reply = refused ? Reply.ZERO : Reply.ONE;
    } else {
      reply = refused ? Reply.NULL : Reply.OK;
    }
    if (refused) {
      return Outcome.reply(reply);
    }
    long expiry = has(KEEP_TTL) ? StringValue.keptExpiry(current, expiryMillis) : expiryMillis;
    return new Outcome(StringValue.put(value, expiry, nowMillis), reply);
  }

  private boolean has(int flag) {
    return (flags & flag) != 0;
  }

  @Override
  public int valueBytes() {
    return value.length;
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return expiryMillis == Sibling.NO_EXPIRY || has(KEEP_TTL)
        ? List.of(KeyEvent.SET)
        : List.of(KeyEvent.SET, KeyEvent.EXPIRE);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(Byte.BYTES + Long.BYTES + ByteWriter.sizeOfBytes(value.length));
    write(out);
    return out.finish();
  }

  /** Writes what {@link #read} reads, without the opcode. */
  void write(ByteWriter out) {
    out.writeByte(flags).writeLong(expiryMillis).writeBytes(value);
  }

  static SetUpdate read(ByteReader in) {
    return new SetUpdate(in.readByte(), in.readLong(), in.readBytes());
  }
}
