package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * INCREX. It is stored as an increment by the amount that was applied, so concurrent ones add up.
 *
 * @param expiryMillis absolute, relative or {@link Sibling#NO_EXPIRY}; without {@link
 *     #SETS_EXPIRY}, only for a key that does not exist yet
 */
public record BoundedIncrementUpdate(BoundedIncrement increment, int flags, long expiryMillis)
    implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(15, BoundedIncrementUpdate::read);

  /** A sum beyond a bound becomes that bound. */
  public static final int SATURATES = 1;

  /** Replaces the expiry of an existing key. */
  public static final int SETS_EXPIRY = 2;

  /** Does so only if the key has none. */
  public static final int ONLY_FIRST_EXPIRY = 4;

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    Reply wrongType = StringValue.wrongType(current);
    if (wrongType != null) {
      return Outcome.reply(wrongType);
    }
    BoundedIncrement.Result result;
    try {
      result = increment.applyTo(current == null ? null : current.value(), has(SATURATES));
    } catch (ReplyException refused) {
      return Outcome.reply(refused.reply());
    }
    byte[] after = result.value();
    if (after == null) {
      return Outcome.reply(result.reply());
    }
    long expiry =
        setsExpiryOf(current) ? expiryMillis : StringValue.keptExpiry(current, expiryMillis);
    return new Outcome(StringValue.increment(after, expiry, nowMillis), result.reply());
  }

  private boolean setsExpiryOf(@Nullable Sibling current) {
    return has(SETS_EXPIRY) && !(has(ONLY_FIRST_EXPIRY) && expires(current));
  }

  private static boolean expires(@Nullable Sibling current) {
    return current != null && current.expiryMillis() != Sibling.NO_EXPIRY;
  }

  private boolean has(int flag) {
    return (flags & flag) != 0;
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(
        increment instanceof BoundedIncrement.OfFloats ? KeyEvent.INCRBYFLOAT : KeyEvent.INCRBY);
  }

  @Override
  public List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    List<Event> events = new ArrayList<>(KeyUpdate.super.events(current, decision, nowMillis));
    if (decision.changes().get(0) instanceof Change.Put) {
      Sibling before = current.get(0).single();
      if (setsExpiryOf(before) && expiryMillis != Sibling.NO_EXPIRY) {
        events.add(KeyEvent.EXPIRE.of(0));
      } else if (setsExpiryOf(before) && expires(before)) {
        events.add(KeyEvent.PERSIST.of(0));
      }
    }
    return events;
  }

  @Override
  public int valueBytes() {
    return increment.sizeBytes();
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(increment.sizeBytes() + Byte.BYTES + Long.BYTES);
    increment.write(out);
    return out.writeByte(flags).writeLong(expiryMillis).finish();
  }

  private static BoundedIncrementUpdate read(ByteReader in) {
    return new BoundedIncrementUpdate(BoundedIncrement.read(in), in.readByte(), in.readLong());
  }
}
