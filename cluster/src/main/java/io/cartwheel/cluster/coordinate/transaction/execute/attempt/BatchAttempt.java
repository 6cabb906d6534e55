package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.commit.CommitRecord;
import io.cartwheel.cluster.coordinate.transaction.commit.DataMove;
import io.cartwheel.cluster.coordinate.transaction.commit.OutcomeInquiry;
import io.cartwheel.cluster.coordinate.transaction.commit.OutcomeInquiry.Finding;
import io.cartwheel.cluster.coordinate.transaction.commit.OwnerCopies;
import io.cartwheel.cluster.coordinate.transaction.commit.RecordDelivery;
import io.cartwheel.cluster.coordinate.transaction.commit.RecordSender;
import io.cartwheel.cluster.coordinate.transaction.commit.WitnessMerges;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorMemory;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Member;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.load.LockScope;
import io.cartwheel.cluster.coordinate.transaction.execute.load.WorkspaceLoader;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.CommitCheck;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.CommitPatches;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.RecordStorage;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.WitnessChoice;
import io.cartwheel.cluster.coordinate.transaction.execute.run.CommandRunner;
import io.cartwheel.cluster.coordinate.transaction.execute.run.Lookahead;
import io.cartwheel.cluster.coordinate.transaction.execute.run.Run;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.AttemptClock;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.KeySources;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.request.Publication;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a batch: loads the declared keys, runs the members one after the other, locks and
 * validates what they have read, commits their changes as one record, and delivers it. Until the
 * record's last chunk is sent it may abort, and unlock. From then on it may do neither, because a
 * witness may have stored the record. On its shard's loop only, except for {@link #runOnThread}.
 */
public final class BatchAttempt implements Run.Host {
  /** The batch; the attempt is either aborted or decided. */
  public interface Listener {
    /** Adds to the batch, and returns, the queued transactions that declare only these keys. */
    List<Member<?>> admitLatecomers(Set<Key> loaded);

    /**
     * Takes the members that cannot run without these keys out of the batch, and returns them. Only
     * a shared batch leaves keys behind.
     */
    default List<Member<?>> dismiss(Predicate<Key> isLeftBehind) {
      return List.of();
    }

    /**
     * @param running the member whose run it ended; null if none was running
     */
    void onAborted(Abort why, @Nullable Member<?> running);

    /** The members are going to be answered, and the next batch may ask for the locks. */
    void onDecided();

    /**
     * Follows {@link #onDecided} if the attempt was in doubt, and turns out not to have committed.
     */
    void runAgain(Member<?> member);
  }

  private final ExecutorShard executor;
  private final RequestShard shard;
  private final List<Member<?>> members;
  private final ExecutorMemory.Account memory;
  private final Listener listener;
  private final Attempt attempt;
  private final KeySources sources;
  private final Workspace workspace;
  private final CommandRunner runner;
  private final WorkspaceLoader loader;
  private final AttemptPlan plan;
  private final WitnessMerges merges;

  /** All keys whose locks have been asked for; without rows. */
  private final CommitRecord.Builder asked;

  /** Null until a command has missed something. */
  private @Nullable Lookahead lookahead;

  private boolean isRunning;
  private int next;
  private boolean isInRunLoop;
  private boolean isUnlocked;
  private boolean isRecordSent;
  private boolean needsOwnerCopies;

  /** Null unless the record protects a move without a sync. */
  private @Nullable DataMove move;

  private @Nullable RecordSender sender;
  private @Nullable OwnerCopies ownerCopies;
  private Publication publication = Publication.NONE;

  public BatchAttempt(
      ExecutorShard executor, AttemptPlan plan, ExecutorMemory.Account memory, Listener listener) {
    this.executor = executor;
    this.shard = executor.shard();
    this.members = new ArrayList<>(plan.members());
    this.memory = memory;
    this.listener = listener;
    List<NodeName> peers = WitnessChoice.of(shard.ring(), members.get(0).request().keys());
    this.attempt =
        executor
            .strict()
            .begin(
                shard.ring(),
                new Attempt(
                    executor.ids().get(),
                    shard.self(),
                    plan.age(),
                    peers.isEmpty() ? List.of(shard.self()) : peers));
    this.plan = plan;
    this.asked = new CommitRecord.Builder(shard.thresholds());
    this.merges = new WitnessMerges(shard);
    this.sources = new KeySources(executor, attempt, plan.isOptimistic(), plan.suspects());
    this.workspace =
        new Workspace(sources, memory, new AttemptClock(shard.hybrid(), plan.lateAttempts()));
    this.runner = new CommandRunner(executor, workspace);
    this.loader = new WorkspaceLoader(new LockScope(sources, workspace, asked, plan.isShared()));
  }

  public void start() {
    executor.active().put(attempt.id(), this::onWound);
    int count = plan.contended().size();
    for (Member<?> member : members) {
      count += member.request().keys().size();
    }
    Set<Key> declared = new LinkedHashSet<>();
    Turns.forKeys(executor, count, () -> declare(declared), () -> load(declared));
  }

  private void load(Set<Key> declared) {
    if (plan.isShared()) {
      loader.beginShared(declared, this::dismissLeftBehind);
    } else {
      long now = shard.time().machineNanos();
      boolean isContended = executor.contention().isAnyContended(declared, now);
      loader.begin(declared, isContended, () -> admitLatecomers(declared));
    }
  }

  /** The keys that were left behind are unlocked with the commit, like keys that are only read. */
  private void dismissLeftBehind() {
    if (workspace.aborted() == null) {
      members.removeAll(listener.dismiss(key -> workspace.entryOf(key).isLeftBehind()));
    }
    if (members.isEmpty()) {
      splitIfShared();
    }
    runMembers();
  }

  /** Transactions that have arrived during the wait for the locks need not wait for them again. */
  private void admitLatecomers(Set<Key> declared) {
    if (mayAdmit(declared)) {
      members.addAll(listener.admitLatecomers(declared));
    }
    runMembers();
  }

  /**
   * A latecomer sees copies from before its arrival. They are still current only if every write of
   * their keys meets this attempt's locks. It also gets the settings with which they were loaded.
   */
  private boolean mayAdmit(Set<Key> declared) {
    if (workspace.aborted() != null
        || declared.size() > Turns.KEYS
        || !runner.isOfPresentVersion()) {
      return false;
    }
    for (Key key : declared) {
      KeyReplicas loaded = workspace.entryOf(key).replicas();
      if (!loaded.isAnyQuorumEnough(shard.ring())
          || !loaded.keyspace().equals(shard.ring().keyspaces().of(key))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean isLatecomerRunning() {
    return next > plan.members().size();
  }

  private void declare(Set<Key> declared) {
    declared.addAll(plan.contended());
    workspace.declare(plan.contended(), ValueNeed.UNKNOWN);
    for (Member<?> member : members) {
      declared.addAll(member.request().keys());
      workspace.declare(member.request().keys(), member.request().values());
    }
  }

  private void onWound() {
    if (!isRecordSent && workspace.aborted() == null) {
      shard.metrics().transactions.wounds.inc();
      workspace.abort(Abort.of(Abort.Cause.RERUN));
      unlock();
      loader.onAborted();
    }
  }

  @Override
  public void fetch(long executed, Runnable then) {
    splitIfShared();
    if (lookahead == null) {
      lookahead = new Lookahead(executor, members, workspace, runner, loader);
    }
    Lookahead ahead = lookahead;
    Runnable fetch = () -> ahead.fetch(next - 1, executed, () -> resume(then));
    if (runner.isTurnOver()) {
      Turns.next(shard.loop(), fetch);
    } else {
      fetch.run();
    }
  }

  @Override
  public void validate(Runnable then) {
    loader.validate(() -> resume(then));
  }

  /** One member is about to hold the others up; returns whether that has aborted the attempt. */
  private boolean splitIfShared() {
    if (plan.isShared()) {
      workspace.abort(Abort.of(Abort.Cause.RERUN));
    }
    return plan.isShared();
  }

  private void resume(Runnable member) {
    runner.onNewTurn();
    if (workspace.aborted() != null) {
      unlock();
    }
    member.run();
  }

  private void runMembers() {
    isInRunLoop = true;
    while (!isRunning && hasNextMember()) {
      isRunning = true;
      Executor thread = members.get(next).request().thread();
      if (thread == null) {
        startNextMember();
      } else {
        // Only the loop may draw request ids.
        members.forEach(member -> member.id(executor.ids()));
        thread.execute(this::runOnThread);
      }
    }
    isInRunLoop = false;
    if (!isRunning) {
      onMembersEnded();
    }
  }

  private void onMembersEnded() {
    if (workspace.aborted() == null) {
      runner.finish();
    }
    List<WorkspaceKey> edited = workspace.aborted() == null ? workspace.editedKeys() : List.of();
    if (edited.isEmpty()) {
      onChangesComplete();
    } else {
      new CommitPatches(shard, workspace, this::fetchForRecord, this::onChangesComplete)
          .start(edited);
    }
  }

  /** No command follows, so there is nothing to look ahead for. */
  private void fetchForRecord(Runnable then) {
    splitIfShared();
    loader.fetch(() -> resume(then));
  }

  private void onChangesComplete() {
    // The last rows may have exceeded the memory limit.
    if (workspace.aborted() == null) {
      // What the members publish gets its place during the validation's round trip.
      publication = workspace.beginPublication(shard.events(), members);
      if (publication.hasMoreThanExpiries()) {
        splitIfShared();
      }
      loader.validate(this::onValidated);
    } else {
      finish();
    }
  }

  private void onValidated() {
    if (workspace.aborted() == null) {
      publication.whenPlaced(() -> CommitCheck.awaitCallers(shard, members, this::finish));
    } else {
      finish();
    }
  }

  private boolean hasNextMember() {
    return next < members.size() && workspace.aborted() == null;
  }

  private Run<?> startNextMember() {
    Run<?> run = new Run<>(executor, workspace, runner, members.get(next++), this);
    run.start();
    return run;
  }

  /**
   * Runs consecutive members that need a thread, which saves two hand-offs for each. The thread
   * owns {@link #next} until {@link #onEnded}, which a member that rolls back calls by itself.
   */
  private void runOnThread() {
    while (startNextMember().hasCommittedOnThread()) {
      if (!hasNextMember() || members.get(next).request().thread() == null) {
        shard.loop().execute(this::onEnded);
        return;
      }
    }
  }

  private void finish() {
    if (workspace.aborted() == null) {
      commit();
    }
    Abort why = workspace.aborted();
    if (why == null) {
      return;
    }
    if (why.cause() == Abort.Cause.TOO_LARGE && members.size() == 1) {
      Key inTransit = runner.keyInTransit();
      if (inTransit != null) {
        why = Abort.inTransit(inTransit);
      }
      if (lookahead != null && lookahead.hasGuessed()) {
        // The memory may have gone to rows that no command needs.
        members.get(0).stopReadingAhead();
        why = Abort.of(Abort.Cause.RERUN);
      }
      if (!workspace.isValidated()) {
        // No error may rest on reads that were never valid together.
        why = workspace.time().isLate() ? workspace.lateness() : Abort.of(Abort.Cause.UNCONFIRMED);
      }
    }
    unlock();
    close();
    listener.onAborted(why, next == 0 ? null : members.get(next - 1));
  }

  @Override
  public void onEnded() {
    isRunning = false;
    if (!isInRunLoop) {
      runMembers();
    }
  }

  private void unlock() {
    if (!isUnlocked) {
      isUnlocked = true;
      publication.end(Publication.Outcome.ABANDONED);
      RecordDelivery.unlock(shard, attempt.id(), asked.build());
    }
  }

  private void close() {
    executor.active().remove(attempt.id());
    memory.close();
    merges.close();
  }

  /** Sends the record, or aborts the workspace. */
  private void commit() {
    if (CommitCheck.isAnyAbandoned(members)) {
      workspace.abort(Abort.of(Abort.Cause.RERUN));
      return;
    }
    List<WorkspaceKey> keys = workspace.lockedKeys();
    if (keys.isEmpty()) {
      onRead();
      return;
    }
    List<KeyReplicas> replicas = new ArrayList<>(keys.size());
    CommitRecord.Builder builder = new CommitRecord.Builder(shard.thresholds());
    boolean isRemoval = RecordStorage.isRemoval(shard.ring(), keys);
    for (WorkspaceKey key : keys) {
      Quorum w = CommitCheck.quorumOf(key.replicas(), members);
      Abort refusal = CommitCheck.refusal(sources, key, w, isRemoval);
      if (refusal != null) {
        workspace.abort(refusal);
        return;
      }
      replicas.add(key.replicas());
      key.addWritesTo(
          builder.add(key.replicas(), key.coordinator(), w), executor.replica().packing());
    }
    if (CommitCheck.lacksWitnesses(shard, attempt) || !runner.isStillHome()) {
      workspace.abort(Abort.of(Abort.Cause.FAULT));
      return;
    }
    CommitRecord rows = builder.build(isRemoval);
    DataMove found = mayMoveData() ? RecordStorage.findMove(keys, builder) : null;
    boolean isSynced =
        RecordStorage.endangersOldData(keys, builder) || (found != null && !rows.isMergedAtOnce());
    boolean syncsSlices = shard.ring().isActive(Feature.SYNCED_SLICES);
    CommitRecord record = isSynced && syncsSlices ? rows.synced(shard.thresholds()) : rows;
    if (record.hasRows() && (isSynced || !record.isSmall()) && splitIfShared()) {
      return;
    }
    isRecordSent = true;
    boolean toDisk = isSynced || KeyReplicas.durability(replicas) == Durability.SYNCED;
    move = toDisk || !syncsSlices ? null : found;
    executor.delivered().tell(attempt.witnesses());
    merges.plan(attempt, record, move != null);
    // The stored locks of a strict attempt outlast a power loss, and hide a part of its rows.
    needsOwnerCopies = isSynced && builder.hasSlicedShare() && !attempt.isStrict();
    sender =
        new RecordSender(
            shard, attempt, record, merges, toDisk, decision -> onSent(record, decision));
    sender.start();
  }

  /** One client's DEL beside another's SET is no move. Only a thread writes undeclared keys. */
  private boolean mayMoveData() {
    return !plan.isShared() || members.stream().anyMatch(one -> one.request().keys().size() > 1);
  }

  private void onSent(CommitRecord record, RecordSender.Decision decision) {
    boolean isCommitted = decision == RecordSender.Decision.COMMITTED;
    if (isCommitted && record.hasRows()) {
      shard.metrics().transactions.batchSize.update(members.size());
      if (needsOwnerCopies) {
        ownerCopies = new OwnerCopies(shard, attempt, record, () -> deliver(record));
        ownerCopies.start(Objects.requireNonNull(sender)::storedChunksAt);
      } else {
        deliver(record);
      }
      publication.whenBacklogAllows(listener::onDecided);
    } else if (isCommitted) {
      shard.metrics().transactions.batchSize.update(members.size());
      onRead();
    } else if (decision == RecordSender.Decision.IN_DOUBT) {
      // The locks are left to recovery, which knows whether a witness has the record.
      askWitnesses(Publication.Outcome.ABANDONED);
      listener.onDecided();
    } else {
      unlock();
      close();
      listener.onAborted(Abort.of(Abort.Cause.FAULT), null);
    }
  }

  /** Nothing has changed. */
  private void onRead() {
    publication.end(Publication.Outcome.STORED);
    unlock();
    close();
    members.forEach(member -> member.succeed(shard, Result.NOT_WRITTEN));
    listener.onDecided();
  }

  private void deliver(CommitRecord record) {
    List<NodeName> holders =
        move == null ? attempt.witnesses() : merges.sendCopies(attempt, record, move);
    RecordDelivery.Listener onDelivery =
        new RecordDelivery.Listener() {
          @Override
          public void onQuorum(int owners) {
            publication.end(Publication.Outcome.STORED);
            members.forEach(member -> member.succeed(shard, owners));
          }

          @Override
          public void onLate(IntPredicate isAwaited, int owners) {
            if (plan.isShared()) {
              answerAllBut(isAwaited, owners);
            }
          }

          @Override
          public void onEnded(boolean isDelivered) {
            if (isDelivered) {
              close();
              executor.delivered().add(attempt.id(), record, holders, move);
              if (ownerCopies != null) {
                ownerCopies.forget();
              }
            } else if (shard.health().isWhole()) {
              // The witnesses reach no owner that this node does not.
              executor.strict().onInDoubt(attempt);
              answer(Finding.UNKNOWN, Publication.Outcome.UNCONFIRMED);
            } else {
              askWitnesses(Publication.Outcome.UNCONFIRMED);
            }
          }
        };
    new RecordDelivery(shard, attempt.id(), record, merges, onDelivery).start();
  }

  /**
   * Unrelated members need not wait for the owners of each other's partitions, or fail with them.
   */
  private void answerAllBut(IntPredicate isAwaited, int owners) {
    for (Member<?> member : members) {
      if (member.request().keys().stream()
          .noneMatch(key -> isAwaited.test(workspace.entryOf(key).replicas().partition()))) {
        member.succeed(shard, owners);
      }
    }
  }

  /**
   * @param otherwise what is published unless a witness has delivered the record
   */
  private void askWitnesses(Publication.Outcome otherwise) {
    executor.strict().onInDoubt(attempt);
    executor.active().remove(attempt.id());
    merges.close();
    new OutcomeInquiry(shard, attempt, finding -> answer(finding, otherwise)).start();
  }

  private void answer(Finding finding, Publication.Outcome otherwise) {
    publication.end(finding == Finding.DELIVERED ? Publication.Outcome.STORED : otherwise);
    close();
    shard.metrics().transactions.inDoubt.inc(finding == Finding.UNKNOWN ? 1 : 0);
    int needed = CommitCheck.quorumOf(workspace.lockedKeys().get(0).replicas(), members).size();
    for (Member<?> member : members) {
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
