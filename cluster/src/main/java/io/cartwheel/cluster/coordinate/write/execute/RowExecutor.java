package io.cartwheel.cluster.coordinate.write.execute;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.PendingRequest;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.ReadCheck;
import io.cartwheel.cluster.coordinate.read.RowReadCheck;
import io.cartwheel.cluster.coordinate.read.RowReadCheck.Learned;
import io.cartwheel.cluster.coordinate.write.PendingWrite;
import io.cartwheel.cluster.coordinate.write.replicate.Mutation;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.ForwardMessages.Write;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.KeyLocks;
import io.cartwheel.cluster.shard.RowBound;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes writes that use no elements: all of them in one step, on the keys' own rows. A plain SET
 * is the short way through: it needs no read-check, and not even the value that it overwrites.
 */
final class RowExecutor {
  /** Once its writes have copied so much, a step leaves the others to a later turn of the loop. */
  private static final long STEP_COPIED_BYTES = 64 << 20;

  private final RequestShard shard;
  private final WriteOperation operation;
  private final List<KeyReplicas> keys;
  private final List<PendingWrite> writes;

  /** Hybrid time before anything was read. */
  private final long readTime;

  private final Completeness completeness;

  /** Null if it has been skipped. */
  private @Nullable RowReadCheck readCheck;

  private final Mutation mutation;
  private List<PendingWrite> executed;

  /** What happens to the others, once the step is over. */
  private List<Runnable> refusals = List.of();

  private @Nullable Runnable onStoredHere;
  private boolean isStoredHere;
  private boolean hasStepped;
  private boolean waitsForDisk;

  RowExecutor(RequestShard shard, WriteOperation operation) {
    this.shard = shard;
    this.operation = operation;
    this.keys = operation.keys();
    this.writes = operation.group().requests();
    this.executed = writes;
    this.readTime = shard.hybrid().now();
    this.completeness = shard.ring().completeness();
    this.mutation = new Mutation(shard.ring(), readTime);
  }

  void start(ReadCheck.Purpose purpose) {
    if (keys.size() == 1 && ReadCheck.quorumOf(shard, keys.get(0), purpose) == null) {
      execute();
      return;
    }
    // An overwrite soon goes on with what is known by then; a read has nothing to go on with.
    long patienceMillis =
        all(PendingWrite::needsRead)
            ? shard.settings().attemptTimeoutMillis()
            : shard.settings().replicaTimeoutMillis();
    boolean wantsValues = !all(write -> write.write().kind() == Write.Kind.PLAIN);
    RowReadCheck.Plan plan =
        new RowReadCheck.Plan(
            purpose, wantsValues, patienceMillis, PendingRequest.lastDeadlineNanos(writes));
    readCheck = new RowReadCheck(shard, keys, plan, this::onChecked);
    readCheck.start();
  }

  private void onChecked(@Nullable AttemptResult unchecked) {
    AttemptResult refusal = unchecked != null ? unchecked : operation.refusal(writes);
    if (refusal == null) {
      execute();
    } else {
      operation.refuseAll(refusal);
    }
  }

  private void execute() {
    EntryId key = keys.get(0).entry();
    StoredRow versions = keys.size() == 1 ? shard.rows().latestVersions(key) : null;
    if (versions != null && (versions.row().isWhole() || overwritesAllOf(versions.row()))) {
      StoredRow after = step(List.of(versions)).get(0);
      if (after != versions) {
        shard.rows().replace(key, versions, after);
      }
      shard.rows().whenStored(KeyReplicas.durability(keys), this::onStoredHere);
    } else {
      shard
          .rows()
          .update(
              operation.group().keys(),
              this::step,
              KeyReplicas.durability(keys),
              this::onStoredHere,
              bound());
    }
    waitsForDisk = !hasStepped;
    if (hasStepped) {
      afterStep();
    }
  }

  /** Whether none of the row's values can outlive these writes, or has to be sent again. */
  private boolean overwritesAllOf(Row row) {
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i).write();
      if (write.kind() != Write.Kind.PLAIN || write.retry() || row.holds(write.request())) {
        return false;
      }
    }
    return readCheck == null;
  }

  private @Nullable RowBound bound() {
    return keys.size() == 1
        ? null
        : new RowBound(
            shard.settings().writeLimitBytes(),
            () -> operation.refuseAll(AttemptResult.TOO_LARGE),
            () -> operation.refuseAll(AttemptResult.BUSY));
  }

  /** Turns the rows that this node holds into the new ones. */
  private List<StoredRow> step(List<StoredRow> own) {
    KeyLocks.Lock passed = keys.get(0).isSloppy() ? shard.locks().get(keys.get(0).entry()) : null;
    return passed == null
        ? stamp(own)
        : List.of(passed.stampBeside(own.get(0), row -> stamp(List.of(row)).get(0)));
  }

  private List<StoredRow> stamp(List<StoredRow> own) {
    if (asksForErasedValues(own) || !reserveRewrite(own)) {
      return own;
    }
    boolean isSealed = shard.rows().isSealed(keys.get(0).partition());
    boolean hasHeardAllOwners =
        readCheck != null ? readCheck.hasHeardAllOwners() : keys.get(0).owners().copies() == 1;
    WriteVersioner versioner = versioner(own);
    long machineNanos = shard.time().exactMachineNanos();
    long hybridTime = shard.hybrid().now();
    for (int i = 0; i < writes.size(); i++) {
      PendingWrite write = writes.get(i);
      if (versioner.copiedBytes() > STEP_COPIED_BYTES) {
        defer(() -> operation.startAgain(write));
        continue;
      }
      AttemptResult refusal;
      if (isSealed || FailbackGuard.holdsUp(shard, write, keys, hasHeardAllOwners)) {
        refusal = AttemptResult.BUSY;
      } else if (write.isLate(machineNanos, hybridTime)) {
        refusal = AttemptResult.refused(Outcome.LATE);
      } else {
        refusal =
            versioner.execute(
                write, operation.noSpace(write), operation.unconfirmable(write), operation::mayPad);
      }
      if (refusal != null) {
        onRefused(write, refusal);
      }
    }
    if (!refusals.isEmpty()) {
      executed = writes.stream().filter(PendingWrite::isExecuted).toList();
    }
    List<StoredRow> after = versioner.rows();
    for (int k = 0; k < keys.size(); k++) {
      if (versioner.isTouched(k)) {
        mutation.add(keys.get(k), keys.get(k).entry(), own.get(k).row(), after.get(k).row());
      }
    }
    hasStepped = true;
    if (waitsForDisk) {
      // What follows must find the new rows staged, and send them before the commit.
      shard.loop().atTurnEnd(Phase.STAMP, this::afterStep);
    }
    return after;
  }

  /**
   * With R = 1 no peer has been asked, and a write that took an erased value for absent would
   * overwrite the intact copies. Returns whether the writes begin again, with a read of all owners.
   */
  private boolean asksForErasedValues(List<StoredRow> own) {
    if (operation.purpose() == ReadCheck.Purpose.BLIND_WRITE
        || (readCheck != null && readCheck.hasAsked())) {
      return false;
    }
    for (int k = 0; k < own.size(); k++) {
      if (ErasedValues.areIn(own.get(k).row(), shard.hybrid().expiry())
          && !keys.get(k).policy().all().isOne()) {
        shard.loop().execute(() -> resume(ReadCheck.Purpose.READ_ALL_OWNERS));
        return true;
      }
    }
    return false;
  }

  /** Returns false if large rows have to wait; they are dropped meanwhile, and all begins again. */
  private boolean reserveRewrite(List<StoredRow> own) {
    long bytes = 0;
    for (int k = 0; k < own.size(); k++) {
      bytes += own.get(k).row().sizeBytes();
    }
    return bytes <= ByteBudget.SMALL_BYTES
        || operation.purpose() == ReadCheck.Purpose.BLIND_WRITE
        || operation.reserveRewrite(bytes, () -> resume(operation.purpose()));
  }

  private void resume(ReadCheck.Purpose purpose) {
    AttemptResult refusal = operation.refusal(writes);
    if (refusal == null) {
      new RowExecutor(shard, operation).start(purpose);
    } else {
      operation.refuseAll(refusal);
    }
  }

  private WriteVersioner versioner(List<StoredRow> own) {
    boolean isFresh = readCheck == null || shard.isRecent(readTime);
    WriteVersioner.Known[] known = new WriteVersioner.Known[keys.size()];
    for (int k = 0; k < known.length; k++) {
      Learned learned = readCheck == null ? Learned.alone(keys.get(k)) : readCheck.learned(k);
      known[k] =
          new WriteVersioner.Known(
              own.get(k),
              isFresh ? learned.row() : Row.EMPTY,
              isFresh && learned.isRead(),
              shard.events().areWanted() && shard.freshness().isCurrent(keys.get(k).partition()),
              keys.get(k).keyspace(),
              completeness.timeOf(keys.get(k).entry(), keys.get(k).keyspace()));
    }

    return new WriteVersioner(operation.versionerPorts(), Arrays.asList(known));
  }

  private void onRefused(PendingWrite write, AttemptResult why) {

    if (write.usesElements() || write.paddedBytes() > 0) {
      defer(() -> operation.startAgain(write));
    } else if (why.outcome() == Outcome.UNREAD
        && !write.needsRead()
        && (readCheck == null || !readCheck.hasAsked() || readCheck.hasSkippedSlowOwners())) {
      write.onOnlyReads();
      defer(() -> operation.startAgain(write));
    } else {
      AttemptResult told = withCounts(write, why);
      defer(() -> write.end(told));
    }
  }

  private void defer(Runnable refusal) {
    refusals = refusals.isEmpty() ? new ArrayList<>() : refusals;
    refusals.add(refusal);
  }

  /** Adds to a failed quorum how many replicas have answered, and how many were needed. */
  private AttemptResult withCounts(PendingWrite write, AttemptResult why) {
    if (why.outcome() == Outcome.NO_QUORUM) {
      return AttemptResult.of(
          why.outcome(), 0, keys.get(0).policy().write(write.write().w()).size());
    }
    for (int k = 0; why.outcome() == Outcome.UNREAD && readCheck != null && k < keys.size(); k++) {
      if (!readCheck.learned(k).isRead() || k == keys.size() - 1) {
        return AttemptResult.of(
            why.outcome(), readCheck.learned(k).answered(), keys.get(k).policy().read().size());
      }
    }
    return why;
  }

  private void afterStep() {
    onStoredHere = operation.replicate(executed, mutation);
    refusals.forEach(Runnable::run);
    operation.finish();
    if (isStoredHere) {
      onStoredHere();
    }
  }

  /** After a wait for the disk, the commit may come before {@link #afterStep}. */
  private void onStoredHere() {
    isStoredHere = true;
    if (onStoredHere != null) {
      onStoredHere.run();
    }
  }

  private boolean all(Predicate<PendingWrite> test) {
    for (int i = 0; i < writes.size(); i++) {
      if (!test.test(writes.get(i))) {
        return false;
      }
    }
    return true;
  }
}
