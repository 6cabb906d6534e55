package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.resp.push.Tracker;
import org.jspecify.annotations.Nullable;

/**
 * An update of a connection that does not want to be told of its own changes (NOLOOP). Other nodes
 * get only the update itself.
 */
public record NoLoopUpdate(CommandUpdate update, Tracker writer) implements CommandUpdate {
  /** The update, signed if the connection is such a one. On that connection's loop. */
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

  @Override
  public @Nullable UpdateResult earlierResult(UpdateResult again) {
    return update.earlierResult(again);
  }

  @Override
  public boolean mayOnlyRead() {
    return update.mayOnlyRead();
  }

  @Override
  public boolean readsValues() {
    return update.readsValues();
  }

  @Override
  public byte[] encode() {
    return update.encode();
  }

  @Override
  public int valueBytes() {
    return update.valueBytes();
  }

  @Override
  public Access access() {
    return update.access();
  }

  @Override
  public BlockingQueues.@Nullable Turn turn() {
    return update.turn();
  }

  @Override
  public int place() {
    return update.place();
  }

  @Override
  public boolean answersValue() {
    return update.answersValue();
  }

  @Override
  public boolean usesElements() {
    return update.usesElements();
  }

  @Override
  public boolean usesUndeclaredKeys() {
    return update.usesUndeclaredKeys();
  }

  /** In a batch its values would bear the id of another request. */
  @Override
  public boolean isBatchable() {
    return false;
  }

  @Override
  public CommandUpdate inTransaction() {
    return update.inTransaction();
  }
}
