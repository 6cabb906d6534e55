package io.cartwheel.resp.command.transaction;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.command.session.WatchedKeys;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One EXEC. All that its commands do to keys is one transaction. What a command only asks of this
 * node or this connection is done after the commit.
 *
 * <p>Commands on all keys cannot lock them. Beside writes, a read such as KEYS runs within the
 * transaction, and excludes others of its kind. A flush ends the transaction, and the commands
 * after it form another.
 */
final class Execution {
  private static final Set<String> SCRIPTS = Set.of("eval", "evalsha", "fcall");

  private final Call exec;
  private final BiFunction<Call, Transaction.Command, Plan> amongWrites;
  private final WatchedKeys watched;
  private final long sizeBytes;
  private final Queue<Transaction.Command> remaining;
  private final Consumer<Reply> done;
  private final List<Reply> replies = new ArrayList<>();

  /** Whether each command's ending waits for the one before it. */
  private boolean isSequential;

  private Execution(
      Call exec,
      Transaction.Block block,
      BiFunction<Call, Transaction.Command, Plan> amongWrites,
      Consumer<Reply> done) {
    this.amongWrites = amongWrites;
    this.exec = exec;
    this.watched = block.watched();
    this.sizeBytes = block.sizeBytes() + block.watched().sizeBytes();
    this.remaining = new ArrayDeque<>(block.commands());
    this.done = done;
  }

  /**
   * @param amongWrites plans a command on all keys for a transaction that may write
   */
  static Plan plan(
      Call exec, Transaction.Block block, BiFunction<Call, Transaction.Command, Plan> amongWrites) {
    WatchedKeys watched = block.watched();
    if (!watched.mayBeUnchanged()) {
      return new Plan.Local(() -> {
        watched.onCompared(false, exec.services().clock().monotonicNanos());
        return Reply.NULL_ARRAY;
      });
    }
    return new Plan.Task(done -> {
      Execution execution = new Execution(exec, block, amongWrites, done);
      TransactionBuilder transaction = execution.begin();
      for (Key key : watched.keys()) {
        transaction.require(key, new WatchCondition(watched.versionOf(key)));
      }
      execution.runUntilFlush(transaction);
    });
  }

  private TransactionBuilder begin() {
    return new TransactionBuilder(exec, sizeBytes);
  }

  /** On the connection's loop. */
  private void runUntilFlush(TransactionBuilder transaction) {
    List<Plan.Task> earlyReads = new ArrayList<>(0);
    List<Reply> earlyReplies = new ArrayList<>(0);
    List<Plan.Task> endings = new ArrayList<>(remaining.size());
    boolean mayWrite =
        remaining.stream()
            .takeWhile(one -> !isFlush(one))
            .anyMatch(one -> one.isWrite() || SCRIPTS.contains(one.name()));
    while (!remaining.isEmpty() && !isFlush(remaining.peek())) {
      Transaction.Command command = remaining.remove();
      // A PUBSUB that asks all nodes would otherwise see the subscriptions that follow it.
      isSequential |=
          command.isAdministrative()
              || (command.name().startsWith("pubsub|") && exec.services().pubSubScope() != null);
      if (command.isAdministrative() || command.name().endsWith("subscribe")) {
        // It runs after the commit, and may change who gets the later messages.
        transaction.deferMessages();
      }
      int stepsBefore = transaction.stepCount();
      Plan.Task ending =
          command.isAdministrative()
              ? plannedInTurn(command)
              : mayWrite && command.coversAllKeys()
                  ? add(command, amongWrites.apply(exec, command), transaction)
                  : add(command, transaction);
      if (command.coversAllKeys()
          && !transaction.mayWrite()
          && transaction.stepCount() == stepsBefore) {
        int index = earlyReads.size();
        earlyReads.add(ending);
        endings.add(new Plan.Task(to -> to.accept(earlyReplies.get(index))));
      } else {
        endings.add(ending);
      }
    }
    Runnable commit =
        () -> transaction.commit(() -> onCommitted(transaction, endings), this::onFailed);
    if (earlyReads.isEmpty()) {
      commit.run();
    } else {
      ReplyCollector.gather(
          earlyReads,
          read -> {
            earlyReplies.addAll(read);
            exec.client().run(commit);
          });
    }
  }

  private static boolean isFlush(Transaction.@Nullable Command command) {
    return command != null && command.coversAllKeys() && command.isWrite();
  }

  private Plan.Task add(Transaction.Command command, TransactionBuilder transaction) {
    return add(
        command,
        command.name().equals("unwatch") ? Plan.answering(Reply.OK) : command.plan(),
        transaction);
  }

  private Plan.Task add(Transaction.Command command, Plan plan, TransactionBuilder transaction) {
    int from = transaction.stepCount();
    Plan.Task ending = transaction.addCommand(plan, command.keys());
    int to = transaction.stepCount();
    if (to > from) {
      return new Plan.Task(done -> {
        command.charge(transaction.micros(from, to));
        ending.begin().accept(done);
      });
    }
    // Without steps it does its work now, as KEYS and FLUSHDB do.
    Clock clock = exec.services().clock();
    return new Plan.Task(done -> {
      long begunNanos = clock.monotonicNanos();
      ending
          .begin()
          .accept(reply -> {
            command.charge(NANOSECONDS.toMicros(clock.monotonicNanos() - begunNanos));
            done.accept(reply);
          });
    });
  }

  /** The plan of RING COMMIT, for example, must see what a RING JOIN before it has done. */
  private Plan.Task plannedInTurn(Transaction.Command command) {
    return new Plan.Task(done -> {
      TransactionBuilder own = begin();
      Plan.Task ending = add(command, own);
      own.commit(() -> ending.begin().accept(done), done);
    });
  }

  private void onCommitted(TransactionBuilder transaction, List<Plan.Task> endings) {
    watched.onCompared(
        transaction.failedCondition() == 0, exec.services().clock().monotonicNanos());
    if (transaction.failedCondition() > 0) {
      done.accept(Reply.NULL_ARRAY);
    } else if (isSequential) {
      ReplyCollector.gatherInTurn(
          endings, exec.client()::run, ended -> onReplies(ended, this::flush));
    } else {
      ReplyCollector.gather(endings, ended -> onReplies(ended, this::flush));
    }
  }

  private void flush() {
    exec.detach();
    ReplyCollector.gather(
        List.of(add(remaining.remove(), begin())),
        flushed -> onReplies(flushed, () -> runUntilFlush(begin())));
  }

  /** From any thread. */
  private void onReplies(List<Reply> more, Runnable next) {
    replies.addAll(more);
    if (remaining.isEmpty()) {
      done.accept(new Reply.Array(replies));
    } else {
      // Not inline: the stack would grow with each flush.
      exec.client().blocking().execute(next);
    }
  }

  private void onFailed(Reply reply) {
    watched.release();
    done.accept(
        !replies.isEmpty() && reply instanceof Reply.Error error
            ? Failures.afterSteps(error)
            : reply);
  }
}
