package io.cartwheel.resp.command;

import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.push.PushRouter;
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
    PushRouter router = call.services().switchboard();
    List<ChannelMessage> messages = receipted.result().messages();
    // The bus counts the messages that this node publishes itself.
    boolean isCopy = !receipted.receipt().publisher().equals(call.services().ring().self());
    Consumer<Result<List<Integer>>> onPublished =
        receivers -> call.client().run(() -> done.accept(outcomeOf(receipted.result(), receivers)));
    router
        .notices()
        .awaitPublished(
            receipted.receipt(),
            messages,
            isCopy ? router.messages().backlog().countUntil(messages, onPublished) : onPublished);
  }

  private static UpdateResult outcomeOf(
      UpdateResult.WithMessages stored, Result<List<Integer>> receivers) {
    Failure failure = receivers.failure();
    return failure == null
        ? stored.published(receivers.value().iterator())
        : new UpdateResult.Failed(failure, Failures.reply(failure));
  }
}
