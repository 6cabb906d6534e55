package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.OneSlot;
import io.cartwheel.resp.command.plan.AtomicExecutor;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.command.transaction.TransactionUpdate.Watched;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * EXEC: makes one update of all that the commands do to keys, and their replies of its results.
 * What a command only asks of this node or this connection is done after that, if the update was
 * carried out.
 */
final class Execution extends AtomicExecutor {
  private static final Reply ALONE_ONLY =
      Reply.err(
          "not possible in a transaction: CONTEXT with a token, R, and what needs more steps");

  /** For short replies and versions; a message between nodes has room for twice as much. */
  private static final int BESIDE_VALUES_BYTES = 512 << 10;

  private final Call exec;
  private final Transaction.Block block;
  private final Map<Key, Integer> indices = new LinkedHashMap<>();
  private final List<AtomicStep> steps = new ArrayList<>();
  private final List<Key> written = new ArrayList<>();
  private List<UpdateResult> results = List.of();
  private boolean hasScript;

  /** The greatest W that a command asks for, and the greatest of those that ask for none. */
  private int w;

  private int keyspaceW;

  Execution(Call exec, Transaction.Block block) {
    this.exec = exec;
    this.block = block;
  }

  Plan plan() {
    if (block.watched().isIncomplete()) {
      return Plan.answering(Reply.NULL_ARRAY);
    }
    List<Watched> watched = new ArrayList<>();
    for (Key key : block.watched().keys()) {
      Reading seen = block.watched().seen(key);
      if (seen == null) {
        // Nobody can say that it has not changed.
        return Plan.answering(Reply.NULL_ARRAY);
      }
      watched.add(new Watched(indexOf(key), seen));
    }
    List<Plan.Task> endings = block.commands().stream().map(this::addCommand).toList();
    if (indices.isEmpty() && hasScript) {
      indexOf(Key.EMPTY);
    }
    List<Key> keys = List.copyOf(indices.keySet());
    if (keys.isEmpty()) {
      return new Plan.Task(done -> end(endings, done));
    }
    if (keys.stream().anyMatch(key -> key.slot() != keys.get(0).slot())) {
      return Plan.answering(OneSlot.CROSS_SLOT);
    }
    long maxBytes = OneSlot.maxValueBytes(exec) + BESIDE_VALUES_BYTES;
    CommandUpdate update =
        NoLoopUpdate.of(
            new TransactionUpdate(watched, List.copyOf(steps), maxBytes), exec.client().tracker());
    // EVALSHA is short, but brings its script along.
    if (hasScript && update.valueBytes() > maxBytes) {
      return Plan.answering(Failures.reply(new Failure.TooLarge()));
    }
    // A command's own W must not weaken what the keyspaces promise to the others.
    int quorum = w == 0 ? 0 : Math.max(w, keyspaceW);
    WriteLedger ledger = exec.ledger();
    return new Plan.Task(
        done ->
            update.send(
                exec.services().coordinator(),
                keys,
                quorum,
                result -> {
                  ledger.note(written, result);
                  exec.client().run(() -> onWritten(Failures.orFailed(result), endings, done));
                }));
  }

  /** Adds a command's steps; returns what makes its reply afterwards, on the connection's loop. */
  private Plan.Task addCommand(Transaction.Command command) {
    Plan plan = command.name().equals("unwatch") ? Plan.answering(Reply.OK) : command.plan();
    if (plan instanceof Plan.Task task && command.keys().isEmpty()) {
      return task;
    }
    if (plan instanceof Plan.Script script) {
      hasScript = true;
      // One without keys goes along with some key, so that the limits of the step hold for it too.
      Supplier<UpdateResult> result =
          !script.write().keys().isEmpty() && accepts(script.write())
              ? write(script.write())
              : addStep(new AtomicStep.Write(new int[1], script.write().update().inTransaction()));
      return new Plan.Task(done -> script.ending().apply(result.get()).begin().accept(done));
    }
    Supplier<Reply> reply = add(plan);
    return new Plan.Task(done -> done.accept(reply.get()));
  }

  @Override
  protected int indexOf(Key key) {
    return indices.computeIfAbsent(key, k -> indices.size());
  }

  @Override
  protected Supplier<UpdateResult> addStep(AtomicStep step) {
    int index = steps.size();
    steps.add(step);
    return () -> results.get(index);
  }

  @Override
  protected boolean accepts(Plan.Write write) {
    w = Math.max(w, write.w());
    for (int k = 0; write.w() == 0 && k < write.keys().size(); k++) {
      keyspaceW =
          Math.max(keyspaceW, exec.services().coordinator().keyspaceOf(write.keys().get(k)).w());
    }
    written.addAll(write.keys());
    return true;
  }

  @Override
  protected Reply unsupported() {
    return ALONE_ONLY;
  }

  private void onWritten(UpdateResult result, List<Plan.Task> endings, Consumer<Reply> done) {
    if (result instanceof UpdateResult.Sequence all) {
      results = all.results();
      end(endings, done);
    } else {
      done.accept(result.reply());
    }
  }

  /** All begin in this step of the loop, in their order. */
  private static void end(List<Plan.Task> endings, Consumer<Reply> done) {
    Reply[] replies = new Reply[endings.size()];
    Fanout.run(
        replies.length,
        replies.length,
        (i, end) ->
            endings
                .get(i)
                .begin()
                .accept(
                    reply -> {
                      replies[i] = reply;
                      end.run();
                    }),
        () -> done.accept(new Reply.Array(List.of(replies))));
  }
}
