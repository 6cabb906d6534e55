package io.cartwheel.resp.command.strings;

import io.cartwheel.resp.push.KeyEvent;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * MSETNX on keys of one slot: sets all of them if none exists, else none.
 *
 * @param items in the order of the keys of the request
 */
public record SetAllIfNoneUpdate(List<Item> items) implements CommandUpdate {
  public static final Opcode OPCODE = new Opcode(11, SetAllIfNoneUpdate::read);

  /**
   * @param expiryMillis absolute, or {@link io.cartwheel.cluster.version.Sibling#NO_EXPIRY}
   */
  public record Item(byte[] value, long expiryMillis) {}

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    if (current.size() != items.size()) {
      throw new IllegalArgumentException(items.size() + " values, " + current.size() + " keys");
    }
    for (Reading reading : current) {
      if (reading.isConflict()) {
        return nothing(KeyUpdate.conflict(reading.live().size()));
      }
    }
    if (current.stream().anyMatch(Reading::exists)) {
      return nothing(Reply.ZERO);
    }
    List<Change> changes = new ArrayList<>(items.size());
    for (Item item : items) {
      changes.add(StringValue.put(item.value, item.expiryMillis, nowMillis));
    }
    return new Decision(changes, ReplyBytes.encode(Reply.ONE));
  }

  private Decision nothing(Reply reply) {
    return new Decision(Collections.nCopies(items.size(), Change.NONE), ReplyBytes.encode(reply));
  }

  @Override
  public int valueBytes() {
    return items.stream().mapToInt(item -> item.value().length).sum();
  }

  @Override public List<KeyEvent> eventsOfPut() { return List.of(KeyEvent.SET); }

@Override
  public byte[] encode() {
    FieldWriter out = OPCODE.begin(4 + 64 * items.size());
    out.i32(items.size());
    for (Item item : items) {
      out.bytes(item.value).i64(item.expiryMillis);
    }
    return out.toBytes();
  }

  private static SetAllIfNoneUpdate read(FieldReader in) {
    int count = in.i32();
    List<Item> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(new Item(in.bytes(), in.i64()));
    }
    return new SetAllIfNoneUpdate(List.copyOf(items));
  }
}
