package io.cartwheel.resp.push;

import io.cartwheel.resp.protocol.Reply;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A connection, as those see it who push something to it. From any thread. */
public interface Receiver {
  /** 2 or 3. */
  int protocolVersion();

  /** Whether it has subscribed to anything. */
  boolean isSubscribed();

  /** Whether it has connected at the port for clients of Redis Cluster. */
  boolean isClusterClient();

  /** Whether its user may be told the name of this key. */
  boolean mayKnowOf(byte[] key);

  /** Closes the connection; no later message of the calling thread reaches it. */
  void disconnect();

  /**
   * Sends something between two replies. Pushes of one thread keep their order. A client that
   * leaves too many untaken is disconnected.
   *
   * @param sizeBytes about how long it is
   * @param push asked on the connection's loop when its time has come; returns null if nothing is
   *     to be sent after all
   */
  void push(long sizeBytes, Supplier<@Nullable Reply> push);

  /**
   * As {@link #push}, for a published message, whose payload all subscribers share. Calls {@link
   * Broadcast#onArrived} on the connection's loop.
   */
  void deliver(Broadcast message, Supplier<@Nullable Reply> push);
}
