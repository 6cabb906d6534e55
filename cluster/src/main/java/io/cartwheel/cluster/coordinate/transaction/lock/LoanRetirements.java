package io.cartwheel.cluster.coordinate.transaction.lock;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * Retires the loans of broken locks, a few at a time: each opens its key, which takes kilobytes,
 * and one attempt can hold 100,000 locks. On the shard's loop only.
 */
@NullMarked
final class LoanRetirements {
  private static final int AT_ONCE = 256;

  private record Retirement(ActorLoan loan, Runnable retired) {}

  private final ArrayDeque<Retirement> waiting = new ArrayDeque<>();
  private int running;

  void add(ActorLoan loan, Runnable retired) {
    waiting.add(new Retirement(loan, retired));
    beginMore();
  }

  private void beginMore() {
    while (running < AT_ONCE && !waiting.isEmpty()) {
      Retirement next = waiting.remove();
      running++;
      next.loan.retire(() -> {
        running--;
        next.retired.run();
        beginMore();
      });
    }
  }
}
