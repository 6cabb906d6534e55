package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.transport.frame.HandshakeDeadline;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.frame.PeerTls;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.handshake.DialerHandshake;
import io.cartwheel.cluster.transport.handshake.Handshake;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.tls.TlsHandshakes;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;

/**
 * Opens connections to peers and begins their handshakes.
 *
 * @param channels gets each one that is open
 */
record Connector(
    NettyLoops loops,
    TransportSettings settings,
    LinkClock clock,
    TransportMetrics metrics,
    TlsHandshakes tls,
    ChannelGroup channels) {

  /** As {@link Dialer.Sockets#dial}; from any thread. */
  void dial(
      Handshake handshake,
      InetSocketAddress at,
      String address,
      Dialer.Call call,
      DialerHandshake.Caller caller) {
    NettyEventLoop home = loops.home(call.lane() - 1);
    PeerChannel frames = new PeerChannel(loops::of, metrics, new PeerTls(tls, true));
    DialerHandshake shake = new DialerHandshake(frames, handshake, clock, address, caller);
    frames.converse(shake);
    new Bootstrap()
        .group(home.netty())
        .channel(loops.socketChannel())
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.AUTO_CLOSE, false)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, settings.connectTimeoutMillis())
        .handler(frames)
        .connect(at)
        .addListener((ChannelFuture dialled) -> {
          if (!dialled.isSuccess()) {
            // A channel that was never registered fails on a thread other than the loop's.
            home.execute(shake::onClosed);
            return;
          }
          home.run(() -> {
            channels.add(dialled.channel());
            new HandshakeDeadline(
                    frames, settings.handshakeTimeoutMillis(), shake::awaitsVerdict, () -> {})
                .start();
            shake.begin(call.link(), call.lane(), call.lanes());
          });
        });
  }
}
