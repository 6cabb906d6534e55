package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.Inquire;
import io.cartwheel.cluster.message.TransactionMessages.Verdict;
import io.cartwheel.cluster.message.TransactionMessages.Wound;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A witness's own question to an executor, before it fences the attempt. One owner's bad link must
 * not fail a healthy transaction.
 *
 * <p>Nor must a stall. The other witness may be frozen, so that the owners break their locks on
 * this one's word alone. A fenced executor would still leave its record in the frozen witness's
 * socket, and the attempt would commit late, without its locks.
 */
@NullMarked
final class SecondOpinion extends Operation {
  /** A busy executor gets so many request timeouts. */
  private static final int PATIENCE = 2;

  /** The longest stall, and the time to answer after it. */
  private static final long STALL_NANOS = Consistency.MAX_STALL_MILLIS * NANOS_PER_MILLI * 5 / 4;

  /** An owner's question that awaits the opinion. */
  record Question(NodeName owner, Inquire asked) {}

  private final Attempt attempt;
  private final Consumer<List<Question>> done;
  private final long begunNanos;
  private final List<Question> questions = new ArrayList<>();
  private int answered;

  /**
   * @param done gets the questions that the witness must decide; none if the executor is at work
   */
  SecondOpinion(RequestShard shard, Attempt attempt, Consumer<List<Question>> done) {
    super(shard);
    this.attempt = attempt.lenient();
    this.done = done;
    this.begunNanos = shard.time().nanos();
  }

  /** Whether a stall can explain why an executor has left a question unanswered for so long. */
  static boolean mayBeStalled(RequestShard shard, NodeName executor, long silentNanos) {
    return silentNanos < STALL_NANOS && shard.health().mayResume(executor);
  }

  void add(NodeName owner, Inquire asked) {
    questions.add(new Question(owner, asked));
  }

  void ask() {
    setTimer(shard.settings().replicaTimeoutNanos());
    call(attempt.executor(), this::onExecutor, id -> new Inquire(id, attempt, false));
  }

  private void onExecutor(NodeName from, Message.Reply reply) {
    if (reply instanceof Verdict isAtWork && isAtWork.yes()) {
      end();
      reassureOwners();
      done.accept(List.of());
    } else {
      giveUp();
    }
  }

  @Override
  protected void onTimer() {
    long silentNanos = shard.time().nanos() - begunNanos;
    boolean isBusy =
        shard.time().isBusy(attempt.executor())
            && silentNanos < PATIENCE * shard.settings().requestTimeoutNanos();
    if (isBusy || mayBeStalled(shard, attempt.executor(), silentNanos)) {
      // The owners must not take this wait for silence, and break their locks.
      reassureOwners();
      ask();
    } else {
      // An executor that was only held up starts again, instead of sending its record to a fence.
      shard.calls().tell(attempt.executor(), id -> new Wound(id, attempt.id()));
      giveUp();
    }
  }

  private void reassureOwners() {
    for (; answered < questions.size(); answered++) {
      Question next = questions.get(answered);
      shard.send(next.owner, new Verdict(next.asked.id(), true));
    }
  }

  /**
   * One question is decided even if all have had an answer, or the next would start the wait over.
   */
  private void giveUp() {
    end();
    done.accept(questions.subList(Math.min(answered, questions.size() - 1), questions.size()));
  }
}
