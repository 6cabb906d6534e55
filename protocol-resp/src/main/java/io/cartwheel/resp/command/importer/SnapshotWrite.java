package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;

/**
 * A command that overwrites a key with a snapshot's value, unless a client's key is to be kept. It
 * answers {@link #KEPT} or {@link #REPLACED} if it has met one.
 */
record SnapshotWrite(CommandUpdate update, OnConflict onConflict)
    implements TransactionStep.Wrapper {
  static final Reply.Simple KEPT = new Reply.Simple("KEPT");
  static final Reply.Simple REPLACED = new Reply.Simple("REPLACED");

  enum OnConflict {
    KEEP,
    REPLACE
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    Reading key = keys.original(0);
    if (!key.exists() || key.importMark() != Sibling.NOT_IMPORTED) {
      return update.execute(keys);
    } else if (onConflict == OnConflict.KEEP) {
      return new UpdateResult.Done(KEPT);
    }
    UpdateResult result = update.execute(keys);
    return result instanceof UpdateResult.Done done && !(done.reply() instanceof Reply.Error)
        ? new UpdateResult.Done(REPLACED)
        : result;
  }

  @Override
  public CommandUpdate around(CommandUpdate other) {
    return new SnapshotWrite(other, onConflict);
  }
}
