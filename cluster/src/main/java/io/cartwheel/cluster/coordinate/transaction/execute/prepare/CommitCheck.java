package io.cartwheel.cluster.coordinate.transaction.execute.prepare;

import io.cartwheel.cluster.collection.DiskNeeds;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.ReachableQuorum;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.KeySources;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The last checks before an attempt sends its record. After that it cannot be undone, so it must
 * not begin a commit that it already knows it cannot confirm.
 */
@NullMarked
public final class CommitCheck {
  private CommitCheck() {}

  /**
   * Runs the task on the shard's loop once {@link BatchMember#isAbandoned} is up to date for all
   * these members: at once, unless the node has just woken from a pause.
   */
  public static void awaitCallers(RequestShard shard, List<BatchMember<?>> members, Runnable task) {
    for (int i = 0; i < members.size(); i++) {
      Caller caller = members.get(i).request().caller();
      if (!caller.isUpToDate()) {
        List<BatchMember<?>> rest = members.subList(i + 1, members.size());
        caller.whenUpToDate(() -> shard.loop().execute(() -> awaitCallers(shard, rest, task)));
        return;
      }
    }
    task.run();
  }

  public static boolean isAnyAbandoned(List<BatchMember<?>> members) {
    for (BatchMember<?> member : members) {
      if (member.isAbandoned()) {
        return true;
      }
    }
    return false;
  }

  /** The strictest write quorum that a member asks for. */
  public static Quorum quorumOf(KeyReplicas key, List<BatchMember<?>> members) {
    Quorum w = key.policy().write(1);
    for (BatchMember<?> member : members) {
      w = w.and(key.policy().write(member.request().w()));
    }
    return w;
  }

  /**
   * Why a write quorum cannot store the key's changes; null if it can.
   *
   * @param isRemoval as {@link RecordStorage#isRemoval}
   */
  public static @Nullable Abort refusal(
      KeySources sources, WorkspaceKey key, Quorum w, boolean isRemoval) {
    RequestShard shard = sources.executor().shard();
    AttemptResult noSpace =
        !isRemoval && key.content() != DiskNeeds.Content.NO_VALUES
            ? KeyReplicas.noSpace(
                shard.ring(), List.of(key.replicas()), w.size(), key.coordinator())
            : null;
    if (noSpace != null) {
      // The coordinator's disk may have filled up since it was chosen.
      boolean hasOtherCoordinator =
          !noSpace.tooFewHaveSpace()
              && !shard.health().isDiskLow(sources.coordinatorOf(key.replicas().owners()));
      return hasOtherCoordinator
          ? Abort.of(Abort.Cause.FAULT)
          : new Abort(Abort.Cause.NO_SPACE, null, null, noSpace);
    }
    AttemptResult tooFew =
        key.isChanged() ? ReachableQuorum.refusal(shard, key.replicas(), w) : null;
    if (tooFew == null) {
      return null;
    }
    boolean concernsAll = ReachableQuorum.refusal(shard, key.replicas()) != null;
    return new Abort(
        concernsAll ? Abort.Cause.FAULT : Abort.Cause.W_TOO_LARGE, key.key(), null, tooFew);
  }

  /**
   * Whether no witness would take the record, or a new attempt would have more of them: with one
   * witness, one failure could leave it in doubt.
   */
  public static boolean lacksWitnesses(RequestShard shard, Attempt attempt) {
    int reachable = reachablePeers(shard, attempt.witnesses());
    return shard.ring().lease().isMissing()
        || (reachable == 0 && !attempt.witnesses().contains(shard.self()))
        || (reachable < WitnessChoice.WITNESSES
            && reachable < reachablePeers(shard, WitnessChoice.of(shard)));
  }

  private static int reachablePeers(RequestShard shard, List<NodeName> nodes) {
    int reachable = 0;
    for (NodeName node : nodes) {
      reachable += !node.equals(shard.self()) && shard.health().isReachable(node) ? 1 : 0;
    }
    return reachable;
  }
}
