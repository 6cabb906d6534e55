package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.resp.push.Tracker;

/**
 * An update of a connection that does not want to be told of its own changes (NOLOOP). Other nodes
 * get only the update itself.
 */
public record NoLoopUpdate(CommandUpdate update, Tracker writer) implements UpdateWrapper {
  /** Wraps the update if the connection has NOLOOP on. On that connection's loop. */
  public static CommandUpdate of(CommandUpdate update, Tracker writer) {
    return writer.isNoLoop() ? new NoLoopUpdate(update, writer) : update;
  }

  @Override
  public void onNamed(RequestId request) {
    writer.onOwnWrite(request);
  }

  @Override
  public UpdateResult execute(WorkingSet keys) {
    return update.execute(keys);
  }

  /** In a batch or a shared edit, the written value would carry another request's id. */
  @Override
  public Traits traits() {
    return update.traits().with(Trait.UNBATCHED);
  }

  @Override
  public byte[] encode() {
    return update.encode();
  }

  /** A transaction has one request id, and is wrapped as a whole. */
  @Override
  public CommandUpdate inTransaction() {
    return update.inTransaction();
  }

  @Override
  public CommandUpdate around(CommandUpdate other) {
    return new NoLoopUpdate(other, writer);
  }
}
