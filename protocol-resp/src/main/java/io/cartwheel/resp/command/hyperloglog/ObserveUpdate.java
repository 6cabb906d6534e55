package io.cartwheel.resp.command.hyperloglog;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * PFADD. Answers 1 if the HyperLogLog is new or has learnt something, else 0. The elements
 * themselves are not needed.
 *
 * @param newExpiryMillis of a key that does not exist yet
 */
public record ObserveUpdate(List<Observation> observations, long newExpiryMillis)
    implements ValueUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(32, ObserveUpdate::read);

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    Reading key = current.get(0);
    try {
      HyperLogLog log = Objects.requireNonNullElseGet(HyperLogLog.of(key), HyperLogLog::empty);
      boolean isNew = !key.exists();
      for (Observation observation : observations) {
        isNew |= log.add(observation);
      }
      if (!isNew && !key.isConflict()) {
        return ValueUpdate.unchanged(current, Reply.ZERO);
      }
      long expiry = HyperLogLog.keptExpiry(key, newExpiryMillis);
      return new Decision(
          List.of(StringValue.put(log.toChangedBytes(), expiry, nowMillis)),
          isNew ? Reply.ONE : Reply.ZERO);
    } catch (ReplyException e) {
      return ValueUpdate.unchanged(current, e.reply());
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
