package io.cartwheel.cluster.inspect;

import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of all members and gateways use: keys and channels. Safe for use by all threads;
 * results come on a loop of the node.
 */
@NullMarked
public interface UsageView {
  /** Notes that a client of this node uses the key. It sends no message. */
  void touch(Key key);

  /** The time in which this node's clients have certainly not used the key. */
  long idleMillisHere(Key key);

  /** The same for the clients of all other nodes, at all sites; 0 if any node cannot tell. */
  void idleMillisElsewhere(Key key, LongConsumer done);

  /**
   * Sets who answers {@link #askSubscriptions} here. It must not block, and may reply later, on any
   * thread.
   */
  void serveSubscriptions(BiConsumer<byte[], Consumer<byte[]>> answerer);

  /**
   * Puts a question of the front end to all nodes of this site, and leaves out those that fail.
   *
   * @param channels whose subscribers are disconnected at the nodes that are left out; null for all
   * @param done gets null if a node has neither answered nor failed for many request timeouts
   */
  void askSubscriptions(
      byte[] question, @Nullable List<byte[]> channels, Consumer<@Nullable List<byte[]>> done);

  /** As {@link #askSubscriptions}, but gives the answers that arrive within one request timeout. */
  void pollSubscriptions(
      byte[] question, @Nullable List<byte[]> channels, Consumer<List<byte[]>> done);

  /** Sets the function that answers {@link #askClients} here. It must not block. */
  void serveClients(UnaryOperator<byte[]> answerer);

  /** As {@link #askSubscriptions}. A node can get the question twice. */
  void askClients(byte[] question, Consumer<@Nullable List<byte[]>> done);
}
