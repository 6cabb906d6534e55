package io.cartwheel.resp.command.transaction;

import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Gathers the replies of a transaction's commands. */
public final class ReplyCollector {
  private ReplyCollector() {}

  /** Begins all tasks at once, in their order. {@code done} may run on any thread. */
  public static void gather(List<Plan.Task> tasks, Consumer<List<Reply>> done) {
    gather(tasks, tasks.size(), done);
  }

  /** Begins each task on the loop, once the one before it has answered. */
  static void gatherInTurn(List<Plan.Task> tasks, Executor loop, Consumer<List<Reply>> done) {
    gather(
        tasks.stream()
            .map(task -> new Plan.Task(to -> loop.execute(() -> task.begin().accept(to))))
            .toList(),
        1,
        done);
  }

  private static void gather(List<Plan.Task> tasks, int atOnce, Consumer<List<Reply>> done) {
    Reply[] replies = new Reply[tasks.size()];
    Fanout.run(
        replies.length,
        atOnce,
        (i, end) ->
            tasks
                .get(i)
                .begin()
                .accept(reply -> {
                  replies[i] = reply;
                  end.run();
                }),
        () -> done.accept(List.of(replies)));
  }
}
