package io.cartwheel.resp.command;

import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Holds back the outcome of a script or a transaction while the cluster publishes its messages.
 * That keeps the order of a connection's messages, and lets slow subscribers slow their publishers
 * down.
 */
@NullMarked
public final class OrderedMessages {
  private OrderedMessages() {}

  /**
   * From any thread.
   *
   * @param done gets the outcome without the published messages, on the connection's loop
   */
  public static void await(Result<UpdateResult> result, Call call, Consumer<UpdateResult> done) {
    UpdateResult outcome = Failures.orFailed(result);
    if (!(outcome instanceof UpdateResult.Receipted receipted)) {
      call.client().run(() -> done.accept(outcome));
      return;
    }
    ClusterBus bus = call.services().switchboard().notices();
    bus.awaitPublished(
        receipted.receipt(),
        receipted.result().messages(),
        receivers ->
            call.client().run(() -> done.accept(outcomeOf(receipted.result(), receivers))));
  }

  private static UpdateResult outcomeOf(
      UpdateResult.WithMessages stored, Result<List<Integer>> receivers) {
    Failure failure = receivers.failure();
    return failure == null
        ? stored.published(receivers.value().iterator())
        : new UpdateResult.Failed(failure, Failures.reply(failure));
  }
}
