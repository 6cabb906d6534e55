package io.cartwheel.server.http;

import io.cartwheel.cluster.transport.tls.TlsAcceptor;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Accepts a bounded number of HTTP connections, on one thread. */
public final class HttpServer implements AutoCloseable {
  private static final int CLOSE_SECONDS = 1;
  private static final String NOT_TLS =
      "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nthis port requires https\n";

  private final EventLoopGroup thread =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("cartwheel-http"), NioIoHandler.newFactory());
  private final Handler handler;
  private final int maxConnections;
  private final Duration timeout;

  /** On the server's thread only. */
  private final List<HttpConnection> connections = new ArrayList<>();

  /**
   * @param timeout in which a client must read a response and send its next request
   */
  public HttpServer(Handler handler, int maxConnections, Duration timeout) {
    this.handler = handler;
    this.maxConnections = maxConnections;
    this.timeout = timeout;
  }

  /**
   * Begins to accept connections, with TLS unless that is null. Returns the address with the port
   * that was chosen for 0.
   */
  public InetSocketAddress listen(InetSocketAddress address, @Nullable TlsAcceptor tls)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(thread)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            // A client that has finished sending still gets its response.
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel, tls);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    return (InetSocketAddress) bound.channel().localAddress();
  }

  private void accept(SocketChannel channel, @Nullable TlsAcceptor tls) {
    if (connections.size() >= maxConnections && !evictLongestIdle()) {
      channel.close();
      return;
    }
    // The connection counts from here on, so one that stalls in its handshake can be evicted.
    if (tls != null) {
      tls.accept(channel, NOT_TLS, () -> {});
    }
    HttpConnection connection = HttpConnection.open(channel, handler, timeout);
    connections.add(connection);
    channel.closeFuture().addListener(closed -> connections.remove(connection));
  }

  /** Makes room, so that idle or slow clients cannot lock the health probes out. */
  private boolean evictLongestIdle() {
    return connections.stream()
        .filter(HttpConnection::isWaitingForClient)
        .min(Comparator.comparingLong(HttpConnection::waitingSinceNanos))
        .map(HttpConnection::close)
        .isPresent();
  }

  /** Closes all sockets, without waiting for responses. */
  @Override
  public void close() {
    thread
        .shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
  }
}
