package io.cartwheel.cluster.coordinate.transaction.execute.attempt;

import io.cartwheel.cluster.coordinate.transaction.commit.CommitRecord;
import io.cartwheel.cluster.coordinate.transaction.commit.RecordDelivery;
import io.cartwheel.cluster.coordinate.transaction.commit.WitnessMerges;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorMemory;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.environment.Invariants;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.request.Publication;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The phase of a {@link BatchAttempt}, and what the attempt holds until it ends: its locks, its
 * memory, and the place of its events. On the shard's loop only.
 */
@NullMarked
final class AttemptState {
  /** No path leads from {@link #COMMITTING} to {@link #UNLOCKED}: a witness may have the record. */
  enum Phase {
    /** The declared keys are on their way, and latecomers may still join the batch. */
    LOADING,
    /** The members run one after the other on copies of the keys, and fetch what they miss. */
    RUNNING,
    /** All that the members have read is being locked at a quorum, and compared. */
    VALIDATING,
    /** The witnesses are being asked, but none has been sent all rows. */
    PROPOSING,
    /** A witness has been sent all rows, and its confirmation is awaited. */
    COMMITTING,
    /** A witness has stored the record, and the owners are getting its rows. */
    DELIVERING,
    /** The attempt leaves its locks to recovery, and learns what it can of its outcome. */
    IN_DOUBT,
    /** The attempt has aborted or has only read, and has released its locks. */
    UNLOCKED,
    /** The attempt has released its memory, and tells no owner that it is at work. */
    ENDED;

    /** Returns {@code next}, and fails unless it may follow this phase. */
    Phase to(Phase next) {
      boolean isAllowed =
          switch (this) {
            case LOADING -> next == RUNNING || next == UNLOCKED;
            case RUNNING -> next == VALIDATING || next == UNLOCKED;
            case VALIDATING -> next == PROPOSING || next == UNLOCKED;
            case PROPOSING -> next == COMMITTING || next == IN_DOUBT || next == UNLOCKED;
            case COMMITTING -> next == DELIVERING || next == IN_DOUBT;
            case DELIVERING -> next == IN_DOUBT || next == ENDED;
            case IN_DOUBT, UNLOCKED -> next == ENDED;
            case ENDED -> false;
          };
      return Invariants.checkTransition(this, next, isAllowed);
    }

    /** Whether the attempt still gives way to an older one. */
    boolean mayBeWounded() {
      return this == LOADING || this == RUNNING || this == VALIDATING;
    }
  }

  final ExecutorShard executor;
  final AttemptPlan plan;
  final Attempt attempt;

  /** The plan's members with the latecomers, and without those that were dismissed. */
  final List<BatchMember<?>> members;

  final WitnessMerges merges;

  /** All keys whose locks have been asked for; without rows. */
  final CommitRecord.Builder asked;

  Publication publication = Publication.NONE;

  private final ExecutorMemory.Account memory;
  private Phase phase = Phase.LOADING;

  AttemptState(
      ExecutorShard executor, AttemptPlan plan, Attempt attempt, ExecutorMemory.Account memory) {
    this.executor = executor;
    this.plan = plan;
    this.attempt = attempt;
    this.memory = memory;
    this.members = new ArrayList<>(plan.members());
    this.asked = new CommitRecord.Builder(executor.shard().thresholds());
    this.merges = new WitnessMerges(executor.shard());
  }

  Phase phase() {
    return phase;
  }

  void enter(Phase next) {
    phase = phase.to(next);
  }

  /** An aborted attempt unlocks at once, but its remaining steps still run, to no effect. */
  void enterUnlessUnlocked(Phase next) {
    if (phase != Phase.UNLOCKED) {
      enter(next);
    }
  }

  void unlock() {
    if (phase != Phase.UNLOCKED) {
      enter(Phase.UNLOCKED);
      publication.end(Publication.Outcome.ABANDONED);
      RecordDelivery.unlock(executor.shard(), attempt.id(), asked.build());
    }
  }

  void end() {
    enter(Phase.ENDED);
    executor.active().remove(attempt.id());
    memory.close();
    merges.close();
  }
}
