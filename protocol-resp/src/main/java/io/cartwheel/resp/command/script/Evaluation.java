package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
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

  final Call call;
  final ScriptUpdate update;
  final Plan.Write write;
  private final Consumer<Reply> done;

  /** Whether it is still to try the short path. */
  boolean isShort;

  /**
   * Whether it must have a step or a transaction of its own, since one that it shared has failed.
   */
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
    long bytes = sizeBytes() + update.call().source().body().length;
    return SingleStep.canRun(write.keys(), update, bytes, call.maxValueSizeBytes());
  }

  /** It goes on as a transaction, which it may share whatever became of its step. */
  void leaveShortPath() {
    isShort = false;
    runsAlone = false;
    call.detach();
  }

  /** Of its keys and arguments. */
  long sizeBytes() {
    long bytes = update.call().sizeBytes() - update.call().source().body().length;
    for (Key key : write.keys()) {
      bytes += key.bytes().length;
    }
    return bytes;
  }

  /**
   * Sends the source only to a coordinator that lacks it.
   *
   * @param then called on the connection's loop
   */
  void runShort(Consumer<UpdateResult> then) {
    if (write.keys().isEmpty()) {
      then.accept(update.runWithoutKeys(call.nowMillis()));
      return;
    }
    send(
        update.preferringDigest(),
        write.keys(),
        outcome -> {
          if (outcome instanceof UpdateResult.NeedsSource) {
            send(update, write.keys(), then);
          } else {
            then.accept(outcome);
          }
        });
  }

  /**
   * Has the coordinator of these keys execute an update for this script's client.
   *
   * @param then called on the connection's loop
   */
  void send(CommandUpdate sent, List<Key> keys, Consumer<UpdateResult> then) {
    (sent.isQuery() ? sent : NoLoopUpdate.of(sent, call.client().tracker()))
        .send(
            call.services().coordinator(),
            keys,
            0,
            result -> {
              call.ledger().note(keys, result);
              call.client().run(() -> then.accept(Failures.orFailed(result)));
            });
  }

  /**
   * Carries out the script's effects, and answers.
   *
   * @param then run afterwards, on any thread
   */
  void end(UpdateResult outcome, Runnable then) {
    update
        .ending(outcome, call)
        .begin()
        .accept(
            reply -> {
              done.accept(reply);
              then.run();
            });
  }
}
