package io.cartwheel.server.http;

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

/** Accepts a bounded number of HTTP connections, on one thread. */
public final class HttpServer implements AutoCloseable {
  private static final int CLOSE_SECONDS = 1;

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

  /** Begins to accept connections; returns the address with the port that was chosen for 0. */
  public InetSocketAddress listen(InetSocketAddress address) throws IOException {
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
                    accept(channel);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    return (InetSocketAddress) bound.channel().localAddress();
  }

  private void accept(SocketChannel channel) {
    if (connections.size() >= maxConnections && !evictLongestIdle()) {
      channel.close();
      return;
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
