package io.cartwheel.cluster.coordinate.transaction.lock;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The requests for a free lock that are held off for somebody older. Each waits for one poll, as at
 * a lock. On the shard's loop only.
 */
@NullMarked
final class DeferredRequests {
  private record Waiter(long age, Runnable retry, EventLoop.Timer pollEnd) {}

  private final RequestShard shard;
  private final Map<LockRequest, Waiter> waiters = new LinkedHashMap<>();

  DeferredRequests(RequestShard shard) {
    this.shard = shard;
  }

  /**
   * @param retry run by {@link #resume}, unless the request's poll has ended before
   */
  void add(LockRequest request, Runnable retry) {
    Runnable sendBack =
        () -> {
          waiters.remove(request);
          request.refuse(new Message.Locked(request.asked.id()));
        };
    EventLoop.Timer pollEnd = shard.loop().schedule(request.leftMillis(shard), sendBack);
    waiters.put(request, new Waiter(request.asked.attempt().age(), retry, pollEnd));
  }

  /** Lets all contend again, the oldest first. */
  void resume() {
    List<Waiter> resumed = new ArrayList<>(waiters.values());
    waiters.clear();
    resumed.sort(Comparator.comparingLong(Waiter::age));
    for (Waiter waiter : resumed) {
      waiter.pollEnd.cancel();
      waiter.retry.run();
    }
  }
}
