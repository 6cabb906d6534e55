package io.cartwheel.cluster.coordinate.transaction.execute.load;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.commit.CommitRecord;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.KeySources;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.Attempt;
import java.util.function.LongConsumer;

/**
 * What the rounds of one attempt share. On its shard's loop only.
 *
 * @param asked the shares in which it may hold locks. A wound ends these while another thread has
 *     the workspace
 * @param isShared whether it belongs to a {@code SharedBatch}, and so aborts rather than wait for
 *     one key
 * @param onHeldUp told how long it has waited for a lock
 */
public record LockScope(
    KeySources sources,
    Workspace workspace,
    CommitRecord.Builder asked,
    boolean isShared,
    LongConsumer onHeldUp) {
  /** A request has waited for another attempt's lock, and asks again. */
  void onPollEnded() {
    shard().lockWaits().onPollEnded(onHeldUp);
  }

  RequestShard shard() {
    return sources.executor().shard();
  }

  Attempt attempt() {
    return sources.attempt();
  }

  /** Before a request for the key's lock leaves. */
  void onAsking(WorkspaceKey key) {
    if (!key.lock().mayBeLocked()) {
      key.lock().onAsked();
      asked.add(key.replicas(), key.coordinator(), key.replicas().policy().write(0));
    }
  }
}
