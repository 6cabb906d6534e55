package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.OneSlot;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's call of a script, from its plan to its reply. On the connection's loop. */
final class Evaluation {
  /** A message between nodes has room for so much beside values. */
  private static final int BESIDE_VALUES_BYTES = 512 << 10;

  final Call call;
  final ScriptUpdate update;
  final Plan.Write write;
  private final Consumer<Reply> done;

  /** Whether it must have a transaction of its own, since one that it shared has failed. */
  boolean runsAlone;

  /** Set if it was killed or ran out of time while earlier scripts still have to run again. */
  @Nullable UpdateResult verdict;

  Evaluation(Call call, ScriptUpdate update, Plan.Write write, Consumer<Reply> done) {
    this.call = call;
    this.update = update;
    this.write = write;
    this.done = done;
  }

  /** Whether its declared keys have one coordinator, and it fits into a message to that node. */
  boolean fitsShortPath() {
    List<Key> keys = write.keys();
    long bytes = update.valueBytes();
    for (Key key : keys) {
      bytes += key.bytes().length;
    }
    return (keys.isEmpty() || OneSlot.holds(keys))
        && bytes <= OneSlot.maxValueBytes(call) + BESIDE_VALUES_BYTES;
  }

  /**
   * @param then called on the connection's loop
   */
  void runShort(Consumer<UpdateResult> then) {
    if (write.keys().isEmpty()) {
      then.accept(update.runWithoutKeys(call.nowMillis()));
      return;
    }
    CommandUpdate sent =
        update.isQuery() ? update : NoLoopUpdate.of(update, call.client().tracker());
    sent.send(
        call.services().coordinator(),
        write.keys(),
        0,
        result -> {
          call.ledger().note(write.keys(), result);
          call.client().run(() -> then.accept(Failures.orFailed(result)));
        });
  }

  /**
   * Carries out the script's effects, and answers.
   *
   * @param then run afterwards, on any thread
   */
  void end(UpdateResult outcome, Runnable then) {
    Effects.ending(outcome, call)
        .begin()
        .accept(
            reply -> {
              done.accept(reply);
              then.run();
            });
  }
}
