package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.OrderedMessages;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;

/**
 * A client's call of a script that runs alone. It tries the short path if it can, and otherwise
 * runs as a transaction. On the connection's loop.
 */
final class Evaluation {
  private final ScriptResources resources;
  private final Call call;
  private final ScriptUpdate update;
  private final Plan.Write write;
  private final boolean isShort;
  private final boolean isShortTransaction;

  Evaluation(ScriptResources resources, Call call, ScriptUpdate update) {
    this.resources = resources;
    this.call = call;
    this.update = update;
    this.write = new Plan.Write(call.keys().stream().distinct().toList(), update, null, 0);
    this.isShort = fitsShortPath(write.keys());
    this.isShortTransaction = !isShort && fitsShortTransaction();
  }

  /** Whether these keys have one coordinator, and the script fits into a message and a step. */
  private boolean fitsShortPath(List<Key> routed) {
    long bytes = update.call().sizeBytes();
    for (Key key : write.keys()) {
      bytes += key.bytes().length;
    }
    return SingleStep.canRun(routed, update, bytes, call.maxValueSizeBytes())
        && !resources.isKnownToExceedShortPath(update.call().source());
  }

  /**
   * Any write of transactional keys is a transaction at this node, so they need no common
   * coordinator. On the short path it has no thread of its own, and can share a batch.
   */
  private boolean fitsShortTransaction() {
    List<Key> keys = write.keys();
    return keys.size() > 1
        && keys.size() <= TransactionRequest.MAX_SHARED_KEYS
        && !update.traits().isLikelyReadOnly()
        && keys.stream().allMatch(key -> call.keyspaceOf(key).consistency().isTransactional())
        && fitsShortPath(keys.subList(0, 1))
        && resources.mayTryShortTransaction(update.call().source());
  }

  Plan.Script plan() {
    return new Plan.Script(
        new Plan.Task(this::start),
        write,
        isShort ? update.preferringDigest() : null,
        isShort || isShortTransaction,
        outcome -> update.ending(outcome, call),
        (steps, w, batch, done) ->
            new ScriptTransaction(resources, call, steps, batch).start(w, done));
  }

  private void start(Consumer<Reply> done) {
    if (!isShort && !isShortTransaction) {
      transact(done);
    } else if (write.keys().isEmpty()) {
      onShortOutcome(update.runWithoutKeys(call.nowMillis()), done);
    } else {
      send(update.preferringDigest(), done);
    }
  }

  private void send(CommandUpdate sent, Consumer<Reply> done) {
    (sent.isQuery() ? sent : NoLoopUpdate.of(sent, call.client().tracker()))
        .send(
            call.services().coordinator(),
            call.client().caller(),
            write.keys(),
            0,
            result -> {
              call.ledger().note(write.keys(), result);
              OrderedMessages.await(result, call, outcome -> onShortOutcome(outcome, done));
            });
  }

  private void onShortOutcome(UpdateResult outcome, Consumer<Reply> done) {
    if (outcome instanceof UpdateResult.NeedsSource) {
      send(update, done);
    } else if (outcome.needsTransaction()) {
      if (isShortTransaction) {
        resources.onShortTransactionFailed(update.call().source());
      }
      transact(done);
    } else {
      end(outcome, done);
    }
  }

  private void transact(Consumer<Reply> done) {
    call.detach();
    new ScriptTransaction(resources, call, List.of(write), null)
        .start(
            0,
            outcome ->
                end(
                    outcome instanceof UpdateResult.Sequence one ? one.results().get(0) : outcome,
                    done));
  }

  /** Carries out the script's effects, and answers. */
  private void end(UpdateResult outcome, Consumer<Reply> done) {
    update.ending(outcome, call).begin().accept(done);
  }
}
