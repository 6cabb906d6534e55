package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;

/** The step that reports a transaction's instant, for the replies of TIME and TTL. */
record InstantQuery() implements CommandUpdate {
  static final UpdateCode OPCODE = new UpdateCode(151, in -> new InstantQuery());

  static long millisOf(UpdateResult result) {
    return ((Reply.Int) result.reply()).value();
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return new UpdateResult.Done(Reply.integer(keys.nowMillis()));
  }

  @Override
  public Traits traits() {
    return Traits.QUERY.with(Trait.IGNORES_VALUES);
  }

  @Override
  public byte[] encode() {
    return OPCODE.begin(0).finish();
  }
}
