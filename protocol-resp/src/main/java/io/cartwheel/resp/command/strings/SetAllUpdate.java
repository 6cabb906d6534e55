package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * MSET and MSETNX on keys of one slot: sets all of them, or none.
 *
 * @param items in the order of the keys of the request
 * @param ifNone whether none of the keys may exist
 */
public record SetAllUpdate(List<Item> items, boolean ifNone) implements CommandUpdate {
  public static final Opcode OPCODE = new Opcode(11, SetAllUpdate::read);

  /**
   * @param expiryMillis absolute, or {@link io.cartwheel.cluster.version.Sibling#NO_EXPIRY}
   */
  public record Item(byte[] value, long expiryMillis) {}

  @Override
  public boolean isPlain() {
    return !ifNone;
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    if (current.size() != items.size()) {
      throw new IllegalArgumentException(items.size() + " values, " + current.size() + " keys");
    }
    for (Reading reading : current) {
      if (ifNone && reading.isConflict()) {
        return CommandUpdate.unchanged(current, KeyUpdate.conflict(reading.live().size()));
      }
    }
    if (ifNone && current.stream().anyMatch(Reading::exists)) {
      return CommandUpdate.unchanged(current, Reply.ZERO);
    }
    List<Change> changes = new ArrayList<>(items.size());
    for (Item item : items) {
      changes.add(StringValue.put(item.value, item.expiryMillis, nowMillis));
    }
    return new Decision(changes, ReplyBytes.encode(ifNone ? Reply.ONE : Reply.OK));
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
    FieldWriter out = OPCODE.begin(4 + 64 * items.size());
    out.i32(items.size());
    for (Item item : items) {
      out.bytes(item.value).i64(item.expiryMillis);
    }
    return out.u8(ifNone ? 1 : 0).toBytes();
  }

  private static SetAllUpdate read(FieldReader in) {
    int count = in.i32();
    List<Item> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(new Item(in.bytes(), in.i64()));
    }
    return new SetAllUpdate(List.copyOf(items), in.u8() != 0);
  }
}
