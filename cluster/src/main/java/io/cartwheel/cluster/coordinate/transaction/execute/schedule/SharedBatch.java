package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.TransactionMetrics;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.AttemptListener;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.AttemptPlan;
import io.cartwheel.cluster.coordinate.transaction.execute.attempt.BatchAttempt;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A single attempt at the batches of several unrelated keys. It never retries, and refuses no
 * member. A part whose keys it cannot lock goes on in a {@link Batch} of its own, and if it aborts
 * for any reason, all parts do. On its shard's loop only.
 */
@NullMarked
final class SharedBatch extends Operation implements AttemptListener {
  /** The transactions that would otherwise form one batch. */
  record Part(List<BatchMember<?>> members, Batch.Listener lane) {
    boolean declaresAny(Predicate<Key> which) {
      return members.stream().anyMatch(member -> member.request().keys().stream().anyMatch(which));
    }
  }

  private final ExecutorShard executor;
  private final List<Part> parts;
  private final boolean isSpanning;
  private final Runnable onSplit;
  private final Runnable onLoaded;

  /**
   * @param isSpanning whether its keys have different owners
   */
  SharedBatch(
      ExecutorShard executor,
      List<Part> parts,
      boolean isSpanning,
      Runnable onLoaded,
      Runnable onSplit) {
    super(executor.shard());
    this.onLoaded = onLoaded;
    this.executor = executor;
    this.parts = new ArrayList<>(parts);
    this.isSpanning = isSpanning;
    this.onSplit = onSplit;
  }

  void start() {
    List<BatchMember<?>> members = new ArrayList<>();
    parts.forEach(part -> members.addAll(part.members));
    AttemptPlan plan =
        new AttemptPlan(
            members,
            shard.hybrid().tick(),
            Set.of(),
            /* isOptimistic= */ true,
            Set.of(),
            0,
            /* isShared= */ true);
    new BatchAttempt(executor, plan, executor.memory().open(), this).start();
  }

  @Override
  public List<BatchMember<?>> admitLatecomers(Set<Key> loaded) {
    return List.of();
  }

  @Override
  public void onLoaded() {
    onLoaded.run();
  }

  /** A part leaves as a whole, which keeps the order of its members. */
  @Override
  public List<BatchMember<?>> dismiss(Predicate<Key> isLeftBehind) {
    List<BatchMember<?>> dismissed = new ArrayList<>(0);
    for (Part part : List.copyOf(parts)) {
      if (part.declaresAny(isLeftBehind)) {
        parts.remove(part);
        dismissed.addAll(part.members);
        part.lane.onEnded(part.members, Batch.NO_FAULT);
      }
    }
    return dismissed;
  }

  @Override
  public void onDecided() {
    end();
    TransactionMetrics metrics = shard.metrics().transactions;
    metrics.sharedBatches.inc();
    metrics.spanningBatches.inc(isSpanning ? 1 : 0);
    for (Part part : parts) {
      part.members.forEach(
          member -> metrics.sharedOnSeveralKeys.inc(member.request().keys().size() > 1 ? 1 : 0));
    }
    parts.forEach(part -> part.lane.onEnded(List.of(), Batch.NO_FAULT));
  }

  @Override
  public void onAborted(Abort why, @Nullable BatchMember<?> running) {
    shard.metrics().transactions.splitBatches.inc();
    onSplit.run();
    if (why.key() != null) {
      executor.contention().onConflict(List.of(why.key()), shard.time().machineNanos());
    }
    for (Part part : parts) {
      part.members.removeIf(BatchMember::isAnswered);
      part.lane.onEnded(part.members, Batch.NO_FAULT);
    }
    end();
  }

  @Override
  public void runAgain(BatchMember<?> member) {
    parts.get(0).lane.runAgain(member);
  }

  @Override
  protected void onTimer() {
    // Only the attempt's rounds have timers.
  }
}
