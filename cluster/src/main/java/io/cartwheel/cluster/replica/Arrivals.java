package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.EntryId;
import java.util.ArrayList;
import java.util.List;

/**
 * What peers ask about single rows in one turn. It is done together, in the order of its arrival,
 * because then the processor can fetch the rows from memory all at once. On the shard's loop only.
 */
final class Arrivals {
  private final EventLoop loop;
  private final RowStore rows;
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<EntryId> ids = new ArrayList<>();
  private final Runnable runAll = this::runAll;

  Arrivals(EventLoop loop, RowStore rows) {
    this.loop = loop;
    this.rows = rows;
  }

  /** Runs a task on a row in this turn's phase MERGE, or sooner. */
  void add(EntryId id, Runnable task) {
    if (tasks.isEmpty()) {
      loop.atTurnEnd(Phase.MERGE, runAll);
    }
    tasks.add(task);
    ids.add(id);
  }

  /** Runs what has been added so far. */
  void runAll() {
    int expected = 0;
    for (int i = 0; i < tasks.size(); i++) {
      expected = i == expected ? rows.expect(ids, i) : expected;
      tasks.get(i).run();
    }
    tasks.clear();
    ids.clear();
  }
}
