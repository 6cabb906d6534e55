package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Publishing;
import io.cartwheel.cluster.request.Receipt;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a command's update yields at its coordinator. It stays an object unless it has to travel to
 * another node, see {@link ResultCodec}. Immutable.
 */
public sealed interface UpdateResult {
  /** The reply for the client; only of a result that ends its command. */
  default Reply reply() {
    throw new IllegalStateException("the command is not over: " + getClass().getSimpleName());
  }

  /** The result of a transaction's condition. */
  static UpdateResult ofCondition(boolean holds) {
    return holds ? new Done(Reply.OK) : new Unmet();
  }

  /**
   * Whether nothing was stored because it is too much for one step, which loads all its keys alike.
   */
  default boolean needsTransaction() {
    return this instanceof NeedsTransaction || exceedsStep() || exceedsTransaction();
  }

  /** Whether it was refused as too large for one step. Nothing was stored. */
  default boolean exceedsStep() {
    return this instanceof Failed failed && failed.failure() instanceof Failure.TooLarge;
  }

  /** Whether it was refused as too large for a transaction's memory. Nothing was stored. */
  default boolean exceedsTransaction() {
    return this instanceof Failed failed && failed.failure() instanceof Failure.TransactionTooLarge;
  }

  /** The command is over. */
  record Done(Reply reply) implements UpdateResult {}

  /** A condition of a transaction does not hold, so the steps after it are skipped. */
  record Unmet() implements UpdateResult {}

  /** Nothing was stored: a script could not run to its end. */
  record Aborted(Reply reply) implements UpdateResult {}

  /** The request has failed. Made at the client's node; it never travels. */
  record Failed(Failure failure, Reply.Error reply) implements UpdateResult {}

  /** A slice of the work has been done, and the same command with these arguments does the rest. */
  record Partial(Reply soFar, byte[][] argv) implements UpdateResult {}

  /** The reply is like this empty one, with so many items, which are to be read from a snapshot. */
  record Paged(Reply empty, long count, byte[] snapshot) implements UpdateResult {}

  /**
   * A blocking command has found nothing.
   *
   * @param wasPassed whether it has left something to clients that came before it
   * @param argv for its next attempt
   */
  record Blocked(boolean wasPassed, byte[][] argv) implements UpdateResult {}

  /** A step of a command is done; the next one needs this state, which only that command reads. */
  record Continued(byte[] state) implements UpdateResult {}

  /** A script needs more than its declared keys or a moment on a loop. Nothing was stored. */
  record NeedsTransaction() implements UpdateResult {}

  /** Nothing was stored: a script came as a digest that the coordinator does not know. */
  record NeedsSource() implements UpdateResult {}

  /**
   * A result that can have messages. The client's node publishes those that the cluster does not.
   */
  sealed interface WithMessages extends UpdateResult, Publishing<UpdateResult> {
    /** The result without its {@link #messages}, for each of which it takes one count. */
    UpdateResult published(Iterator<Integer> receivers);

    @Override
    default UpdateResult withReceipt(Receipt receipt) {
      return new Receipted(this, receipt);
    }
  }

  /** The cluster publishes the result's messages, and the reply has to wait for that. */
  record Receipted(WithMessages result, Receipt receipt) implements UpdateResult {}

  /** The PUBLISH of a transaction or a batch. */
  record Unpublished(ChannelMessage message) implements WithMessages {
    @Override
    public List<ChannelMessage> messages() {
      return List.of(message);
    }

    @Override
    public UpdateResult published(Iterator<Integer> receivers) {
      return new Done(Reply.integer(receivers.next()));
    }
  }

  /** The messages of the later steps are left to the client's node. */
  record MessagesDeferred() implements UpdateResult {}

  /**
   * A script has ended. Its messages and lines leave once its writes are stored.
   *
   * @param report null unless the client's node has asked for it
   */
  record Evaluated(
      Reply reply, List<ChannelMessage> messages, List<Logged> lines, @Nullable ScriptReport report)
      implements WithMessages {
    @Override
    public UpdateResult published(Iterator<Integer> receivers) {
      messages.forEach(message -> receivers.next());
      return new Evaluated(reply, List.of(), lines, report);
    }

    public Evaluated with(ScriptReport made) {
      return new Evaluated(reply, messages, lines, made);
    }

    public record Logged(String line, boolean isWarning) {}
  }

  /** What a key holds, for a read inside a transaction. */
  record Read(Reading reading) implements UpdateResult {}

  /**
   * The results of the commands of a transaction or a batch, in order.
   *
   * @param times null if they ran as one step at a coordinator; they never travel
   */
  record Sequence(List<UpdateResult> results, @Nullable StepTimes times) implements WithMessages {
    public Sequence(List<UpdateResult> results) {
      this(results, null);
    }

    @Override
    public List<ChannelMessage> messages() {
      List<ChannelMessage> all = List.of();
      for (int i = 0; i < results.size() && !(results.get(i) instanceof MessagesDeferred); i++) {
        if (results.get(i) instanceof WithMessages step && !step.messages().isEmpty()) {
          all = all.isEmpty() ? new ArrayList<>() : all;
          all.addAll(step.messages());
        }
      }
      return all;
    }

    @Override
    public UpdateResult published(Iterator<Integer> receivers) {
      List<UpdateResult> after = new ArrayList<>(results);
      after.replaceAll(one ->
          receivers.hasNext() && one instanceof WithMessages step
              ? step.published(receivers)
              : one);
      return new Sequence(after, times);
    }

    /** How long the steps from one index up to another took. A coordinator times only scripts. */
    public long micros(int from, int to) {
      if (times != null) {
        return times.micros(from, to);
      }
      long micros = 0;
      for (int i = from; i < to; i++) {
        if (results.get(i) instanceof Evaluated script && script.report() != null) {
          micros += script.report().micros();
        }
      }
      return micros;
    }
  }

  /**
   * A result with a flag for each key of the request: for a query, whether the key is missing; for
   * an attempt of a blocking command, whether the key has more to give. One more flag follows those
   * of an attempt.
   */
  record WithKeys(UpdateResult result, BitSet flags) implements UpdateResult {
    @Override
    public Reply reply() {
      return result.reply();
    }
  }
}
