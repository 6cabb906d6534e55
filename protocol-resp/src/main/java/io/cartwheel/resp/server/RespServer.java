package io.cartwheel.resp.server;

import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.tls.TlsAcceptor;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.ServerFacts;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.server.control.NodeServices;
import io.cartwheel.resp.server.dispatch.Refusals;
import io.cartwheel.resp.server.flow.ServerLimits;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Listens for Redis clients. Their channels live on the loops of the node's shards, each on one of
 * them. Safe for use by all threads, except that {@link #close} must not be called on a loop.
 */
public final class RespServer implements AutoCloseable {
  /** How many sockets may be open beyond {@code maxclients}, to be told that they are refused. */
  public static final int MAX_REFUSALS = 32;

  /** A client that finds no place tries again only after a second. The system may allow fewer. */
  private static final int BACKLOG = 4_096;

  /** After so many without an answer a client is dead, in about as long as it was silent before. */
  private static final int KEEPALIVE_PROBES = 3;

  private static final long CLOSE_MILLIS = 3_000;

  private static final String NOT_TLS = "-ERR this port requires TLS\r\n";

  private final NettyLoops loops;
  private final Backend backend;
  private final FrontEnd frontEnd;
  private final Services services;
  private final AcceptLimit acceptLimit;
  private final List<Channel> listening = new ArrayList<>();
  private final Set<Channel> clusterPorts = new HashSet<>();
  private boolean isStarted;
  private volatile boolean closed;

  public RespServer(Backend backend, CommandTable commands, NettyLoops loops, ServerLimits limits) {
    this.loops = loops;
    this.backend = backend;
    this.frontEnd = new FrontEnd(backend, commands, loops.all(), limits);
    this.services = frontEnd.services();
    ServerConfig config = backend.config();
    // Clients stay when maxclients is lowered below their number.
    this.acceptLimit =
        new AcceptLimit(
            () -> Math.max(config.maxClients(), services.clients().count()) + MAX_REFUSALS);
  }

  public Backend backend() {
    return backend;
  }

  /** What this server's commands use. */
  public Services services() {
    return services;
  }

  /**
   * Begins to accept clients; may be called for several addresses.
   *
   * @return the address, with the port that was chosen if 0 was given
   * @throws IOException if it cannot listen on the address
   */
  public InetSocketAddress listen(InetSocketAddress address) throws IOException {
    return listen(address, frontEnd.face(backend.facts(), false), null);
  }

  /**
   * As {@link #listen}, for clients of Redis Cluster: there, commands on all keys concern only the
   * slots that this node heads, so that a client that asks every node sees each key once.
   */
  public InetSocketAddress listenForClusterClients(InetSocketAddress address) throws IOException {
    return listen(address, frontEnd.face(backend.facts(), true), null);
  }

  /**
   * As {@link #listen} or {@link #listenForClusterClients}, with TLS.
   *
   * @param tlsPort what INFO calls the node's port; that for ordinary clients in either case
   */
  public InetSocketAddress listenWithTls(
      InetSocketAddress address, boolean clusterFace, int tlsPort, TlsAcceptor tls)
      throws IOException {
    ServerFacts facts = backend.facts().at(tlsPort, backend.facts().mode(), true);
    return listen(address, frontEnd.face(facts, clusterFace), tls);
  }

  private InetSocketAddress listen(
      InetSocketAddress address, NodeServices face, @Nullable TlsAcceptor tls) throws IOException {
    ServerBootstrap bootstrap =
        forTcp(face, tls).channel(loops.serverChannel()).option(ChannelOption.SO_REUSEADDR, true);
    String name = address.getHostString() + ", port " + address.getPort();
    return (InetSocketAddress) open(bootstrap.bind(address), name, face).localAddress();
  }

  private ServerBootstrap forTcp(NodeServices face, @Nullable TlsAcceptor tls) {
    return newBootstrap()
        .childOption(ChannelOption.TCP_NODELAY, true)
        // A client that has finished sending still gets its replies.
        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel channel) {
                if (tls == null) {
                  accept(channel, face);
                } else {
                  // A refusal can be read only after the handshake.
                  tls.accept(channel, NOT_TLS, () -> accept(channel, face));
                }
              }
            });
  }

  /**
   * As {@link #listen}, on a Unix socket, whose file is removed when the server closes.
   *
   * @param staged where the socket is bound; absent
   * @param path where the caller then moves it; absolute
   */
  public void listenOnUnixSocket(Path staged, Path path) throws IOException {
    NodeServices face = frontEnd.face(backend.facts(), false);
    ServerBootstrap bootstrap = forUnixSocket(face, path).channel(loops.io().unixServerChannel());
    open(bootstrap.bind(loops.io().unixAddress(staged)), path.toString(), face)
        .closeFuture()
        // The next start removes a file that cannot be deleted here.
        .addListener(ended -> path.toFile().delete());
  }

  private ServerBootstrap forUnixSocket(NodeServices face, Path path) {
    return newBootstrap()
        .childAttr(FrontEnd.SOCKET_PATH, path)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                // NIO lacks this option, and the bootstrap would warn of that for each client.
                channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
                accept(channel, face);
              }
            });
  }

  /**
   * Accepts clients on a socket that listens already, such as one from a service manager.
   *
   * @param tlsPort as for {@link #listenWithTls}
   * @param tls null for a plain port, and for a Unix socket
   */
  public void adopt(
      ServerChannel listener,
      SocketAddress address,
      boolean clusterFace,
      int tlsPort,
      @Nullable TlsAcceptor tls)
      throws IOException {
    ServerFacts facts =
        tls == null ? backend.facts() : backend.facts().at(tlsPort, backend.facts().mode(), true);
    NodeServices face = frontEnd.face(facts, clusterFace);
    ServerBootstrap bootstrap =
        address instanceof UnixDomainSocketAddress unix
            ? forUnixSocket(face, unix.getPath())
            : forTcp(face, tls);
    ChannelFactory<ServerChannel> existing = () -> listener;
    // Clients wait already. The accept limit turns reading on once the pipeline can take them.
    bootstrap.channelFactory(existing).option(ChannelOption.AUTO_READ, false);
    open(bootstrap.register(), address.toString(), face);
  }

  private ServerBootstrap newBootstrap() {
    if (!isStarted) {
      isStarted = true;
      frontEnd.start();
    }
    return new ServerBootstrap()
        .group(loops.group())
        .option(ChannelOption.SO_BACKLOG, BACKLOG)
        .option(ChannelOption.RECVBUF_ALLOCATOR, acceptLimit.allocator())
        .handler(acceptLimit);
  }

  private Channel open(ChannelFuture bound, String name, NodeServices face) throws IOException {
    if (!bound.awaitUninterruptibly().isSuccess()) {
      throw new IOException(
          "cannot listen for clients on " + name + ": " + NettyLoops.whyNotBound(bound.cause()),
          bound.cause());
    }
    synchronized (listening) {
      listening.add(bound.channel());
      if (face.clusterFace()) {
        clusterPorts.add(bound.channel());
      }
    }
    return bound.channel();
  }

  /**
   * Opens a connection from within the process. It counts against {@code maxclients}. Not to be
   * called on a loop.
   *
   * @param timeoutMillis after which a read or write that makes no progress fails
   */
  public LocalConnection connect(LocalClient client, long timeoutMillis) throws IOException {
    PipeChannel channel = new PipeChannel(client.address(), backend.facts().respPort());
    CompletableFuture<Boolean> opened = new CompletableFuture<>();
    channel
        .pipeline()
        .addLast(
            new ChannelInitializer<PipeChannel>() {
              @Override
              protected void initChannel(PipeChannel registered) {
                int loop = loops.of(channel.eventLoop()).index();
                opened.complete(!closed && frontEnd.openAs(client, channel, loop));
              }
            });
    if (closed || !loops.group().register(channel).awaitUninterruptibly().isSuccess()) {
      throw new ConnectException("the node is stopping");
    } else if (!opened.getNow(false)) {
      var _ = channel.close();
      throw new ConnectException(closed ? "the node is stopping" : "max number of clients reached");
    }
    return new LocalConnection(channel.requests, channel.replies, timeoutMillis);
  }

  private void accept(Channel channel, NodeServices face) {
    services.frontMetrics().connectionsReceived.inc();
    if (closed) {
      var _ = channel.close();
    } else if (channel instanceof SocketChannel tcp && isStranger(tcp.remoteAddress())) {
      refuse(channel, Refusals.PROTECTED);
    } else if (frontEnd.open(channel, loops.of(channel.eventLoop()).index(), face)) {
      if (channel instanceof SocketChannel tcp) {
        probeWhenSilent(tcp, services.config().keepAliveSeconds());
      }
    } else {
      refuse(channel, Refusals.MAX_CLIENTS);
    }
  }

  private void probeWhenSilent(SocketChannel channel, int afterSeconds) {
    channel.config().setKeepAlive(afterSeconds > 0);
    if (afterSeconds > 0) {
      // The system takes no more than this.
      int idleSeconds = Math.min(afterSeconds, Short.MAX_VALUE);
      Io.KeepAlive options = loops.io().keepAlive();
      channel.config().setOption(options.idleSeconds(), idleSeconds);
      channel
          .config()
          .setOption(options.intervalSeconds(), Math.max(1, idleSeconds / KEEPALIVE_PROBES));
      channel.config().setOption(options.probes(), KEEPALIVE_PROBES);
    }
  }

  private boolean isStranger(InetSocketAddress remote) {
    InetAddress address = remote.getAddress();
    return services.config().protectedMode()
        && services.acl().users().isOpen()
        && !address.isLoopbackAddress();
  }

  private void refuse(Channel channel, String error) {
    services.frontMetrics().connectionsRejected.inc();
    channel.config().setAutoRead(false);
    channel
        .writeAndFlush(Unpooled.copiedBuffer(error, StandardCharsets.US_ASCII))
        .addListener(ChannelFutureListener.CLOSE);
  }

  /** As {@link #close(long)}, with a few seconds. */
  @Override
  public void close() {
    close(CLOSE_MILLIS);
  }

  /** As {@link #close()} and within the same time, but first moves the clients to other nodes. */
  public void handOverAndClose() {
    closeAfter(() -> frontEnd.handOver(() -> stopListening(port -> !clusterPorts.contains(port))));
  }

  /**
   * The same for clients that come back to these ports, where they wait if somebody keeps those
   * open.
   */
  public void dismissAndClose() {
    stopListening(_ -> true);
    closeAfter(frontEnd::dismissClientsAndWait);
  }

  private void closeAfter(Runnable handOver) {
    long begunNanos = backend.clock().monotonicNanos();
    handOver.run();
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(backend.clock().monotonicNanos() - begunNanos);
    // A pause during the handover must not take the time for the last replies.
    close(Math.max(CLOSE_MILLIS / 2, CLOSE_MILLIS - tookMillis));
  }

  /** The sockets on which it accepts clients. */
  public List<Channel> listeners() {
    synchronized (listening) {
      return List.copyOf(listening);
    }
  }

  private void stopListening(Predicate<Channel> ports) {
    synchronized (listening) {
      listening.stream().filter(ports).forEach(port -> port.close().awaitUninterruptibly());
    }
  }

  /**
   * Accepts no more clients, answers what has been read, and closes all connections; those that are
   * left after the timeout get no answer. Not to be called on a loop.
   */
  public void close(long timeoutMillis) {
    closed = true;
    stopListening(port -> true);
    frontEnd.close(timeoutMillis);
  }
}
