package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.environment.ByteBudget;
import java.util.ArrayList;
import java.util.List;

/**
 * Back-pressure on the long results that a shard's queries have made and not yet handed over. A
 * client's budget counts a reply only from then on, and a crowd of clients that ask in one turn
 * would exhaust the heap before that. On the shard's loop only.
 */
final class LongResults {
  private static final int MAX_BYTES = 4 << 20;

  private long bytes;
  private List<Runnable> waiting = new ArrayList<>();

  /** Returns how much of a result counts: nothing of a short one. */
  long add(long resultBytes) {
    long counted = resultBytes > ByteBudget.SMALL_BYTES ? resultBytes : 0;
    bytes += counted;
    return counted;
  }

  void remove(long countedBytes) {
    bytes -= countedBytes;
    if (!isFull() && !waiting.isEmpty()) {
      List<Runnable> due = waiting;
      waiting = new ArrayList<>();
      due.forEach(Runnable::run);
    }
  }

  boolean isFull() {
    return bytes >= MAX_BYTES;
  }

  void whenNotFull(Runnable task) {
    if (isFull()) {
      waiting.add(task);
    } else {
      task.run();
    }
  }
}
