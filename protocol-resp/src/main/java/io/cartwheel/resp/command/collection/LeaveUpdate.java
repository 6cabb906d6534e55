package io.cartwheel.resp.command.collection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.stream.Stream;

/** A node gives up places at the coordinator of their keys, which are of one slot. */
record LeaveUpdate(List<BlockingQueues.Place> places) implements CommandUpdate {
  static final UpdateCode OPCODE =
      new UpdateCode(
          79,
          in ->
              new LeaveUpdate(Stream.generate(() -> readPlace(in)).limit(in.readSize()).toList()));

  @Override
  public UpdateResult execute(WorkingSet keys) {

    keys.drafts().get(0).execution().visit(BlockingQueues.Visit.releasing(places));
    return new UpdateResult.Done(Reply.OK);
  }

  @Override
  public Traits traits() {
    return Traits.QUERY.with(Trait.USES_ELEMENTS).with(Trait.PROBE);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(0).writeInt(places.size());
    places.forEach(place -> writePlace(place, out));
    return out.finish();
  }

  static void writePlace(BlockingQueues.Place place, ByteWriter out) {
    out.writeBytes(place.node().value().getBytes(UTF_8)).writeLong(place.ticket());
  }

  static BlockingQueues.Place readPlace(ByteReader in) {
    return new BlockingQueues.Place(new NodeName(new String(in.readBytes(), UTF_8)), in.readLong());
  }
}
