package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * MSETEX: carries out a SET on each key if the conditions of all of them hold. Answers 1 or 0.
 *
 * @param sets in the order of the keys of the request; all have the same flags
 */
public record SetEachUpdate(List<SetUpdate> sets) implements ValueUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(54, SetEachUpdate::read);

  @Override
  public Traits traits() {
    return Traits.of(sets.get(0).traits().access()).with(Trait.IGNORES_VALUES);
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    List<Change> changes = new ArrayList<>(sets.size());
    for (int key = 0; key < sets.size(); key++) {
      Decision one = sets.get(key).decide(List.of(current.get(key)), nowMillis);
      if (!one.reply().equals(Reply.OK)) {
        return ValueUpdate.unchanged(
            current, one.reply() instanceof Reply.Error ? one.reply() : Reply.ZERO);
      }
      changes.addAll(one.changes());
    }
    return new Decision(changes, Reply.ONE);
  }

  @Override
  public int valueBytes() {
    return sets.stream().mapToInt(SetUpdate::valueBytes).sum();
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return sets.get(0).eventsOfPut();
  }

  @Override
  public byte[] encode() {
    ByteWriter out =
        OPCODE.begin(Integer.BYTES + SetUpdate.FIELDS_BYTES * sets.size() + valueBytes());
    out.writeInt(sets.size());
    sets.forEach(set -> set.write(out));
    return out.finish();
  }

  private static SetEachUpdate read(ByteReader in) {
    List<SetUpdate> sets = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      sets.add(SetUpdate.read(in));
    }
    if (sets.isEmpty()) {
      throw new IllegalArgumentException("no values");
    }
    return new SetEachUpdate(List.copyOf(sets));
  }
}
