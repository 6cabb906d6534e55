package io.cartwheel.cluster.node.gateway;

import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.lease.OwnLease;
import io.cartwheel.cluster.node.RequestServices;
import io.cartwheel.cluster.request.Failure;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Does on the shards what a gateway's {@link OwnLease} needs. */
@NullMarked
record GatewayDuties(EventLoop control, RequestServices requests) implements OwnLease.Duties {

  @Override
  public void afterRequestsOfOldKeyspaces(Runnable task) {
    requests.awaitShards(CoordinatorShard::afterRequestsOfOldKeyspaces, task);
  }

  @Override
  public void whenIdle(BooleanSupplier isCancelled, Runnable task) {
    requests.awaitShards((shard, done) -> shard.whenIdle(isCancelled, done), task);
  }

  @Override
  public void catchUp(Consumer<Boolean> done) {
    requests.system.read(result -> {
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
