package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.HandshakeDeadline;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.frame.PeerTls;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.handshake.AcceptorHandshake;
import io.cartwheel.cluster.transport.handshake.Handshake;
import io.cartwheel.cluster.transport.handshake.Handshake.Hello;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.tls.TlsHandshakes;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Listens for peers, and turns the connections that they have dialled into lanes. */
@NullMarked
final class Acceptor implements AcceptorHandshake.Host {
  /** How many strangers may be in their handshake; further ones are hung up on. */
  private static final int MAX_STRANGERS = 256;

  /** The transport around it. */
  interface Host {
    /** The handshake that uses the current secrets and certificates. */
    Handshake handshake();

    boolean isClosed();

    /** On the channel's loop. */
    void attach(Link link, int index, PeerChannel channel);
  }

  /** What it shares with the dialling side. */
  record Parts(
      LinkTable table,
      Dialer dialer,
      LinkClock clock,
      TlsHandshakes tls,
      ChannelGroup channels,
      TransportMetrics metrics,
      RepeatedWarnings warnings) {}

  final RefusedPeers refusedPeers;
  private final Host host;
  private final NettyLoops loops;
  private final TransportSettings settings;
  private final Parts parts;
  private final AtomicInteger strangers = new AtomicInteger();

  Acceptor(Host host, NettyLoops loops, TransportSettings settings, Clock machine, Parts parts) {
    this.host = host;
    this.loops = loops;
    this.settings = settings;
    this.parts = parts;
    this.refusedPeers = new RefusedPeers(machine);
  }

  /**
   * Binds the port at every address.
   *
   * @throws IllegalStateException if that cannot be done; the message names address and reason
   */
  void listen() {
    ServerBootstrap server =
        new ServerBootstrap()
            .group(loops.controlGroup())
            .channel(loops.serverChannel())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            // A failed write must not throw away what has been received.
            .childOption(ChannelOption.AUTO_CLOSE, false)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                });
    for (String bindHost : settings.bindHosts()) {
      ChannelFuture bound = server.bind(bindHost, settings.bindPort()).awaitUninterruptibly();
      if (!bound.isSuccess()) {
        parts.channels.close().awaitUninterruptibly();

        throw new IllegalStateException(
            "cannot listen for peers at "
                + bindHost
                + ", port "
                + settings.bindPort()
                + ": "
                + NettyLoops.whyNotBound(bound.cause()));
      }
      parts.channels.add(bound.channel());
    }
  }

  private void accept(Channel channel) {
    if (host.isClosed() || strangers.incrementAndGet() > MAX_STRANGERS) {
      strangers.decrementAndGet();
      channel.close();
      return;
    }
    PeerChannel frames = new PeerChannel(loops::of, parts.metrics, new PeerTls(parts.tls, false));
    AcceptorHandshake shake = new AcceptorHandshake(frames, host.handshake(), parts.clock, this);
    frames.converse(shake);
    parts.channels.add(channel);
    channel.pipeline().addLast(frames);
    new HandshakeDeadline(
            frames,
            settings.handshakeTimeoutMillis(),
            () -> false,
            () -> shake.onGarbage("too little, too slowly"))
        .start();
  }

  @Override
  public NettyEventLoop homeOf(Hello hello) {
    if (hello.lane() == 0) {
      return loops.control();
    }
    Member peer = hello.card().member();
    int shard = hello.lane() - 1;
    int number =
        peer.isGateway()
            ? Message.AboutAttempt.shardNumberOf(peer.name(), shard, hello.lanes() - 1)
            : shard;
    return loops.loop(number % loops.count());
  }

  @Override
  public void onProved(Hello hello, AcceptorHandshake shake) {
    loops.control().execute(() -> judge(hello, shake));
  }

  @Override
  public void onRefused(String line) {
    parts.metrics.peerRefused();
    parts.warnings.warn(line);
  }

  @Override
  public void onLockedOut(RefusedPeer peer) {
    refusedPeers.onRefused(peer);
  }

  @Override
  public void onEnded() {
    strangers.decrementAndGet();
  }

  /** On the control loop. */
  private void judge(Hello hello, AcceptorHandshake shake) {
    PeerChannel channel = shake.channel();
    Member peer = hello.card().member();
    Link link = parts.table.get(peer.name());
    Link joined = link != null && isOf(link, hello) ? link : null;
    String reason = joined != null ? null : parts.table.refusal(hello.card());
    if (reason == null) {
      refusedPeers.onAdmitted(shake.remoteHost());
    }
    if (host.isClosed()) {
      channel.close();
    } else if (reason != null) {
      channel.loop().execute(() -> shake.refuse(reason));
    } else if (host.handshake().dialsLanesTo(peer)) {
      introduce(hello, link, channel.channel().remoteAddress());
      channel.loop().execute(() -> channel.introduced(parts.clock.now()));
    } else if (joined != null) {
      welcome(joined, hello, shake);
    } else if (isLate(link, hello)) {
      channel.close();
    } else {
      welcome(parts.table.form(hello.card(), hello.link(), hello.lanes()), hello, shake);
    }
  }

  /** Whether the lane belongs to this very link. */
  private boolean isOf(Link link, Hello hello) {
    return link.process() == hello.card().process()
        && link.number() == hello.link()
        && link.laneCount() == hello.lanes();
  }

  /** A peer that we are to dial has come up, or has lost us. */
  private void introduce(Hello hello, @Nullable Link link, SocketAddress from) {
    if (link != null && link.process() != hello.card().process()) {
      parts.table.end(link, "it has restarted");
    }
    parts.dialer.onIntroduction(
        hello.card().member(), from instanceof InetSocketAddress inet ? inet.getAddress() : null);
  }

  /** Whether it belongs to a link that the same dialer has given up since. */
  private boolean isLate(@Nullable Link link, Hello hello) {
    return link != null && link.process() == hello.card().process() && link.number() > hello.link();
  }

  private void welcome(Link link, Hello hello, AcceptorHandshake shake) {
    shake
        .channel()
        .loop()
        .execute(() -> {
          shake.end();
          if (shake.channel().channel().isActive()) {
            shake.channel().send(Frames.ACCEPTED, parts.clock.now(), new byte[0]);
            host.attach(link, hello.lane(), shake.channel());
          }
        });
  }
}
