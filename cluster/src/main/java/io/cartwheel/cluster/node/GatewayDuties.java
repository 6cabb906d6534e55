package io.cartwheel.cluster.node;

import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.lease.OwnLease;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.SystemDatabase;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Does on the shards what a node's {@link OwnLease} needs. */
@NullMarked
record GatewayDuties(EventLoop control, RequestServices requests, SystemDatabase system)
    implements OwnLease.Duties {
  /** Runs the task once all requests that are under way have ended. */
  void afterRequests(Runnable task) {
    awaitShards(CoordinatorShard::afterRequests, task);
  }

  /** As {@link #afterRequests}, for a member, which also coordinates writes. */
  void afterReplicatedRequests(Runnable task) {
    awaitShards((shard, done) -> shard.afterRequests(() -> shard.whenReplicated(done)), task);
  }

  @Override
  public void afterRequestsOfOldKeyspaces(Runnable task) {
    awaitShards(CoordinatorShard::afterRequestsOfOldKeyspaces, task);
  }

  @Override
  public void whenIdle(BooleanSupplier isCancelled, Runnable task) {
    awaitShards((shard, done) -> shard.whenIdle(isCancelled, done), task);
  }

  private void awaitShards(BiConsumer<CoordinatorShard, Runnable> wait, Runnable task) {
    AtomicInteger left = new AtomicInteger(requests.coordinators.size());
    for (CoordinatorShard coordinator : requests.coordinators) {
      wait.accept(
          coordinator,
          () -> {
            if (left.decrementAndGet() == 0) {
              control.execute(task);
            }
          });
    }
  }

  @Override
  public void catchUp(Consumer<Boolean> done) {
    system.read(result -> {
      // As at a member, a minority's users are better than no service.
      boolean hasAnswer =
          result.failure() == null
              || (result.failure() instanceof Failure.NoQuorum few && few.answered() > 0);
      control.execute(() -> done.accept(hasAnswer));
    });
  }

  @Override
  public void onLeaseEnded() {
    requests.notices.onLeaseEnded();
  }
}
