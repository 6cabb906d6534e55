package io.cartwheel.cluster.transport.loop;

import io.cartwheel.cluster.ring.Share;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The event loops of a process, one for each shard, all with the same {@link Io}. Client and peer
 * channels live on them. One more, the control loop, owns no partitions and serves no clients, so
 * that it keeps telling the peers that this node is alive while a shard is held up.
 */
public final class NettyLoops implements AutoCloseable {
  /** How long a loop may take to finish what it is doing. */
  private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

  private final Io io;
  private final MultiThreadIoEventLoopGroup group;
  private final MultiThreadIoEventLoopGroup controlGroup;
  private final NettyEventLoop control;
  private final List<NettyEventLoop> loops;

  /**
   * @param count of shards, 1 or more
   * @param onBroken told on a loop of the exception that broke it, once for each loop: the process
   *     must stop
   * @throws Io.UnavailableException if {@code io} does not work here
   */
  public NettyLoops(int count, Io io, Consumer<Throwable> onBroken) {
    this.io = io;
    group = io.newGroup(count, "cartwheel-loop");
    List<NettyEventLoop> all = new ArrayList<>(count);
    for (EventExecutor loop : group) {
      all.add(new NettyEventLoop(all.size(), (SingleThreadEventLoop) loop, onBroken));
    }
    loops = List.copyOf(all);
    try {
      controlGroup = io.newGroup(1, "cartwheel-control");
    } catch (Io.UnavailableException e) {
      group.shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      throw e;
    }
    control =
        new NettyEventLoop(Share.CONTROL, (SingleThreadEventLoop) controlGroup.next(), onBroken);
  }

  /** How the loops watch their sockets. */
  public Io io() {
    return io;
  }

  /** How many loops there are, without the control loop. */
  public int count() {
    return loops.size();
  }

  /** The loop of a shard, 0 to {@link #count}. */
  public NettyEventLoop loop(int index) {
    return loops.get(index);
  }

  /** The loop that owns no partitions. */
  public NettyEventLoop control() {
    return control;
  }

  /** The loop of a shard, or for {@link Share#CONTROL} the control loop. */
  public NettyEventLoop home(int shard) {
    return shard == Share.CONTROL ? control : loops.get(shard);
  }

  /** The loops of all shards, in order of their indices. */
  public List<NettyEventLoop> all() {
    return loops;
  }

  /** The loop on which a channel of this process lives. */
  public NettyEventLoop of(io.netty.channel.EventLoop netty) {
    if (control.netty() == netty) {
      return control;
    }
    for (NettyEventLoop loop : loops) {
      if (loop.netty() == netty) {
        return loop;
      }
    }
    throw new IllegalArgumentException("not one of this process's loops: " + netty);
  }

  /** The control loop for a bootstrap. */
  public EventLoopGroup controlGroup() {
    return controlGroup;
  }

  /** The shards' loops for a bootstrap: channels register with each in turn. */
  public EventLoopGroup group() {
    return group;
  }

  /** The class of channels that listen on these loops. */
  public Class<? extends ServerSocketChannel> serverChannel() {
    return io.serverChannel();
  }

  /** The class of channels that connect on these loops. */
  public Class<? extends SocketChannel> socketChannel() {
    return io.socketChannel();
  }

  /**
   * Closes all channels that are left, and ends the threads; returns when they have ended or a few
   * seconds have passed. Not from a loop.
   */
  @Override
  public void close() {
    for (NettyEventLoop loop : loops) {
      requireOutside(loop);
    }
    requireOutside(control);
    controlGroup.shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    group.shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    controlGroup
        .terminationFuture()
        .awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    group.terminationFuture().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private static void requireOutside(NettyEventLoop loop) {
    if (loop.inLoop()) {
      throw new IllegalStateException("a loop cannot wait for its own end");
    }
  }

  /** Why an address could not be listened on, in words for a user. */
  public static String whyNotBound(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    if (message.contains("Address already in use")) {
      return "the port is in use; stop what uses it, or set another one";
    } else if (message.contains("Cannot assign requested address")) {
      return "this machine has no such address; set one that it has";
    }
    return message;
  }
}
