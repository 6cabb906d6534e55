package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.ShardService;
import org.jspecify.annotations.Nullable;

/**
 * Holds back other nodes' reads of locked keys. A lock is set at a write quorum, so every read
 * quorum meets it until the transaction's rows are there. It also refuses reads of linearizable
 * keys for which this node does not count. On the shard's loop only.
 */
public final class ReadGate implements ShardService {
  private final RequestShard shard;
  private final ShardService replica;

  /**
   * @param replica answers the reads
   */
  public ReadGate(RequestShard shard, ShardService replica) {
    this.shard = shard;
    this.replica = replica;
  }

  @Override
  public boolean onMessage(NodeName from, Message message) {
    boolean isOpen = shard.locks().isEmpty() && !shard.ring().keyspaces().hasLinearizable();
    EntryId key = isOpen ? null : keyReadBy(message);
    if (key != null && shard.votes().abstainsOn(key)) {
      Message.Request asked = (Message.Request) message;
      Message stale = shard.ring().refusal(from, asked);
      shard.send(from, stale != null ? stale : new Message.Overloaded(asked.id()));
      return true;
    }
    if (key == null || shard.locks().get(key) == null) {
      return false;
    }
    long id = ((Message.Request) message).id();
    AttemptResult blocked = shard.blockedRefusal(key);
    if (blocked != null) {
      shard.send(from, blocked.toRefusal(id));
      return true;
    }
    shard.awaitUnlock(
        key,
        () -> replica.onMessage(from, message),
        () -> shard.send(from, new Message.Locked(id)));
    return true;
  }

  private static @Nullable EntryId keyReadBy(Message message) {
    if (message instanceof ReadMessages.CheckRow check) {
      return check.entry();
    } else if (message instanceof ReadMessages.ReadRow read && !read.ignoresLocks()) {
      return read.entry();
    } else if (message instanceof ReadMessages.ReadSlices read) {
      return read.entry();
    } else if (message instanceof ReadMessages.CheckElements check && !check.ignoresLocks()) {
      return check.key();
    } else if (message instanceof ReadMessages.CheckPack check) {
      return check.key();
    }
    return null;
  }
}
