package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.update.UpdateWrapper;

/**
 * The pop of a client that a wave has admitted. The coordinator runs it after those of older ones.
 */
record AdmittedPop(CommandUpdate update, BlockingQueues.Turn turn) implements UpdateWrapper {
  static final UpdateCode OPCODE =
      new UpdateCode(
          236,
          (in, updates) ->
              new AdmittedPop(
                  (BlockedAttemptUpdate) updates.decode(in.readBytes()),
                  new BlockingQueues.Turn(
                      LeaveUpdate.readPlace(in), in.readLong(), in.readBoolean())));

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return update.execute(keys);
  }

  @Override
  public byte[] encode() {
    ByteWriter out = OPCODE.begin(valueBytes()).writeBytes(update.encode());
    LeaveUpdate.writePlace(turn.place(), out);
    return out.writeLong(turn.arrivalMicros()).writeBoolean(turn.isLast()).finish();
  }

  @Override
  public CommandUpdate around(CommandUpdate other) {
    return new AdmittedPop(other, turn);
  }
}
