package io.cartwheel.cluster.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Netty's handler, made to behave as a plain socket does for the handlers after it: a close frees
 * the memory at once, and whatever the other side does wrong is an {@code IOException}.
 */
public final class TlsHandler extends SslHandler {
  /** The first byte that a TLS client sends. */
  public static final int HANDSHAKE_RECORD = 22;

  /** TLS answers some records by itself. So much of that may wait for a side that does not read. */
  private static final int MAX_UNREAD_ANSWER_BYTES = 64 << 10;

  @SuppressWarnings("NullAway.Init")
  private ChannelHandlerContext context;

  private long unreadAnswerBytes;
  private boolean isRefused;
  private boolean hasReceived;

  TlsHandler(SSLEngine engine, Executor tasks) {
    super(engine, tasks);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) throws Exception {
    context = ctx;
    super.handlerAdded(ctx);
  }

  /** The other side's own certificate; null if it has presented none. */
  public @Nullable X509Certificate peerCertificate() {
    try {
      return (X509Certificate) engine().getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /** Whether the other side has sent anything since TLS began. */
  public boolean hasReceived() {
    return hasReceived;
  }

  /** The memory that holds the beginning of a record, which cannot be decrypted before its end. */
  public int bufferedBytes() {
    return internalBuffer().capacity();
  }

  /** Passes bytes to the next handler as if they had been decrypted. */
  public void passOn(ByteBuf bytes) {
    context.fireChannelRead(bytes);
  }

  /** Closes the channel, and passes on nothing more. */
  void refuse() {
    isRefused = true;
    context.channel().close();
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out)
      throws SSLException {
    if (isRefused) {
      in.skipBytes(in.readableBytes());
      return;
    }
    hasReceived |= in.isReadable();
    long backlog = ctx.channel().bytesBeforeWritable();
    super.decode(ctx, in, out);
    unreadAnswerBytes =
        backlog == 0
            ? 0
            : unreadAnswerBytes + Math.max(0, ctx.channel().bytesBeforeWritable() - backlog);
    if (unreadAnswerBytes > MAX_UNREAD_ANSWER_BYTES) {
      refuse();
    }
  }

  /** Sends the closing alert if the socket takes it. Netty would wait seconds for that. */
  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
    try {
      super.close(ctx, ctx.newPromise());
    } finally {
      ctx.close(promise);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) throws Exception {
    if (!handshakeFuture().isSuccess()) {
      // The handshake's future tells of it.
      ctx.close();
    } else {
      super.exceptionCaught(
          ctx,
          cause instanceof DecoderException ? new SSLException(TlsErrors.describe(cause)) : cause);
    }
  }
}
