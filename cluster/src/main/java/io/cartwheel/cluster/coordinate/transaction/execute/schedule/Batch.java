package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.ReachableQuorum;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.AttemptListener;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.AttemptPlan;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.BatchAttempt;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorMemory;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Transactions that run and commit together. It makes attempts until one is decided; all have the
 * batch's age, so that it becomes the oldest in the end and no other can wound it.
 */
final class Batch extends Operation implements AttemptListener {
  /** For {@link Listener#onEnded}: the last attempt met no fault. */
  static final long NO_FAULT = Long.MAX_VALUE;

  /**
   * A member is given up after so many request timeouts of faults if too few owners of its key are
   * reachable.
   */
  static final int PATIENCE = 2;

  /** And after so many if enough are, so that another attempt may well succeed. */
  private static final int QUORUM_PATIENCE = 8;

  /** After so many failed validations it locks first, so that writers cannot starve it. */
  private static final int OPTIMISTIC_ATTEMPTS = 3;

  private static final Failure NO_LEASE =
      new Failure.NotReady(Failure.NotReady.NO_LEASE + "the last one has just ended");

  /** The scheduler. */
  interface Listener {
    /** Takes waiting transactions in their order, while they declare only these keys. */
    List<BatchMember<?>> takeWaiting(int batchSize, Set<Key> loaded);

    /**
     * @param deferred members that are to run in a later batch
     * @param faultNanos since when attempts have failed, by the machine's clock; or {@link
     *     #NO_FAULT}
     */
    void onEnded(List<BatchMember<?>> deferred, long faultNanos);

    /** The member has left the batch, because it needs a key that is blocked or lacks owners. */
    void onBlocked(BatchMember<?> member, Key key);

    /** The transactions that wait for the batch to end. */
    List<BatchMember<?>> waiting();

    /** As {@link AttemptListener#runAgain}. */
    void runAgain(BatchMember<?> member);
  }

  private final ExecutorShard executor;
  private final List<BatchMember<?>> members;
  private final List<BatchMember<?>> deferred = new ArrayList<>(0);
  private final Set<NodeName> suspects = new TreeSet<>();
  private final Listener listener;
  private final long age;
  private long faultNanos;
  private final Set<Key> contended = new LinkedHashSet<>();
  private int optimisticAttempts;
  private int lateAttempts;
  private @Nullable TransitWait transitWait;
  private Runnable onLoaded = () -> {};

  /** How many members it has had, those included that have left. */
  private int admitted;

  /**
   * @param faultNanos as the batch before it has ended, for which its members have waited
   */
  Batch(ExecutorShard executor, List<BatchMember<?>> members, long faultNanos, Listener listener) {
    this(executor, members, faultNanos, listener, executor.shard().hybrid().tick());
  }

  /**
   * @param age which no other batch of this node has while this one is under way
   */
  Batch(
      ExecutorShard executor,
      List<BatchMember<?>> members,
      long faultNanos,
      Listener listener,
      long age) {
    super(executor.shard());
    this.executor = executor;
    this.members = members;
    this.admitted = members.size();
    this.faultNanos = faultNanos;
    this.listener = listener;
    this.optimisticAttempts = faultNanos == NO_FAULT ? OPTIMISTIC_ATTEMPTS : 0;
    this.age = age;
  }

  /** Makes the next attempt, without the members whose clients have given up. */
  void start() {
    for (BatchMember<?> member : members) {
      if (member.isAbandoned()) {
        member.fail(shard, new Failure.Abandoned());
      }
    }
    members.removeIf(BatchMember::isAnswered);
    if (members.isEmpty()) {
      end();
      listener.onEnded(deferred, faultNanos);
    } else {
      attempt(executor.memory().open());
    }
  }

  private void attempt(ExecutorMemory.Account memory) {
    // Lateness counts only while the keys that it has found are remembered.
    lateAttempts = contended.isEmpty() ? 0 : lateAttempts;
    new BatchAttempt(
            executor,
            new AttemptPlan(
                List.copyOf(members),
                age,
                new TreeSet<>(suspects),
                optimisticAttempts > 0,
                contended,
                lateAttempts,
                /* isShared= */ false),
            memory,
            this)
        .start();
  }

  /** Only a failure keeps other work from releasing its memory, so the wait has a limit. */
  private void attemptLarge(ExecutorMemory.Account memory, Deadline deadline) {
    if (!executor.memory().isDraining()) {
      attempt(memory);
    } else if (deadline.restartAfterLock()) {
      shard
          .loop()
          .schedule(shard.settings().lockPollMillis(), () -> attemptLarge(memory, deadline));
    } else {
      memory.close();
      members.forEach(
          member -> member.fail(shard, new Failure.Busy("no memory for a large transaction")));
      onDecided();
    }
  }

  /**
   * A batch that has met a fault or lost a member takes on no further work. A member that leaves
   * can cost the others an attempt, so a stream of such members would starve them.
   */
  @Override
  public List<BatchMember<?>> admitLatecomers(Set<Key> loaded) {
    if (optimisticAttempts <= 0 || members.size() < admitted) {
      return List.of();
    }
    List<BatchMember<?>> latecomers = listener.takeWaiting(members.size(), loaded);
    members.addAll(latecomers);
    admitted += latecomers.size();
    return latecomers;
  }

  /** Has the task run after the first round of each attempt. */
  void afterLoading(Runnable task) {
    onLoaded = task;
  }

  @Override
  public void onLoaded() {
    onLoaded.run();
  }

  @Override
  public void onHeldUp(long nanos, Caller cause) {
    long now = shard.time().machineNanos();
    Stream.of(members, deferred, listener.waiting())
        .flatMap(List::stream)
        .filter(member -> member.request().caller() != cause)
        .forEach(member -> member.onHeldUp(nanos, now));
  }

  @Override
  public void onDecided() {
    end();
    listener.onEnded(deferred, NO_FAULT);
  }

  @Override
  public void runAgain(BatchMember<?> member) {
    listener.runAgain(member);
  }

  @Override
  public void onAborted(Abort why, @Nullable BatchMember<?> running) {
    members.removeIf(BatchMember::isAnswered);
    switch (why.cause()) {
      case FAULT -> onFault(why, running);
      case LOCKED -> {
        contended.clear();
        failConcerned(why, running, member -> true);
      }
      case BLOCKED -> onBlocked(Objects.requireNonNull(why.key()), running);
      case TOO_LARGE -> split(tooLarge());
      case IN_TRANSIT -> faultNanos = NO_FAULT;
      case NO_SPACE -> split(new Failure.NoSpace(why.refusal().answered(), why.refusal().needed()));
      case W_TOO_LARGE -> split(shard.failureOf(why.refusal(), shard.time().machineNanos(), false));
      case STALE, UNCONFIRMED -> onNotValidated(why.key());
      case LATE -> onLate(why.used());
      case AFTER_CHANGES -> deferFrom(Math.max(1, members.indexOf(running)));
      case RERUN, AWAITS_MEMORY -> {
        faultNanos = NO_FAULT;
        onConflict();
      }
    }
    members.removeIf(BatchMember::isAnswered);
    if (members.isEmpty()) {
      end();
      listener.onEnded(deferred, faultNanos);
    } else if (why.cause() == Abort.Cause.AWAITS_MEMORY) {
      executor
          .memory()
          .openLarge(
              memory -> shard.loop().execute(() -> attemptLarge(memory, shard.time().deadline())));
    } else if (why.cause() == Abort.Cause.IN_TRANSIT) {
      awaitWritesOf(Objects.requireNonNull(why.key()));
    } else if (why.cause() == Abort.Cause.FAULT) {
      setTimer(shard.settings().retryPauseNanos());
    } else {
      start();
    }
  }

  private Failure tooLarge() {
    return new Failure.TransactionTooLarge(executor.memory().limitBytes());
  }

  private void awaitWritesOf(Key key) {
    transitWait = transitWait == null ? new TransitWait(shard) : transitWait;
    transitWait.await(
        key,
        this::start,
        () -> {
          split(tooLarge());
          start();
        });
  }

  /**
   * An undeclared key may only have been read ahead, by any member. So the running member is known
   * to need it only after an attempt without read-ahead.
   */
  private void onBlocked(Key key, @Nullable BatchMember<?> running) {
    contended.clear();
    faultNanos = NO_FAULT;
    boolean isNeeded = members.stream().noneMatch(BatchMember::readsAhead);
    if (running != null) {
      members.forEach(BatchMember::stopReadingAhead);
    }
    for (BatchMember<?> member : List.copyOf(members)) {
      if (member.request().keys().contains(key) || (isNeeded && member.equals(running))) {
        members.remove(member);
        listener.onBlocked(member, key);
      }
    }
  }

  private void onNotValidated(@Nullable Key stale) {
    shard.metrics().transactions.staleReads.inc();
    if (stale == null) {
      optimisticAttempts = 0;
    } else {
      optimisticAttempts--;
      contended.add(stale);
      onConflict();
    }
  }

  private void onLate(List<Key> used) {
    shard.metrics().transactions.staleReads.inc();
    optimisticAttempts = 0;
    lateAttempts++;
    contended.clear();
    contended.addAll(used);
  }

  private void onConflict() {
    long now = shard.time().machineNanos();
    executor.contention().onConflict(contended, now);
    members.forEach(member -> executor.contention().onConflict(member.request().keys(), now));
  }

  private void onFault(Abort why, @Nullable BatchMember<?> running) {
    optimisticAttempts = 0;
    contended.clear();
    shard.metrics().transactions.faults.inc();
    if (shard.ring().lease().isMissing()) {
      // The next lease waits for this batch to end; then its members are submitted again.
      members.forEach(member -> member.fail(shard, NO_LEASE));
      return;
    }
    Key key = why.key();
    if (key != null && shard.minorityRefusal(key) != null) {
      onBlocked(key, running);
      return;
    }
    long now = shard.time().machineNanos();
    faultNanos = key != null && isAwaitingOwners(key) ? now : Math.min(faultNanos, now);
    if (why.suspect() != null && !suspects.add(why.suspect())) {
      // All have failed: each gets another chance.
      suspects.clear();
    }
    int timeouts = lacksQuorum(key) ? PATIENCE : QUORUM_PATIENCE;
    if (timeouts == PATIENCE) {
      // The key may only have been read ahead.
      members.forEach(BatchMember::stopReadingAhead);
    }
    failConcerned(
        why,
        running,
        member ->
            shard.time().isOutOfPatience(Math.max(faultNanos, member.arrivalNanos()), timeouts));
  }

  /** The wait for a stalled owner uses up no patience, and has the limit of a wait for a lock. */
  private boolean isAwaitingOwners(Key key) {
    KeyReplicas replicas = KeyReplicas.of(shard.ring(), key);
    return FallbackRule.forLock(shard, replicas)
            .isAwaitingOwners(replicas.owners(), replicas.policy().lock())
        && members.stream().allMatch(member -> shard.time().mayAwaitLock(member.arrivalNanos()));
  }

  private boolean lacksQuorum(@Nullable Key key) {
    if (key == null) {
      return false;
    }
    KeyReplicas replicas = KeyReplicas.of(shard.ring(), key);
    Quorum needed = replicas.policy().lock();
    return replicas.owners().count(shard.health()::isReachable) < needed.size()
        || ReachableQuorum.refusal(shard, replicas) != null;
  }

  /** The members that do not use the key which has failed go on without those that do. */
  private void failConcerned(
      Abort why, @Nullable BatchMember<?> running, Predicate<BatchMember<?>> isOver) {
    for (BatchMember<?> member : members) {
      boolean isConcerned =
          why.key() == null
              || member.equals(running)
              || member.request().keys().contains(why.key());
      if (isConcerned && isOver.test(member)) {
        member.fail(shard, shard.failureOf(why.refusal(), member.arrivalNanos(), false));
      }
    }
  }

  /** Goes on with the first half; a single member is refused. */
  private void split(Failure ofOne) {
    if (members.size() == 1) {
      members.get(0).fail(shard, ofOne);
    } else {
      deferFrom(members.size() / 2);
    }
  }

  private void deferFrom(int index) {
    List<BatchMember<?>> rest = members.subList(Math.min(index, members.size()), members.size());
    deferred.addAll(0, rest);
    rest.clear();
    contended.clear();
  }

  @Override
  protected void onTimer() {
    if (!delaysLeases()) {
      start();
      return;
    }
    Batch successor = new Batch(executor, members, faultNanos, listener, age);
    successor.deferred.addAll(deferred);
    successor.suspects.addAll(suspects);
    end();
    successor.start();
  }

  @Override
  protected void onReachable(NodeName peer) {
    suspects.remove(peer);
    if (shard.health().isWhole()) {
      // That failure is over, and must not count against the next one.
      faultNanos = NO_FAULT;
    }
  }
}
