package io.cartwheel.resp.server;

import io.cartwheel.resp.server.flow.SessionScheduler;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands a channel's events to its session, as work of the session's loop. */
final class SessionHandler extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(SessionHandler.class);

  private final Session session;
  private final SessionScheduler scheduler;
  private final SessionRegistry registry;

  SessionHandler(Session session, SessionScheduler scheduler, SessionRegistry registry) {
    this.session = session;
    this.scheduler = scheduler;
    this.registry = registry;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      scheduler.loop.run(() -> session.onBytes((ByteBuf) message));
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    scheduler.loop.run(() -> {
      session.onClosed();
      registry.leave(session);
    });
  }

  /**
   * The client has finished sending. Its replies still leave as far as the socket takes them at
   * once; then the connection is closed, because Netty 4.2.18's epoll cannot wait to write on a
   * half-closed socket (it takes the socket out of the set and forgets that it did). Redis, too,
   * drops what is left in this case.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event == SslCloseCompletionEvent.SUCCESS) {
      scheduler.loop.run(session.closing()::onInputEnd);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof IOException) {
      LOG.debug("client {}: {}", session.client().identity.address(), cause.getMessage());
      context.close();
    } else {
      LOG.error("client {}: disconnected", session.client().identity.address(), cause);
      session.disconnect();
    }
  }
}
