package io.cartwheel.cluster.coordinate.transaction.execute.prepare;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages.ReadRow;
import io.cartwheel.cluster.message.ReadMessages.RowRead;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.Row;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the keys whose loaded version {@linkplain KeyReplicas#BASE_HOLDERS enough owners} hold.
 * Digests show that for most keys. A read-check does not, because it leaves a replica that is
 * behind as it is, so the owners of such a key are asked.
 */
@NullMarked
final class BaseCheck extends Operation {
  private final Consumer<Set<WorkspaceKey>> done;
  private final Set<WorkspaceKey> held = new HashSet<>();
  private final Map<WorkspaceKey, Integer> holders = new HashMap<>();
  private int keys;
  private int openCalls;

  /**
   * @param done may be run before {@link #start} returns
   */
  BaseCheck(RequestShard shard, Consumer<Set<WorkspaceKey>> done) {
    super(shard);
    this.done = done;
  }

  void start(List<WorkspaceKey> candidates) {
    keys = candidates.size();
    for (WorkspaceKey key : candidates) {
      if (key.comparedOwners() >= KeyReplicas.BASE_HOLDERS) {
        held.add(key);
      } else {
        key.replicas().owners().committed().stream()
            .filter(reachable())
            .forEach(owner -> ask(owner, key));
      }
    }
    if (openCalls == 0) {
      finish();
    } else {
      shard.metrics().transactions.rounds.inc();
      setTimer(shard.settings().attemptTimeoutNanos());
    }
  }

  private void ask(NodeName owner, WorkspaceKey key) {
    Owners owners = key.replicas().owners();
    long id =
        call(
            owner,
            (from, reply) -> onReply(key, reply),
            call -> new ReadRow(call, owners.partition(), owners.epoch(), key.key(), true, true));
    openCalls += id == 0 ? 0 : 1;
  }

  private void onReply(WorkspaceKey key, Message.Reply reply) {
    closeCall(reply.id());
    if (reply instanceof RowRead read
        && holdsBase(read.row(), key)
        && holders.merge(key, 1, Integer::sum) >= KeyReplicas.BASE_HOLDERS) {
      held.add(key);
    }
    if (--openCalls == 0 || held.size() == keys) {
      finish();
    }
  }

  private static boolean holdsBase(Row versions, WorkspaceKey key) {
    return versions.sameDots(key.copy().originalHead()) && versions.sibling(0).hasValue();
  }

  @Override
  protected void onTimer() {
    finish();
  }

  private void finish() {
    end();
    done.accept(held);
  }
}
