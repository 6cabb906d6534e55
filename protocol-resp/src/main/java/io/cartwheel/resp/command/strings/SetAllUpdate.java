package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.ValueUpdate;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * MSETNX, and MSET on keys of one slot: sets all of them, or none.
 *
 * @param items in the order of the keys of the request
 * @param ifNone whether none of the keys may exist
 */
public record SetAllUpdate(List<Item> items, boolean ifNone) implements ValueUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(11, SetAllUpdate::read);

  /**
   * @param expiryMillis absolute, relative, or {@link
   *     io.cartwheel.cluster.version.Sibling#NO_EXPIRY}
   */
  public record Item(byte[] value, long expiryMillis) {}

  @Override
  public Traits traits() {
    return Traits.of(ifNone ? Access.READ_MODIFY_WRITE : Access.OVERWRITE)
        .with(Trait.IGNORES_VALUES);
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    if (current.size() != items.size()) {
      throw new IllegalArgumentException(items.size() + " values, " + current.size() + " keys");
    }
    for (Reading reading : current) {
      if (ifNone && reading.isConflict()) {
        return ValueUpdate.unchanged(current, KeyUpdate.conflict(reading.live().size()));
      }
    }
    if (ifNone && current.stream().anyMatch(Reading::exists)) {
      return ValueUpdate.unchanged(current, Reply.ZERO);
    }
    List<Change> changes = new ArrayList<>(items.size());
    for (Item item : items) {
      changes.add(StringValue.put(item.value, item.expiryMillis, nowMillis));
    }
    return new Decision(changes, ifNone ? Reply.ONE : Reply.OK);
  }

  @Override
  public int valueBytes() {
    return items.stream().mapToInt(item -> item.value().length).sum();
  }

  @Override
  public List<KeyEvent> eventsOfPut() {
    return List.of(KeyEvent.SET);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(4 + 64 * items.size());
    out.writeInt(items.size());
    for (Item item : items) {
      out.writeBytes(item.value).writeLong(item.expiryMillis);
    }
    return out.writeBoolean(ifNone).finish();
  }

  private static SetAllUpdate read(ByteReader in) {
    int count = in.readInt();
    List<Item> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(new Item(in.readBytes(), in.readLong()));
    }
    return new SetAllUpdate(List.copyOf(items), in.readBoolean());
  }
}
