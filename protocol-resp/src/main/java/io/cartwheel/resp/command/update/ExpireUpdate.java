package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.RelativeExpiry;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * EXPIRE and its relatives. Answers 1 if the expiry was set, or had passed so that the key is gone;
 * else 0.
 *
 * @param flags a sum of the constants here
 * @param expiryMillis absolute or relative; may be in the past, even before 1970
 */
public record ExpireUpdate(int flags, long expiryMillis) implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(9, ExpireUpdate::read);

  /** Only if there is no expiry. */
  public static final int IF_NONE = 1;

  /** Only if there is one. */
  public static final int IF_EXISTS = 2;

  /** Only if it is later than before; no expiry is the latest. */
  public static final int IF_LATER = 4;

  /** Only if it is earlier than before; no expiry is the latest. */
  public static final int IF_EARLIER = 8;

  @Override
  public UpdateResult execute(WorkingSet keys) {
    long absolute = RelativeExpiry.resolve(expiryMillis, keys.nowMillis());
    if (absolute != expiryMillis) {
      return new ExpireUpdate(flags, absolute).execute(keys);
    }
    if (flags == 0 && absolute <= keys.expiredUpToMillis() && !keys.reading(0).exists()) {
      keys.deleteHidden(0);
    }
    return KeyUpdate.super.execute(keys);
  }

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    if (current == null || !holds(HeldExpiry.real(current.expiryMillis()))) {
      return Outcome.reply(Reply.ZERO);
    }
    return expiryMillis <= nowMillis
        ? new Outcome(Change.DELETE, Reply.ONE)
        : new Outcome(Change.expiring(current, expiryMillis), Reply.ONE);
  }

  private boolean holds(long before) {
    boolean none = before == Sibling.NO_EXPIRY;
    return ((flags & IF_NONE) == 0 || none)
        && ((flags & IF_EXISTS) == 0 || !none)
        && ((flags & IF_LATER) == 0 || (!none && expiryMillis > before))
        && ((flags & IF_EARLIER) == 0 || none || expiryMillis < before);
  }

  @Override
  public Traits traits() {
    return KeyUpdate.super.traits().with(Trait.READS_PARTS);
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.EXPIRE);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(9).writeByte(flags).writeLong(expiryMillis).finish();
  }

  private static ExpireUpdate read(ByteReader in) {
    return new ExpireUpdate(in.readByte(), in.readLong());
  }
}
