package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.QuorumRead;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import java.util.function.Consumer;

/**
 * Asks a key's owners whether it is still blocked, without locking it. The answer is only a hint:
 * the next attempt finds out for itself, and handles all other faults.
 */
final class BlockedKeyProbe extends QuorumRead {
  private final Key key;
  private final Consumer<Boolean> done;

  private BlockedKeyProbe(RequestShard shard, KeyReplicas replicas, Consumer<Boolean> done) {
    super(
        shard,
        replicas.owners(),
        replicas.owners().committed(),
        new Plan(replicas.policy().lock(), null, false, shard.time().deadline()));
    this.key = Key.of(replicas.entry());
    this.done = done;
  }

  /**
   * @param done told whether the key is blocked
   */
  static void start(RequestShard shard, Key key, Consumer<Boolean> done) {
    new BlockedKeyProbe(shard, KeyReplicas.of(shard.ring(), key), done).step();
  }

  @Override
  protected boolean ask(NodeName node) {
    return call(node, this, this::question) != 0;
  }

  private Message question(long id) {
    return new ReadMessages.ReadRow(id, owners.partition(), owners.epoch(), key, true);
  }

  @Override
  protected boolean takeAnswer(NodeName from, Message.Reply reply) {
    if (!(reply instanceof ReadMessages.RowRead)) {
      return false;
    }
    tracker.onAnswered(from, true);
    step();
    return true;
  }

  @Override
  protected void onEnded(End end) {
    done.accept(isBlocked());
  }
}
