package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.resp.command.session.Client.ReplyMode;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Broadcast;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.flow.ClientMemory;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the parts of a {@code Session} ask of the whole. On its loop, unless said otherwise. */
public interface Connection {
  /** The node, as the port shows it at which the client has connected. */
  NodeServices services();

  /** The loop on which it lives. From any thread. */
  EventLoop loop();

  boolean isClosed();

  /** Whether its client has given its commands up. From any thread. */
  SessionCaller caller();

  /** A command has been answered. */
  void onAnswered();

  /** There may be something to begin. */
  void await();

  /** Ends what its user has lost the right to, and then looks for something to begin. */
  void review();

  /** A command has begun to wait for other clients. */
  void onBlocked();

  /** As {@link io.cartwheel.resp.push.Receiver#push}. */
  void push(long sizeBytes, Supplier<@Nullable Reply> push);

  /** As {@link io.cartwheel.resp.push.Receiver#deliver}. */
  void deliver(Broadcast message, Supplier<@Nullable Reply> push);

  /** Reports how much memory it takes now. */
  void count();

  /** As {@link io.cartwheel.resp.command.session.Client#reserveState}. */
  boolean reserveState(long bytes);

  /** CLIENT REPLY. */
  void onReplyMode(ReplyMode mode);

  /** MONITOR, or its end. */
  void onMonitor(boolean on);

  /** Closes the connection once the replies so far have left. */
  void closeAfterReplies();

  /**
   * Reads no more, answers what has been read, and closes while the client may still be sending.
   */
  void hangUp();

  /** Closes the connection at once. From any thread. */
  void disconnect();

  /** Closes the connection at once, and logs why. From any thread. */
  void breakOff(String reason);

  /** The same, because it cannot keep a reply of this length. */
  void evict(long replyBytes);

  /** What it takes of the node's memory. From any thread, each number as of some moment. */
  ClientMemory memory();
}
