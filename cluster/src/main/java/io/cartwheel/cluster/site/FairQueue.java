package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.ByteBudget;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Gives the room for deferred rows to the batches of all shards in the order in which they have
 * asked, so that busy keys starve no other. Safe for use by all threads.
 */
@NullMarked
public final class FairQueue {
  private final ByteBudget budget;
  private final Set<FeedBatch> waiting = new LinkedHashSet<>();

  public FairQueue(ByteBudget budget) {
    this.budget = budget;
  }

  /** A batch that gets no room keeps its place, and must ask again or {@link #leave}. */
  synchronized boolean tryTake(FeedBatch batch, long bytes) {
    waiting.add(batch);
    return waiting.iterator().next().equals(batch) && budget.take(bytes) && waiting.remove(batch);
  }

  synchronized void leave(FeedBatch batch) {
    waiting.remove(batch);
  }
}
