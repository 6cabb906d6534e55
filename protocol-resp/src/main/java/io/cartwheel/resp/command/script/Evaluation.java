package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.OneSlot;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A script at its client's node. One that uses keys which it has not declared changes nothing, and
 * is sent again with these too. On the connection's loop.
 */
final class Evaluation {
  /** A key may be named by what another holds, and that may change between two rounds. */
  private static final int MAX_ROUNDS = 32;

  private static final int MAX_UNDECLARED = 1_024;

  /** A message between nodes has room for so much beside values. */
  private static final int BESIDE_VALUES_BYTES = 512 << 10;

  private static final Reply TOO_MANY =
      Reply.err("script keeps using further keys that it has not declared; nothing was written");

  private final Call call;
  private final ScriptUpdate update;
  private final Consumer<Reply> done;
  private final Set<Key> keys;
  private int rounds;

  private Evaluation(Call call, ScriptUpdate update, Consumer<Reply> done) {
    this.call = call;
    this.update = update;
    this.done = done;
    this.keys = new LinkedHashSet<>(call.keys());
  }

  static Plan plan(Call call, ScriptUpdate update) {
    return new Plan.Script(
        new Plan.Task(done -> new Evaluation(call, update, done).send()),
        new Plan.Write(call.keys().stream().distinct().toList(), update, null, 0),
        outcome -> ending(call, outcome));
  }

  private void send() {
    List<Key> all = List.copyOf(keys);
    long bytes = update.valueBytes() + all.stream().mapToLong(key -> key.bytes().length).sum();
    if (++rounds > MAX_ROUNDS || all.size() > call.keys().size() + MAX_UNDECLARED) {
      done.accept(TOO_MANY);
    } else if (bytes > OneSlot.maxValueBytes(call) + BESIDE_VALUES_BYTES) {
      done.accept(Failures.reply(new Failure.TooLarge()));
    } else if (all.isEmpty()) {
      onOutcome(update.runWithoutKeys(call.nowMillis()));
    } else {
      CommandUpdate sent =
          update.isQuery() ? update : NoLoopUpdate.of(update, call.client().tracker());
      sent.send(
          call.services().coordinator(),
          all,
          0,
          result -> call.client().run(() -> onWritten(all, result)));
    }
  }

  private void onWritten(List<Key> all, Result<UpdateResult> result) {
    call.ledger().note(all, result);
    onOutcome(Failures.orFailed(result));
  }

  private void onOutcome(UpdateResult outcome) {
    if (outcome instanceof UpdateResult.Undeclared undeclared) {
      keys.addAll(undeclared.keys());
      send();
    } else {
      ending(call, outcome).begin().accept(done);
    }
  }

  private static Plan.Task ending(Call call, UpdateResult outcome) {
    return Effects.ending(outcome, call.services().switchboard().notices());
  }
}
