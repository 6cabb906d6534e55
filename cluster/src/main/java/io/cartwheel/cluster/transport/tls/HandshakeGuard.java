package io.cartwheel.cluster.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.environment.ByteBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of one handshake; it stands between the socket and the {@link TlsHandler} until
 * that has succeeded. While one of its tasks waits for a thread, Netty's handler would go on
 * reading and keep all that arrives. The guard leaves those bytes in the socket.
 */
final class HandshakeGuard extends ChannelDuplexHandler {
  /** Enough for a handshake with a chain of certificates, however many others are under way. */
  private static final int OWN_BYTES = 8 << 10;

  private static final int ALERT_RECORD = 21;

  private final Executor threads;
  private final ByteBudget budget;
  private final String plainReply;

  @SuppressWarnings("NullAway.Init")
  private ChannelHandlerContext context;

  private long receivedBytes;
  private long takenBytes;
  private int tasks;

  /** Whether a thread has taken up the first task. */
  private volatile boolean hasBegun;

  private boolean hasInputEnded;
  private boolean isEstablished;
  private @Nullable String refusal;

  HandshakeGuard(Executor threads, ByteBudget budget, String plainReply) {
    this.threads = threads;
    this.budget = budget;
    this.plainReply = plainReply;
  }

  /** Why the guard has closed the channel; null if it has not. */
  @Nullable String refusal() {
    return refusal;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    ctx.channel().config().setAutoRead(false);
    ctx.executor().execute(this::proceed);
  }

  boolean isEstablished() {
    return isEstablished;
  }

  void onEstablished() {
    isEstablished = true;
    // Netty's epoll fails if it is asked to read after the end, so the guard stays to prevent that.
    if (!hasInputEnded) {
      context.pipeline().remove(this);
      context.channel().config().setAutoRead(true);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    budget.giveBackSmall(takenBytes);
    takenBytes = 0;
  }

  /** Runs a delegated task of the handshake. Called on the channel's loop. */
  void runTask(Runnable task) {
    tasks++;
    threads.execute(() -> {
      if (context.channel().isOpen()) {
        hasBegun = true;
        task.run();
        context.executor().execute(this::onTaskDone);
      }
    });
  }

  private void onTaskDone() {
    tasks--;
    proceed();
  }

  private void proceed() {
    // Who leaves before the first answer cannot finish. To sign for clients that have timed out
    // would
    // make the next ones time out too.
    if (hasInputEnded && (tasks == 0 || !hasBegun)) {
      passOnEnd();
    } else if (!isEstablished) {
      read(context);
    }
  }

  private void passOnEnd() {
    if (isEstablished) {
      context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    } else {
      context.close();
    }
  }

  @Override
  public void read(ChannelHandlerContext ctx) {
    if (tasks == 0 && !hasInputEnded && ctx.channel().isActive()) {
      ctx.read();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (refusal == null && receivedBytes == 0 && bytes.isReadable() && !beginsTls(bytes)) {
      refusal = TlsErrors.NOT_TLS;
      ctx.writeAndFlush(Unpooled.copiedBuffer(plainReply, US_ASCII))
          .addListener(ChannelFutureListener.CLOSE);
    } else if (refusal == null && !admits(bytes.readableBytes())) {
      refusal = "its TLS handshake is large, and too many others are under way";
      ctx.close();
    }
    if (refusal == null) {
      ctx.fireChannelRead(bytes);
    } else {
      bytes.release();
    }
  }

  private static boolean beginsTls(ByteBuf bytes) {
    int type = bytes.getByte(bytes.readerIndex());
    return type == TlsHandler.HANDSHAKE_RECORD || type == ALERT_RECORD;
  }

  private boolean admits(int bytes) {
    receivedBytes += bytes;
    long lacking = receivedBytes - OWN_BYTES - takenBytes;
    if (lacking > 0) {
      if (budget.isOutsized(lacking) || !budget.take(lacking)) {
        return false;
      }
      takenBytes += lacking;
    }
    return true;
  }

  /** A client may send its last handshake message, its commands and the end all at once. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      hasInputEnded = true;
      proceed();
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }
}
