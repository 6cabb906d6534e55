package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** PERSIST: removes the expiry. Answers 1 if there was one, else 0. */
public record PersistUpdate() implements KeyUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(10, PersistUpdate::read);

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    return current == null || current.expiryMillis() == Sibling.NO_EXPIRY
        ? Outcome.reply(Reply.ZERO)
        : new Outcome(Change.expiring(current, Sibling.NO_EXPIRY), Reply.ONE);
  }

  @Override
  public Traits traits() {
    return KeyUpdate.super.traits().with(Trait.READS_PARTS);
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.PERSIST);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(0).finish();
  }

  private static PersistUpdate read(ByteReader in) {
    return new PersistUpdate();
  }
}
