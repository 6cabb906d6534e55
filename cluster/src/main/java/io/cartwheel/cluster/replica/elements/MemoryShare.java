package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.environment.ByteBudget;
import java.util.ArrayList;
import java.util.List;

/** Memory that is taken from a budget bit by bit, and given back at once. For one thread. */
final class MemoryShare {
  private final ByteBudget budget;
  private final List<Long> taken = new ArrayList<>();
  private long bytes;
  private boolean wasRefused;

  MemoryShare(ByteBudget budget) {
    this.budget = budget;
  }

  /** Returns false if there is none, now or ever since it was last given back. */
  boolean take(long more) {
    wasRefused = wasRefused || !budget.take(more);
    bytes += more;
    if (!wasRefused) {
      taken.add(more);
    }
    return !wasRefused;
  }

  boolean wasRefused() {
    return wasRefused;
  }

  /** Whether it would have been refused also if nobody else had taken any. */
  boolean isTooLarge() {
    return wasRefused && bytes > budget.maxBytes();
  }

  void giveBack() {
    taken.forEach(budget::giveBack);
    taken.clear();
    bytes = 0;
    wasRefused = false;
  }
}
