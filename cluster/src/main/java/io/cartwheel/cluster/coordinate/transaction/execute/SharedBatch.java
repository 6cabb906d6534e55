package io.cartwheel.cluster.coordinate.transaction.execute;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A single attempt at the batches of several unrelated keys. It never retries, and refuses no
 * member: if it aborts for any reason, each key goes on in a {@link Batch} of its own. On its
 * shard's loop only.
 */
@NullMarked
final class SharedBatch extends Operation implements BatchAttempt.Listener {
  /** The transactions that would otherwise form one batch. */
  record Part(List<Member<?>> members, Batch.Listener lane) {}

  private final ExecutorShard executor;
  private final List<Part> parts;
  private final Runnable onSplit;

  SharedBatch(ExecutorShard executor, List<Part> parts, Runnable onSplit) {
    super(executor.shard());
    this.executor = executor;
    this.parts = parts;
    this.onSplit = onSplit;
  }

  void start() {
    List<Member<?>> members = new ArrayList<>();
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
  public List<Member<?>> admitLatecomers(Set<Key> loaded) {
    return List.of();
  }

  @Override
  public void onDecided() {
    end();
    shard.metrics().transactions.sharedBatches.inc();
    parts.forEach(part -> part.lane.onEnded(List.of(), Batch.NO_FAULT));
  }

  @Override
  public void onAborted(Abort why, @Nullable Member<?> running) {
    shard.metrics().transactions.splitBatches.inc();
    onSplit.run();
    if (why.key() != null) {
      executor.contention().onConflict(List.of(why.key()), shard.time().machineNanos());
    }
    for (Part part : parts) {
      part.members.removeIf(Member::isAnswered);
      part.lane.onEnded(part.members, Batch.NO_FAULT);
    }
    end();
  }

  @Override
  public void runAgain(Member<?> member) {
    parts.get(0).lane.runAgain(member);
  }

  @Override
  protected void onTimer() {
    // Only the attempt's rounds have timers.
  }
}
