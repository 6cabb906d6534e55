package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.Row;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Makes sure that a row which too few owners have shown has committed. Its holder may have merged
 * it as a witness, from a record that a power loss could still take. A read that ignores locks is
 * answered only once that is ruled out.
 */
@NullMarked
final class CommitConfirmation extends Operation implements Calls.Answer {
  private final Owners owners;
  private final EntryId entry;
  private final Row row;
  private final Consumer<Boolean> done;

  /**
   * @param done told false if the row has to be read again
   */
  CommitConfirmation(
      RequestShard shard, Owners owners, EntryId entry, Row row, Consumer<Boolean> done) {
    super(shard);
    this.owners = owners;
    this.entry = entry;
    this.row = row;
    this.done = done;
  }

  void start(NodeName holder) {
    setTimer(shard.settings().replicaTimeoutNanos());
    call(
        holder,
        this,
        id -> new ReadMessages.ReadRow(id, owners.partition(), owners.epoch(), entry, true, true));
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    finish(
        reply instanceof ReadMessages.RowRead read
            && row.siblings().stream().allMatch(read.row().context()::covers));
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    finish(false);
  }

  @Override
  protected void onTimer() {
    finish(false);
  }

  private void finish(boolean isCommitted) {
    end();
    done.accept(isCommitted);
  }
}
