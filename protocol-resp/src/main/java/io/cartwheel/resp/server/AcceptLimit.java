package io.cartwheel.resp.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Bounds the open client sockets of all listeners. A client over {@code maxclients} holds a file
 * descriptor until its loop has sent the refusal, so a flood of them could take the descriptors
 * that the storage engine needs. Beyond the bound, connections wait in the kernel's backlog.
 */
@ChannelHandler.Sharable
final class AcceptLimit extends ChannelInboundHandlerAdapter {
  /** So many are accepted in one turn: a busy loop has only some dozens of turns in a second. */
  private static final int ACCEPTS_PER_TURN = 256;

  private static final long RETRY_MILLIS = 1;

  /** Left to itself, Netty 4.2's epoll takes each accepted client for a sign that no more wait. */
  private final MaxMessagesRecvByteBufAllocator batches =
      new ServerChannelRecvByteBufAllocator().respectMaybeMoreData(false);

  private final IntSupplier maxSockets;
  private final AtomicInteger sockets = new AtomicInteger();
  private final AtomicInteger listeners = new AtomicInteger();

  AcceptLimit(IntSupplier maxSockets) {
    this.maxSockets = maxSockets;
  }

  /** For every listener with this handler; sets how many it accepts in a turn. */
  RecvByteBufAllocator allocator() {
    return batches;
  }

  @Override
  public void channelRegistered(ChannelHandlerContext context) {
    listeners.incrementAndGet();
    if (!context.channel().config().isAutoRead()) {
      // An adopted socket may read only after Netty's task that adds the handler for its clients.
      context.executor().execute(() -> adjust(context.channel()));
    }
    context.fireChannelRegistered();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (context.channel().config().isAutoRead()) {
      adjust(context.channel());
    }
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    sockets.incrementAndGet();
    ((Channel) accepted).closeFuture().addListener(closed -> sockets.decrementAndGet());
    context.fireChannelRead(accepted);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    adjust(context.channel());
    context.fireChannelReadComplete();
  }

  private void adjust(Channel listener) {
    int free = maxSockets.getAsInt() - sockets.get();
    // Listeners on different loops may accept at the same time.
    batches.maxMessagesPerRead(Math.max(1, Math.min(ACCEPTS_PER_TURN, free / listeners.get())));
    listener.config().setAutoRead(free > 0);
    if (free <= 0 && listener.isOpen()) {
      Future<?> _ =
          listener
              .eventLoop()
              .schedule(() -> adjust(listener), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }
}
