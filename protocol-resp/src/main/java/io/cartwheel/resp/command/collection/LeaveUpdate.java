package io.cartwheel.resp.command.collection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Lines;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.FieldReader;
import io.cartwheel.resp.command.update.FieldWriter;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node gives up places at the coordinator of their keys, which are of one slot. */
record LeaveUpdate(List<Lines.Place> places) implements CommandUpdate.OfElements {
  static final Opcode OPCODE =
      new Opcode(
          79,
          in -> new LeaveUpdate(Stream.generate(() -> readPlace(in)).limit(in.count()).toList()));

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    keys.get(0).occasion().visit(Lines.Visit.releasing(places));
    return ReplyBytes.encode(Reply.OK);
  }

  @Override
  public boolean isQuery() {
    return true;
  }

  @Override
  public byte[] encode() {
    FieldWriter out = OPCODE.begin(0).i32(places.size());
    places.forEach(place -> writePlace(place, out));
    return out.toBytes();
  }

  static void writePlace(Lines.Place place, FieldWriter out) {
    out.bytes(place.node().value().getBytes(UTF_8)).i64(place.ticket());
  }

  static Lines.Place readPlace(FieldReader in) {
    return new Lines.Place(new NodeName(new String(in.bytes(), UTF_8)), in.i64());
  }
}
