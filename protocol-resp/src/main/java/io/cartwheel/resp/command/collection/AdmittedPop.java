package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.Opcode;
import io.cartwheel.resp.command.update.UpdateResult;

/**
 * The pop of a client that a wave has admitted. The coordinator runs it after those of older ones.
 */
record AdmittedPop(CommandUpdate pop, BlockingQueues.Turn turn)
    implements CommandUpdate.OfElements {
  static final Opcode OPCODE =
      new Opcode(
          236,
          (in, updates) ->
              new AdmittedPop(
                  (BlockedAttemptUpdate) updates.decode(in.readBytes()),
                  new BlockingQueues.Turn(
                      LeaveUpdate.readPlace(in), in.readLong(), in.readBoolean())));

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return pop.execute(keys);
  }

  @Override
  public int valueBytes() {
    return pop.valueBytes();
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(valueBytes()).writeBytes(pop.encode());
    LeaveUpdate.writePlace(turn.place(), out);
    return out.writeLong(turn.arrivalMicros()).writeBoolean(turn.isLast()).finish();
  }
}
