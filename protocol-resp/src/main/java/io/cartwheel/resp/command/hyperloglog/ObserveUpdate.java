package io.cartwheel.resp.command.hyperloglog;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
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

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.PFADD);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(12 + 5 * observations.size());
    out.writeLong(newExpiryMillis).writeInt(observations.size());
    for (Observation observation : observations) {
      out.writeInt(observation.register()).writeByte(observation.rank());
    }
    return out.finish();
  }

  private static ObserveUpdate read(ByteReader in) {
    long newExpiryMillis = in.readLong();
    List<Observation> observations = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      observations.add(new Observation(in.readInt(), in.readByte()));
    }
    return new ObserveUpdate(List.copyOf(observations), newExpiryMillis);
  }
}
