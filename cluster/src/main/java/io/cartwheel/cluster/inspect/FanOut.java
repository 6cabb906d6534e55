package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.AdminMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks several nodes at once, and ends when each has replied or is gone, or at a timeout. On the
 * shard's loop only.
 */
final class FanOut<T> implements Calls.Answer {
  private static final Logger log = LoggerFactory.getLogger(FanOut.class);

  private final Shard shard;
  private final Function<Message.Reply, @Nullable T> decoder;
  private final Consumer<SortedMap<NodeName, T>> done;
  private final SortedMap<NodeName, T> answers = new TreeMap<>();
  private final List<Long> open = new ArrayList<>();
  private Predicate<Set<NodeName>> isEnough = answered -> false;
  private EventLoop.@Nullable Timer timer;

  /**
   * @param decoder returns null for a reply that is no answer, such as a refusal
   * @param done gets the answers of those who gave one
   */
  FanOut(
      Shard shard,
      Function<Message.Reply, @Nullable T> decoder,
      Consumer<SortedMap<NodeName, T>> done) {
    this.shard = shard;
    this.decoder = decoder;
    this.done = done;
  }

  /** For the questions of a {@link Topic}. */
  static <T> FanOut<T> ofTopic(
      Shard shard, Function<ByteReader, @Nullable T> read, Consumer<SortedMap<NodeName, T>> done) {
    return new FanOut<>(
        shard,
        reply ->
            reply instanceof AdminMessages.Inspected told
                ? read.apply(new ByteReader(told.answer()))
                : null,
        done);
  }

  /** Lets it end early, once the nodes that have answered meet a condition. */
  FanOut<T> until(Predicate<Set<NodeName>> condition) {
    isEnough = condition;
    return this;
  }

  /** Skips the nodes that cannot be reached. */
  void ask(
      Collection<NodeName> nodes,
      Function<NodeName, LongFunction<Message>> question,
      long timeoutMillis) {
    askAll(nodes.stream().filter(shard.health()::mayBeServing).toList(), question, timeoutMillis);
  }

  /** Tries every node, so these can belong to other sites. */
  void askAll(
      Collection<NodeName> nodes,
      Function<NodeName, LongFunction<Message>> question,
      long timeoutMillis) {
    for (NodeName node : nodes) {
      long id = shard.calls().ask(node, question.apply(node), this);
      if (id != 0) {
        open.add(id);
      }
    }
    if (open.isEmpty()) {
      end();
    } else {
      timer = shard.loop().schedule(timeoutMillis, this::end);
    }
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    try {
      T answer = decoder.apply(reply);
      if (answer != null) {
        answers.put(from, answer);
      }
    } catch (MalformedException e) {
      log.warn("{} answered an inspection with {}", from, e.getMessage());
    }
    onCallEnded(reply.id());
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    shard.calls().close(id);
    onCallEnded(id);
  }

  private void onCallEnded(long id) {
    if (open.remove(id) && (open.isEmpty() || isEnough.test(answers.keySet()))) {
      end();
    }
  }

  private void end() {
    if (timer != null) {
      timer.cancel();
    }
    open.forEach(shard.calls()::close);
    done.accept(answers);
  }
}
