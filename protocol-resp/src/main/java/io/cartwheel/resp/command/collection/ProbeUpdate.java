package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;

/**
 * Asks the coordinator of transactional keys whether a blocked client would be served now. It runs
 * the attempt as a query. If that finds nothing, the client keeps its place in line as usual.
 * Otherwise the result is {@link UpdateResult.Continued}, and a transaction has to take what there
 * is.
 */
record ProbeUpdate(BlockedAttemptUpdate attempt) implements CommandUpdate {
  static final UpdateCode OPCODE =
      new UpdateCode(
          230,
          (in, updates) -> new ProbeUpdate((BlockedAttemptUpdate) updates.decode(in.readBytes())));

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return attempt.execute(keys, true);
  }

  @Override
  public Traits traits() {
    return attempt.traits().with(Access.QUERY).with(Trait.PROBE);
  }

  @Override
  public int valueBytes() {
    return attempt.valueBytes();
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(valueBytes()).writeBytes(attempt.encode()).finish();
  }
}
