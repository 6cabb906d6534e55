package io.cartwheel.server.http;

import io.cartwheel.server.http.Request.Exposure;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection. It holds one request or one response at a time. Requests that are
 * pipelined behind that are dropped, and the connection closes after the response, which tells the
 * client to send them again (RFC 9112, section 9.3.2). On the server's thread only.
 */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

  /** Room for a key of 4 KB, percent-encoded. */
  private static final int MAX_LINE_BYTES = 16 << 10;

  /** Browsers send the cookies of every other server on localhost. */
  private static final int MAX_HEADER_BYTES = 32 << 10;

  /** A longer body gets status 413. */
  static final int MAX_BODY_BYTES = 256 << 10;

  private static final Map<String, String> SECURITY_HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none';"
              + " frame-ancestors 'none'; require-trusted-types-for 'script'",
          "Cross-Origin-Resource-Policy",
          "same-origin",
          "X-Content-Type-Options",
          "nosniff",
          "Referrer-Policy",
          "same-origin",
          "Cache-Control",
          "no-store");

  private final SocketChannel channel;
  private final Handler handler;
  private final Duration timeout;

  /** Null while a handler works on a request. */
  private @Nullable Future<?> deadline;

  private long waitingSinceNanos;

  /** From a request's arrival until its response has been sent. */
  private boolean isAnswering;

  private boolean keepAlive = true;

  private HttpConnection(SocketChannel channel, Handler handler, Duration timeout) {
    this.channel = channel;
    this.handler = handler;
    this.timeout = timeout;
  }

  static HttpConnection open(SocketChannel channel, Handler handler, Duration timeout) {
    HttpConnection connection = new HttpConnection(channel, handler, timeout);
    HttpDecoderConfig limits =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_LINE_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES);
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(limits),
            new HttpObjectAggregator(MAX_BODY_BYTES, /* closeOnExpectationFailed= */ true),
            connection);
    connection.startDeadline();
    return connection;
  }

  boolean isWaitingForClient() {
    return deadline != null;
  }

  long waitingSinceNanos() {
    return waitingSinceNanos;
  }

  ChannelFuture close() {
    return channel.close();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      keepAlive = false;
      if (!isAnswering) {
        close();
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    cancelDeadline();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
    if (isAnswering) {
      keepAlive = false;
      return;
    }
    isAnswering = true;
    cancelDeadline();
    keepAlive = request.decoderResult().isSuccess() && HttpUtil.isKeepAlive(request);
    CompletableFuture<Response> response;
    try {
      response = handler.handle(decoded(request));
    } catch (RuntimeException e) {
      response = CompletableFuture.failedFuture(e);
    }
    response
        .exceptionally(HttpConnection::errorResponse)
        .thenAcceptAsync(this::send, channel.eventLoop());
  }

  private Request decoded(FullHttpRequest request) {
    if (!request.decoderResult().isSuccess()) {
      throw new HttpException(400, "the request is not HTTP, or its URL or headers are too long");
    }
    try {
      byte[] body = ByteBufUtil.getBytes(request.content());
      return new Request(
          request.method().name(),
          request.uri(),
          request.headers(),
          body,
          exposure(),
          channel.remoteAddress());
    } catch (IllegalArgumentException e) {
      throw new HttpException(400, "the URL has an invalid percent-encoding");
    }
  }

  private Exposure exposure() {
    if (channel.parent().localAddress().getAddress().isLoopbackAddress()) {
      return Exposure.LOOPBACK_LISTENER;
    }
    return channel.remoteAddress().getAddress().isLoopbackAddress()
        ? Exposure.LOOPBACK_CLIENT
        : Exposure.REMOTE_CLIENT;
  }

  private static Response errorResponse(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof HttpException refusal) {
      return refusal.response();
    }
    log.error("an HTTP request has failed", cause);
    return Response.text(500, "internal error; see the node's log");
  }

  private void send(Response response) {
    if (!channel.isActive()) {
      return;
    }
    FullHttpResponse message =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(response.status()),
            Unpooled.wrappedBuffer(response.body()));
    SECURITY_HEADERS.forEach(message.headers()::set);
    response.headers().forEach(message.headers()::set);
    HttpUtil.setContentLength(message, response.body().length);
    HttpUtil.setKeepAlive(message, keepAlive);
    startDeadline();
    channel
        .writeAndFlush(message)
        .addListener(sent -> {
          if (keepAlive && sent.isSuccess()) {
            isAnswering = false;
          } else {
            close();
          }
        });
  }

  private void startDeadline() {
    waitingSinceNanos = System.nanoTime();
    deadline = channel.eventLoop().schedule(this::close, timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void cancelDeadline() {
    if (deadline != null) {
      deadline.cancel(false);
      deadline = null;
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.debug("HTTP client {}: {}", channel.remoteAddress(), cause.toString());
    close();
  }
}
