package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.AttemptState.Phase;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorMemory;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.load.LockScope;
import io.cartwheel.cluster.coordinate.transaction.execute.load.WorkspaceLoader;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.CommitCheck;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.CommitPatches;
import io.cartwheel.cluster.coordinate.transaction.execute.prepare.WitnessChoice;
import io.cartwheel.cluster.coordinate.transaction.execute.run.CommandRunner;
import io.cartwheel.cluster.coordinate.transaction.execute.run.Lookahead;
import io.cartwheel.cluster.coordinate.transaction.execute.run.Run;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.AttemptClock;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.KeySources;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.ValueNeed;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a batch, through the {@linkplain Phase phases} in which it may abort: it loads the
 * declared keys, runs the members one after the other, and locks and validates what they have read.
 * {@link AttemptCommit} takes over from there. On its shard's loop only, except for {@link
 * #runOnThread}.
 */
public final class BatchAttempt implements Run.Host {
  /** Shorter scripts are ordinary load, and not worth a report to all who wait behind them. */
  private static final long NOTABLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ExecutorShard executor;
  private final RequestShard shard;
  private final List<BatchMember<?>> members;
  private final AttemptListener listener;
  private final AttemptState state;
  private final KeySources sources;
  private final Workspace workspace;
  private final CommandRunner runner;
  private final WorkspaceLoader loader;
  private final AttemptPlan plan;

  /** Null until a command has missed something. */
  private @Nullable Lookahead lookahead;

  private boolean isRunning;
  private int next;
  private boolean isInRunLoop;

  /** When the running members were handed to their thread. */
  private long threadNanos;

  /** The first of them; -1 while the thread has none. */
  private int firstOnThread = -1;

  public BatchAttempt(
      ExecutorShard executor,
      AttemptPlan plan,
      ExecutorMemory.Account memory,
      AttemptListener listener) {
    this.executor = executor;
    this.shard = executor.shard();
    this.listener = listener;
    List<NodeName> peers = WitnessChoice.of(shard, plan.members().get(0).request().keys());
    Attempt attempt =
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
    this.state = new AttemptState(executor, plan, attempt, memory);
    this.members = state.members;
    this.sources = new KeySources(executor, attempt, plan.isOptimistic(), plan.suspects());
    this.workspace =
        new Workspace(sources, memory, new AttemptClock(shard.hybrid(), plan.lateAttempts()));
    this.runner = new CommandRunner(executor, workspace);
    this.loader =
        new WorkspaceLoader(
            new LockScope(
                sources,
                workspace,
                state.asked,
                plan.isShared(),
                nanos -> listener.onHeldUp(nanos, Caller.NONE)));
  }

  public void start() {
    executor.active().put(state.attempt.id(), this::onWound);
    int count = plan.contended().size();
    for (BatchMember<?> member : members) {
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
      members.removeAll(listener.dismiss(key -> workspace.entryOf(key).lock().isLeftBehind()));
    }
    if (members.isEmpty()) {
      splitIfShared();
    }
    onLoaded();
  }

  /** Transactions that have arrived during the wait for the locks need not wait for them again. */
  private void admitLatecomers(Set<Key> declared) {
    if (mayAdmit(declared)) {
      members.addAll(listener.admitLatecomers(declared));
    }
    onLoaded();
  }

  private void onLoaded() {
    listener.onLoaded();
    state.enterUnlessUnlocked(Phase.RUNNING);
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
    for (BatchMember<?> member : members) {
      declared.addAll(member.request().keys());
      workspace.declare(member.request().keys(), member.request().values());
    }
  }

  private void onWound() {
    if (state.phase().mayBeWounded() && workspace.aborted() == null) {
      shard.metrics().transactions.wounds.inc();
      workspace.abort(Abort.of(Abort.Cause.RERUN));
      state.unlock();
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

  /** One member is about to hold the others up. */
  private void splitIfShared() {
    if (plan.isShared()) {
      workspace.abort(Abort.of(Abort.Cause.RERUN));
    }
  }

  private void resume(Runnable member) {
    runner.onNewTurn();
    if (workspace.aborted() != null) {
      state.unlock();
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
        threadNanos = shard.time().machineNanos();
        firstOnThread = next;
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
    state.enterUnlessUnlocked(Phase.VALIDATING);
    // The last rows may have exceeded the memory limit.
    if (workspace.aborted() == null) {
      // What the members publish gets its place during the validation's round trip.
      state.publication = workspace.beginPublication(shard.events(), members);
      if (state.publication.hasMoreThanExpiries()) {
        splitIfShared();
      }
      loader.validate(this::onValidated);
    } else {
      finish();
    }
  }

  private void onValidated() {
    if (workspace.aborted() == null) {
      state.publication.whenPlaced(() -> CommitCheck.awaitCallers(shard, members, this::finish));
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

  /** Tells the other clients of the time that the members on the thread have taken. */
  private void reportScripts() {
    long nanos = firstOnThread < 0 ? 0 : shard.time().machineNanos() - threadNanos;
    if (nanos > NOTABLE_NANOS) {
      Caller first = members.get(firstOnThread).request().caller();
      boolean isOneClient =
          members.subList(firstOnThread, next).stream()
              .allMatch(one -> one.request().caller() == first);
      shard
          .lockWaits()
          .onWaited(nanos, waited -> listener.onHeldUp(waited, isOneClient ? first : Caller.NONE));
    }
    firstOnThread = -1;
  }

  private void finish() {
    Abort why = workspace.aborted();
    if (why == null) {
      why = new AttemptCommit(state, workspace, listener).tryStart(sources, runner);
    }
    if (why != null) {
      abort(why);
    }
  }

  private void abort(Abort cause) {
    Abort why = cause;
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
    state.unlock();
    state.end();
    listener.onAborted(why, next == 0 ? null : members.get(next - 1));
  }

  @Override
  public void onEnded() {
    isRunning = false;
    reportScripts();
    if (!isInRunLoop) {
      runMembers();
    }
  }
}
