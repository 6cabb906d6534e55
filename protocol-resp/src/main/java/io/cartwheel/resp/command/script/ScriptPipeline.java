package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.command.update.UpdateResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The scripts of one connection, in order. Each tries the short path, if it can, and otherwise runs
 * as a transaction. Scripts that arrive meanwhile form the next step together if they have one slot
 * ({@link ShortBatch}), or the next transaction if they share keys: a job queue's worker sends all
 * its calls over one connection, and would otherwise wait for a commit per call. On the
 * connection's loop.
 */
final class ScriptPipeline {
  private static final int MAX_GROUP_SCRIPTS = 32;

  private final ScriptResources resources;
  private final Runnable onIdle;
  private final Deque<Evaluation> waiting = new ArrayDeque<>(2);

  private boolean isBusy;

  /** The transaction under way, if there is one. */
  private @Nullable Group running;

  /**
   * @param onIdle run when all scripts have been answered
   */
  ScriptPipeline(ScriptResources resources, Runnable onIdle) {
    this.resources = resources;
    this.onIdle = onIdle;
  }

  void add(Evaluation script) {
    waiting.add(script);
    script.isShort =
        script.fitsShortPath()
            && !resources.isKnownToExceedShortPath(script.update.call().source());
    if (!script.isShort) {
      script.call.detach();
    }
    if (!isBusy) {
      next();
    } else if (running != null) {
      running.takeWaiting();
    }
  }

  private void next() {
    Evaluation first = waiting.poll();
    isBusy = first != null;
    if (first == null) {
      onIdle.run();
    } else if (first.verdict != null) {
      end(List.of(first), List.of(first.verdict));
    } else if (first.isShort) {
      runShort(first);
    } else {
      new Group(first).start();
    }
  }

  private void runShort(Evaluation first) {
    ShortBatch batch = new ShortBatch(first);
    while (!waiting.isEmpty() && waiting.getFirst().isShort && batch.tryAdd(waiting.getFirst())) {
      waiting.removeFirst();
    }
    if (batch.scripts().size() == 1) {
      first.runShort(outcome -> onShortOutcome(first, outcome));
    } else {
      batch.run(outcome -> onGroupOutcome(batch.scripts(), outcome, -1));
    }
  }

  private void onShortOutcome(Evaluation script, UpdateResult outcome) {
    if (outcome.needsTransaction()) {
      leaveShortPath(script);
      waiting.addFirst(script);
      next();
    } else {
      end(List.of(script), List.of(outcome));
    }
  }

  /** Later calls of the same script will probably do so too, and can share its transaction. */
  private void leaveShortPath(Evaluation script) {
    String id = script.update.call().source().id();
    script.leaveShortPath();
    for (Evaluation later : waiting) {
      if (later.isShort && later.update.call().source().id().equals(id)) {
        later.leaveShortPath();
      }
    }
  }

  /** Scripts that share a transaction. More can join while that waits for its turn on the keys. */
  private final class Group {
    private final List<Evaluation> scripts = new ArrayList<>();
    private final Set<Key> keys = new HashSet<>();
    private final ScriptTransaction transaction;

    Group(Evaluation first) {
      add(first);
      transaction = new ScriptTransaction(resources, first.call, List.of(first.write));
    }

    private void add(Evaluation script) {
      scripts.add(script);
      keys.addAll(script.write.keys());
    }

    void start() {
      running = this;
      takeWaiting();
      transaction.start(
          0,
          outcome -> {
            running = null;
            onGroupOutcome(scripts, outcome, transaction.stoppedStep());
          });
    }

    void takeWaiting() {
      while (!waiting.isEmpty()
          && admits(waiting.getFirst())
          && transaction.tryAppend(waiting.getFirst().write)) {
        add(waiting.removeFirst());
      }
    }

    private boolean admits(Evaluation next) {
      return !scripts.get(0).runsAlone
          && scripts.size() < MAX_GROUP_SCRIPTS
          && !next.isShort
          && !Collections.disjoint(keys, next.write.keys());
    }
  }

  private void onGroupOutcome(List<Evaluation> group, UpdateResult outcome, int stoppedStep) {
    if (outcome instanceof UpdateResult.Sequence all) {
      end(group, all.results());
    } else if (group.size() == 1 || isCommonFailure(outcome)) {
      end(group, Collections.nCopies(group.size(), outcome));
    } else {
      // Nothing was written, and the other scripts must not suffer for one of them.
      if (stoppedStep >= 0) {
        group.get(stoppedStep).verdict = outcome;
      }
      for (int i = group.size() - 1; i >= 0; i--) {
        group.get(i).runsAlone = true;
        waiting.addFirst(group.get(i));
      }
      next();
    }
  }

  /** Whether it concerns all scripts of a group: it may have committed, or no node is ready. */
  private static boolean isCommonFailure(UpdateResult outcome) {
    return outcome instanceof UpdateResult.Failed failed
        && (failed.failure() instanceof Failure.NoQuorum
            || failed.failure() instanceof Failure.NotReady
            || failed.failure() instanceof Failure.Busy);
  }

  /** One after the other, so that their messages keep their order. */
  private void end(List<Evaluation> scripts, List<UpdateResult> outcomes) {
    Client client = scripts.get(0).call.client();
    Fanout.run(
        scripts.size(),
        1,
        (i, ended) -> scripts.get(i).end(outcomes.get(i), ended),
        () -> client.run(() -> onEnded(client)));
  }

  private void onEnded(Client client) {
    if (waiting.isEmpty()) {
      next();
    } else {
      // Not inline: the stack would grow with each script that is answered at once.
      client.blocking().execute(this::next);
    }
  }
}
