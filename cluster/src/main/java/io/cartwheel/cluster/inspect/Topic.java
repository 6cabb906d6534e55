package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.message.AdminMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.FanOut;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** What a {@link AdminMessages.Inspect} asks about. */
enum Topic {
  /** A page of the keys that have siblings. */
  CONFLICTS(1),
  /** What the node holds of one key. */
  KEY(2),
  /** A report that the process around the node writes. */
  REPORT(3),
  /** The keys that the node's clients name most often. */
  HOT_KEYS(4),
  /** The node's flushes, which the question can also stop. */
  FLUSHES(5),

  /** The node's keyspaces, if they differ from the asker's. */
  KEYSPACES(6),
  /** Whether a gateway could connect to the asker after a change of secrets or certificates. */
  CREDENTIALS(12),

  /** The members and gateways that a member reaches. */
  LINKS(14),
  /** The subscriptions of the node's clients, as part of a {@link Census}. */
  SUBSCRIPTIONS(20),
  /** The node's clients, likewise. The question can also close one. */
  CLIENTS(40),
  /** When the node's clients have last used some keys, likewise. */
  IDLE_TIMES(21),
  /** A question of a census, which a member passes on to one of its gateways. */
  RELAY(22),
  /** The idle times of some keys at a whole site. A gateway asks a member for all other sites. */
  SITE_IDLE_TIMES(23),
  /** The nodes that a count of subscribers has left out, and its channels. The answer is empty. */
  LEFT_OUT(24);

  /** The first byte of the question. */
  final int code;

  Topic(int code) {
    this.code = code;
  }

  /** Collects the answers to a topic's question; {@code read} returns null to discard one. */
  static <T> FanOut<T> fanOut(
      Shard shard, Function<ByteReader, @Nullable T> read, Consumer<SortedMap<NodeName, T>> done) {
    return new FanOut<>(
        shard,
        reply ->
            reply instanceof AdminMessages.Inspected told
                ? read.apply(new ByteReader(told.answer()))
                : null,
        result -> done.accept(result.answers()));
  }

  /** Makes the message for a call's id. */
  LongFunction<Message> question(Consumer<ByteWriter> fields) {
    ByteWriter out = new ByteWriter().writeByte(code);
    fields.accept(out);
    byte[] question = out.finish();
    return id -> new AdminMessages.Inspect(id, question);
  }
}
