package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.OrderMessages.AwaitDelivery;
import io.cartwheel.cluster.message.OrderMessages.Delivery;
import io.cartwheel.cluster.message.OrderMessages.Status;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Receipt;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.Shard;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Waits at a client's node until the messages of a {@link Receipt} have arrived. Slow subscribers
 * may take any time, so it fails only if the publisher does. On the shard's loop only.
 */
@NullMarked
final class DeliveryCall implements Calls.Answer {
  private static final int REPEAT_MILLIS = 100;

  /**
   * A publisher that can be reached, but leaves so many requests in a row unanswered, has failed.
   */
  private static final int MAX_UNANSWERED = 120;

  private final Shard shard;
  private final Router router;
  private final Receipt receipt;
  private final Consumer<Consumer<List<Integer>>> publishHere;
  private final Consumer<Result<List<Integer>>> done;
  private EventLoop.@Nullable Timer timer;
  private long id;
  private long begunNanos;
  private int unanswered;

  /**
   * @param publishHere publishes and counts the messages, if it is certain that nobody else does
   */
  DeliveryCall(
      Router router,
      Receipt receipt,
      Consumer<Consumer<List<Integer>>> publishHere,
      Consumer<Result<List<Integer>>> done) {
    this.shard = router.shard();
    this.router = router;
    this.receipt = receipt;
    this.publishHere = publishHere;
    this.done = done;
  }

  void start() {
    begunNanos = shard.nanos();
    id = shard.calls().expect(receipt.publisher(), this);
    ask();
  }

  private void ask() {
    router.send(receipt.publisher(), new AwaitDelivery(id, receipt.ticket()));
    timer = shard.loop().schedule(REPEAT_MILLIS, this::onTimer);
  }

  private void onTimer() {
    if (router.routes().reaches(receipt.publisher()) && ++unanswered < MAX_UNANSWERED) {
      ask();
    } else {
      close();
      fail();
    }
  }

  @Override
  public boolean awaitsMoreThan(Message.Reply reply) {
    return true;
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    unanswered = 0;
    if (reply instanceof Delivery delivery && delivery.status() != Status.PENDING) {
      close();
      switch (delivery.status()) {
        case PUBLISHED -> onPublished(delivery.receivers());
        case WITHHELD -> publishHere.accept(this::onPublished);
        default -> fail();
      }
    }
  }

  private void onPublished(List<Integer> receivers) {
    if (receivers.contains(ClusterBus.UNCONFIRMED)) {
      fail();
    } else {
      done.accept(new Result<>(receivers, null));
    }
  }

  private void close() {
    Objects.requireNonNull(timer).cancel();
    shard.calls().close(id);
  }

  /** Some subscribers may have the messages, so they must not be published again. */
  private void fail() {
    long waitedMillis = TimeUnit.NANOSECONDS.toMillis(shard.nanos() - begunNanos);
    done.accept(new Result<>(null, new Failure.NoQuorum(0, 1, waitedMillis, true)));
  }
}
