package io.cartwheel.resp.command.hyperloglog;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.strings.StringValue;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * PFMERGE: the first key learns what the others know. Answers OK.
 *
 * @param newExpiryMillis of the first key if it does not exist yet
 */
public record MergeUpdate(long newExpiryMillis) implements ValueUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(33, MergeUpdate::read);

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    List<Change> changes = new ArrayList<>(Collections.nCopies(current.size(), Change.NONE));
    try {
      Union union = new Union();
      for (Reading reading : current) {
        union.add(reading);
      }
      Reading first = current.get(0);
      HyperLogLog log = Objects.requireNonNullElseGet(HyperLogLog.of(first), HyperLogLog::empty);
      union.addTo(log);
      long expiry = HyperLogLog.keptExpiry(first, newExpiryMillis);
      changes.set(0, StringValue.put(log.toChangedBytes(), expiry, nowMillis));
      return new Decision(changes, Reply.OK);
    } catch (ReplyException e) {
      return new Decision(changes, e.reply());
    }
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.PFADD);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(8).writeLong(newExpiryMillis).finish();
  }

  private static MergeUpdate read(ByteReader in) {
    return new MergeUpdate(in.readLong());
  }
}
