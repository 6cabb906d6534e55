package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.commit.CommitRecord;
import io.cartwheel.cluster.coordinate.transaction.commit.CommitRule;
import io.cartwheel.cluster.coordinate.transaction.commit.DataMove;
import io.cartwheel.cluster.coordinate.transaction.commit.OutcomeInquiry;
import io.cartwheel.cluster.coordinate.transaction.commit.OutcomeInquiry.Finding;
import io.cartwheel.cluster.coordinate.transaction.commit.OwnerCopies;
import io.cartwheel.cluster.coordinate.transaction.commit.RecordDelivery;
import io.cartwheel.cluster.coordinate.transaction.commit.RecordSender;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.AttemptState.Phase;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.CommitCheck;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.EarlyMergeRule;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.RecordStorage;
import io.cartwheel.cluster.coordinate.transaction.execute.run.CommandRunner;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.KeySources;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.environment.Invariants;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain Phase phases} of a validated {@code BatchAttempt}: commits its changes as one
 * record, delivers that, and answers the members. On the shard's loop only.
 */
@NullMarked
final class AttemptCommit implements RecordSender.Listener, RecordDelivery.Listener {
  private final AttemptState state;
  private final ExecutorShard executor;
  private final RequestShard shard;
  private final Attempt attempt;
  private final List<BatchMember<?>> members;
  private final Workspace workspace;
  private final AttemptListener listener;

  /** Null before {@link Phase#PROPOSING}. */
  private @Nullable CommitRecord record;

  private @Nullable RecordSender sender;

  /** Null unless the record protects a move without a sync. */
  private @Nullable DataMove move;

  private boolean needsOwnerCopies;
  private @Nullable OwnerCopies ownerCopies;

  /** The nodes that are told when they may delete the record. */
  private List<NodeName> holders = List.of();

  AttemptCommit(AttemptState state, Workspace workspace, AttemptListener listener) {
    this.state = state;
    this.executor = state.executor;
    this.shard = executor.shard();
    this.attempt = state.attempt;
    this.members = state.members;
    this.workspace = workspace;
    this.listener = listener;
  }

  /** Sends the record, or returns why the attempt has to abort instead. */
  @Nullable Abort tryStart(KeySources sources, CommandRunner runner) {
    Invariants.check(
        workspace.isValidated(), "no row or reply leaves before its reads are validated");
    if (CommitCheck.isAnyAbandoned(members)) {
      return Abort.of(Abort.Cause.RERUN);
    }
    List<WorkspaceKey> keys = workspace.lockedKeys();
    if (keys.isEmpty()) {
      onRead();
      return null;
    }
    List<KeyReplicas> replicas = new ArrayList<>(keys.size());
    CommitRecord.Builder builder = new CommitRecord.Builder(shard.thresholds());
    boolean isRemoval = RecordStorage.isRemoval(shard.ring(), keys);
    for (WorkspaceKey key : keys) {
      Quorum w = CommitCheck.quorumOf(key.replicas(), members);
      Abort refusal = CommitCheck.refusal(sources, key, w, isRemoval);
      if (refusal != null) {
        return refusal;
      }
      replicas.add(key.replicas());
      key.addWritesTo(
          builder.add(key.replicas(), key.coordinator(), w), executor.replica().packing());
    }
    if (CommitCheck.lacksWitnesses(shard, attempt) || !runner.isStillHome()) {
      return Abort.of(Abort.Cause.FAULT);
    }
    CommitRecord rows = builder.build(isRemoval);
    DataMove found = mayMoveData() ? RecordStorage.findMove(keys, builder) : null;
    // An owner that merges from its copy of the record would end the scan lock early.
    boolean mayMergeCopies = rows.isMergedAtOnce() && !workspace.hasScanLock();
    boolean isSynced =
        RecordStorage.endangersOldData(keys, builder) || (found != null && !mayMergeCopies);
    CommitRecord built = isSynced ? rows.synced(shard.thresholds()) : rows;
    if (built.hasRows() && (isSynced || !built.isSmall()) && state.plan.isShared()) {
      // One member would hold the others up.
      return Abort.of(Abort.Cause.RERUN);
    }
    boolean toDisk = isSynced || KeyReplicas.durability(replicas) == Durability.SYNCED;
    move = toDisk ? null : found;
    // Synced locks outlast a power loss, and hide a part of the rows.
    needsOwnerCopies =
        isSynced && builder.hasSlicedShare() && !(attempt.isStrict() && areLocksSynced(replicas));
    CommitRule rule = toDisk ? CommitRule.SYNCED_COPY : CommitRule.ONE_COPY;
    if (!toDisk && RecordStorage.changesReplicatedStrictKey(keys)) {
      rule =
          CommitRule.againstPowerLoss(
              shard.ring(),
              attempt.witnesses(),
              witness -> executor.pace().wasJustLate(witness, shard.time().machineNanos()));
    }
    propose(
        built,
        rule,
        rule == CommitRule.TWO_COPIES
            ? EarlyMergeRule.of(shard.ring(), keys)
            : EarlyMergeRule.UNLOCK);
    return null;
  }

  private static boolean areLocksSynced(List<KeyReplicas> keys) {
    return keys.stream()
        .map(KeyReplicas::keyspace)
        .allMatch(one -> one.isStrict() && !one.isStrictButUnsynced());
  }

  /** One client's DEL beside another's SET is no move. Only a thread writes undeclared keys. */
  private boolean mayMoveData() {
    return !state.plan.isShared()
        || members.stream().anyMatch(one -> one.request().keys().size() > 1);
  }

  private void propose(CommitRecord built, CommitRule rule, EarlyMergeRule early) {
    state.enter(Phase.PROPOSING);
    record = built;
    executor.delivered().tell(attempt.witnesses());
    if (early != EarlyMergeRule.NO_MERGE && !workspace.hasScanLock()) {
      state.merges.plan(
          attempt, built, move != null, early == EarlyMergeRule.KEEP_LOCKS, hasHotKey());
    }
    sender = new RecordSender(shard, attempt, built, state.merges, rule, this);
    sender.start();
  }

  private boolean hasHotKey() {
    return shard.role().savesPackets()
        && executor
            .contention()
            .onCommit(members.getFirst().request().keys(), shard.time().machineNanos());
  }

  private CommitRecord record() {
    return Objects.requireNonNull(record);
  }

  @Override
  public void onLastChunk() {
    state.enter(Phase.COMMITTING);
  }

  @Override
  public void onDecision(RecordSender.Decision decision) {
    switch (decision) {
      case COMMITTED -> {
        shard.metrics().transactions.batchSize.update(members.size());
        if (record().hasRows()) {
          onCommitted();
        } else {
          onRead();
        }
      }
      case IN_DOUBT -> {
        // The locks are left to recovery, which knows whether a witness has the record.
        askWitnesses(Publication.Outcome.ABANDONED);
        listener.onDecided();
      }
      case NOT_COMMITTED -> {
        state.unlock();
        state.end();
        listener.onAborted(Abort.of(Abort.Cause.FAULT), null);
      }
    }
  }

  /** Nothing has changed. */
  private void onRead() {
    state.publication.end(Publication.Outcome.STORED);
    state.unlock();
    state.end();
    members.forEach(member -> member.succeed(shard, Result.NOT_WRITTEN));
    listener.onDecided();
  }

  private void onCommitted() {
    state.enter(Phase.DELIVERING);
    if (needsOwnerCopies) {
      ownerCopies = new OwnerCopies(shard, attempt, record(), this::deliver);
      ownerCopies.start(Objects.requireNonNull(sender)::storedChunksAt);
    } else {
      deliver();
    }
    state.publication.whenBacklogAllows(listener::onDecided);
  }

  private void deliver() {
    Invariants.check(state.phase() == Phase.DELIVERING, "owners get only rows that have committed");
    holders = move == null ? attempt.witnesses() : state.merges.sendCopies(attempt, record(), move);
    new RecordDelivery(shard, attempt.id(), record(), state.merges, workspace.hasScanLock(), this)
        .start();
  }

  @Override
  public void onQuorum(int owners) {
    state.publication.end(Publication.Outcome.STORED);
    members.forEach(member -> member.succeed(shard, owners));
  }

  /**
   * Unrelated members need not wait for the owners of each other's partitions, or fail with them.
   */
  @Override
  public void onLate(IntPredicate isAwaited, int owners) {
    if (!state.plan.isShared()) {
      return;
    }
    for (BatchMember<?> member : members) {
      if (member.request().keys().stream()
          .noneMatch(key -> isAwaited.test(workspace.entryOf(key).replicas().partition()))) {
        member.succeed(shard, owners);
      }
    }
  }

  @Override
  public void onEnded(boolean isDelivered) {
    if (isDelivered) {
      executor.delivered().add(attempt.id(), record(), holders, move, state.merges);
      state.end();
      if (ownerCopies != null) {
        ownerCopies.forget();
      }
    } else if (shard.health().isWhole()) {
      // The witnesses reach no owner that this node does not.
      enterDoubt();
      answer(Finding.UNKNOWN, Publication.Outcome.UNCONFIRMED);
    } else {
      askWitnesses(Publication.Outcome.UNCONFIRMED);
    }
  }

  private void enterDoubt() {
    state.enter(Phase.IN_DOUBT);
    executor.strict().onInDoubt(attempt);
  }

  /**
   * @param otherwise what is published unless a witness has delivered the record
   */
  private void askWitnesses(Publication.Outcome otherwise) {
    enterDoubt();
    executor.active().remove(attempt.id());
    state.merges.close();
    new OutcomeInquiry(shard, attempt, finding -> answer(finding, otherwise)).start();
  }

  private void answer(Finding finding, Publication.Outcome otherwise) {
    state.publication.end(finding == Finding.DELIVERED ? Publication.Outcome.STORED : otherwise);
    state.end();
    if (finding != Finding.UNKNOWN) {
      executor.strict().onSettled(attempt);
    }
    shard.metrics().transactions.inDoubt.inc(finding == Finding.UNKNOWN ? 1 : 0);
    int needed = CommitCheck.quorumOf(workspace.lockedKeys().get(0).replicas(), members).size();
    for (BatchMember<?> member : members) {
      if (member.isAnswered()) {
        continue;
      }
      if (finding == Finding.DELIVERED) {
        member.succeed(shard, 0);
      } else if (finding == Finding.NOT_COMMITTED
          && member.onFenced()
          && shard.time().mayAwaitLock(member.arrivalNanos())) {
        listener.runAgain(member);
      } else {
        member.fail(
            shard,
            shard.failureOf(
                AttemptResult.of(Outcome.NO_QUORUM, 0, needed),
                member.arrivalNanos(),
                finding == Finding.UNKNOWN && member.hasChanges()));
      }
    }
  }
}
