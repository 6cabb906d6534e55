package io.cartwheel.resp.command.hyperloglog;

import io.cartwheel.resp.push.KeyEvent;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * PFADD. Answers 1 if the HyperLogLog is new or has learnt something, else 0. The elements
 * themselves are not needed.
 *
 * @param newExpiryMillis of a key that does not exist yet
 */
public record ObserveUpdate(List<Observation> observations, long newExpiryMillis)
    implements KeyUpdate {
  public static final Opcode OPCODE = new Opcode(32, ObserveUpdate::read);

  @Override
  public Outcome decide(@Nullable Sibling current, long nowMillis) {
    try {
      HyperLogLog log = current == null ? HyperLogLog.empty() : HyperLogLog.of(current);
      boolean isNew = current == null;
      for (Observation observation : observations) {
        isNew |= log.add(observation);
      }
      if (!isNew) {
        return Outcome.reply(Reply.ZERO);
      }
      long expiry = StringValue.keptExpiry(current, newExpiryMillis);
      return new Outcome(StringValue.put(log.toChangedBytes(), expiry, nowMillis), Reply.ONE);
    } catch (ReplyException e) {
      return Outcome.reply(e.reply());
    }
  }

  @Override public List<KeyEvent> eventsOfPut() { return List.of(KeyEvent.PFADD); }

@Override
  public byte[] encode() {
    FieldWriter out = OPCODE.begin(12 + 5 * observations.size());
    out.i64(newExpiryMillis).i32(observations.size());
    for (Observation observation : observations) {
      out.i32(observation.register()).u8(observation.rank());
    }
    return out.toBytes();
  }

  private static ObserveUpdate read(FieldReader in) {
    long newExpiryMillis = in.i64();
    List<Observation> observations = new ArrayList<>();
    for (int left = in.i32(); left > 0; left--) {
      observations.add(new Observation(in.i32(), in.u8()));
    }
    return new ObserveUpdate(List.copyOf(observations), newExpiryMillis);
  }
}
