package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.CallGroup.Failure;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks several nodes at once, and ends when each has answered or failed. If nothing can be sent, it
 * ends before {@link #ask} returns. For one use, on the shard's loop only.
 */
@NullMarked
public final class FanOut<T> {
  private static final Logger log = LoggerFactory.getLogger(FanOut.class);

  /** The outcome for each node. A node that was still awaited at an early end is in neither map. */
  public record Result<T>(SortedMap<NodeName, T> answers, SortedMap<NodeName, Failure> failures) {}

  private final PeerHealth health;
  private final CallGroup calls;
  private final Function<Message.Reply, @Nullable T> decoder;
  private final Consumer<Result<T>> done;
  private final Result<T> result = new Result<>(new TreeMap<>(), new TreeMap<>());
  private final List<NodeName> awaited = new ArrayList<>();
  private Predicate<Result<T>> isEnough = soFar -> false;
  private boolean hasAskedAll;

  /**
   * @param decoder returns null for a refusal; a malformed reply also counts as one
   */
  public FanOut(
      Shard shard, Function<Message.Reply, @Nullable T> decoder, Consumer<Result<T>> done) {
    this.health = shard.health();
    this.calls = new CallGroup(shard);
    this.decoder = decoder;
    this.done = done;
  }

  /** Collects the replies of one type. */
  public static <R extends Message.Reply> FanOut<R> of(
      Shard shard, Class<R> expected, Consumer<Result<R>> done) {
    return new FanOut<>(
        shard, reply -> expected.isInstance(reply) ? expected.cast(reply) : null, done);
  }

  /** Ends the fan-out early, once the result so far meets a condition. */
  public FanOut<T> until(Predicate<Result<T>> condition) {
    isEnough = condition;
    return this;
  }

  /** Asks members and gateways of this site. The unreachable ones fail as {@code NOT_SENT}. */
  public void ask(
      Collection<NodeName> nodes,
      Function<NodeName, LongFunction<Message>> question,
      long timeoutMillis) {
    nodes.stream()
        .filter(node -> !health.mayBeServing(node))
        .forEach(node -> onFailure(node, Failure.NOT_SENT));
    askAll(
        nodes.stream().filter(node -> !result.failures.containsKey(node)).toList(),
        question,
        timeoutMillis);
  }

  /** Tries every node, so these can belong to other sites. */
  public void askAll(
      Collection<NodeName> nodes,
      Function<NodeName, LongFunction<Message>> question,
      long timeoutMillis) {
    awaited.addAll(nodes);
    for (NodeName node : nodes) {
      calls.ask(
          new Question<>(node, Message.Reply.class, question.apply(node)),
          CallGroup.NO_TIMEOUT,
          reply -> onReply(node, reply),
          failure -> onFailure(node, failure));
    }
    hasAskedAll = true;
    endIfDone();
    calls.schedule(timeoutMillis, this::onTimeout);
  }

  private void onReply(NodeName node, Message.Reply reply) {
    T answer = null;
    try {
      answer = decoder.apply(reply);
    } catch (MalformedException e) {
      log.warn("{} answered with {}", node, e.getMessage());
    }
    if (answer == null) {
      onFailure(node, Failure.REFUSED);
    } else {
      result.answers.put(node, answer);
      awaited.remove(node);
      endIfDone();
    }
  }

  private void onFailure(NodeName node, Failure failure) {
    result.failures.put(node, failure);
    awaited.remove(node);
    endIfDone();
  }

  private void onTimeout() {
    awaited.forEach(node -> result.failures.put(node, Failure.TIMED_OUT));
    awaited.clear();
    endIfDone();
  }

  private void endIfDone() {
    if (hasAskedAll && (awaited.isEmpty() || isEnough.test(result))) {
      calls.close();
      done.accept(result);
    }
  }
}
