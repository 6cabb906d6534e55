package io.cartwheel.cluster.transport.tls;

import static io.cartwheel.cluster.transport.tls.TestAuthority.OURS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.Ios;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.tls.TlsContext.ClientAuth;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Where Netty's handler alone would keep more memory, or keep it longer, than a plain socket. */
@Tag("long")
@Tag("security")
@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TlsBoundsTest {
  private static final X509Bundle OWN = OURS.forLoopback();
  private static final TlsContext TLS = OURS.context(OWN);

  private final TlsHandshakes handshakes = new TlsHandshakes("tls", 1, new MetricRegistry());
  private final BlockingQueue<Channel> established = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private NettyLoops loops;
  private InetSocketAddress address;

  @AfterEach
  void close() {
    loops.close();
    handshakes.close();
  }

  private void listen(Io io, TlsContext tls) {
    listen(
        io,
        channel ->
            handshakes.begin(
                channel,
                tls.serverEngine(ClientAuth.YES),
                "use TLS",
                () -> established.add(channel),
                events::add));
  }

  private void listen(Io io, Consumer<Channel> secure) {
    loops = new NettyLoops(1, io, broken -> {});
    address =
        (InetSocketAddress)
            new ServerBootstrap()
                .group(loops.group())
                .channel(loops.serverChannel())
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.SO_SNDBUF, 4096)
                .childHandler(
                    new ChannelInitializer<Channel>() {
                      @Override
                      protected void initChannel(Channel channel) {
                        secure.accept(channel);
                        channel.pipeline().addLast(new Recorder());
                      }
                    })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel()
                .localAddress();
  }

  private final class Recorder extends SimpleChannelInboundHandler<ByteBuf> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      events.add(bytes.toString(US_ASCII));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      events.add(cause instanceof IOException ? "broken" : cause.toString());
    }
  }

  private Socket plain() throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.connect(address);
    return socket;
  }

  private static SSLSocket secure(Socket plain, TlsContext tls) throws IOException {
    SSLSocket socket = (SSLSocket) tls.socketFactory().createSocket(plain, "127.0.0.1", 1, true);
    socket.startHandshake();
    return socket;
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void whileATaskWaitsForAThread_bytesStayInTheSocket(Io io) throws Exception {
    BlockingQueue<Runnable> neverRun = new LinkedBlockingQueue<>();
    ByteBudget budget = new ByteBudget(64 << 20);
    listen(
        io,
        channel -> {
          HandshakeGuard guard = new HandshakeGuard(neverRun::add, budget, "");
          channel
              .pipeline()
              .addLast(guard, new TlsHandler(TLS.serverEngine(ClientAuth.NO), guard::runTask));
        });
    try (SocketChannel client = SocketChannel.open(address)) {
      ByteBuffer hello = ByteBuffer.allocate(1 << 16);
      TLS.clientEngine().wrap(ByteBuffer.allocate(0), hello);
      client.write(hello.flip());
      neverRun.take();
      client.configureBlocking(false);
      for (int turn = 0; turn < 100; turn++) {
        client.write(ByteBuffer.allocate(1 << 16));
        loops.group().submit(() -> {}).sync();
      }
      assertEquals(0, budget.bytes(), "received beyond the allowance");
    }
  }

  @Test
  void clientThatLeavesWhileItsTaskWaits_isNotSignedFor() throws Exception {
    assumeTrue(Io.best() != Io.NIO, "NIO sees the end only by reading");
    BlockingQueue<Runnable> waiting = new LinkedBlockingQueue<>();
    listen(
        Io.best(),
        channel -> {
          HandshakeGuard guard = new HandshakeGuard(waiting::add, ByteBudget.unlimited(), "");
          Executor counted = task -> guard.runTask(() -> events.add("signed"));
          channel
              .pipeline()
              .addLast(guard, new TlsHandler(TLS.serverEngine(ClientAuth.NO), counted));
          established.add(channel);
        });
    Runnable task;
    try (SocketChannel client = SocketChannel.open(address)) {
      ByteBuffer hello = ByteBuffer.allocate(1 << 16);
      TLS.clientEngine().wrap(ByteBuffer.allocate(0), hello);
      client.write(hello.flip());
      task = waiting.take();
    }
    established.take().closeFuture().sync();
    task.run();
    assertEquals(List.of(), List.copyOf(events));
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void commandAndEndRightAfterTheHandshake_arrive(Io io) throws Exception {
    listen(io, TLS);
    for (int round = 0; round < 5; round++) {
      try (Socket plain = plain()) {
        // A new context, so that no session is resumed and the server has a certificate to check.
        secure(plain, OURS.context(OWN)).getOutputStream().write("PING".getBytes(US_ASCII));
        plain.shutdownOutput();
        assertEquals("PING", events.take());
      }
    }
  }

  @Test
  void clientThatAsksForKeyUpdatesAndNeverReads_isDisconnected() throws Exception {
    listen(Io.best(), TLS);
    try (Socket plain = plain()) {
      SSLSocket client = secure(plain, TLS);
      Channel server = established.take();
      assertThrows(
          IOException.class,
          () -> {
            // A closed channel reports MAX_VALUE, perhaps before the client has noticed the close.
            for (long unread = 0; unread < 1 << 20 || unread == Long.MAX_VALUE; ) {
              client.startHandshake();
              unread = server.bytesBeforeWritable();
            }
          });
    }
  }

  @Test
  void renegotiation_isRefused() throws Exception {
    listen(Io.best(), OURS.context(OWN, "TLSv1.2"));
    try (SSLSocket client = secure(plain(), TLS)) {
      assertEquals("TLSv1.2", client.getSession().getProtocol());
      client.startHandshake();
      assertTrue(established.take().closeFuture().await(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void close_doesNotWaitForAClientThatDoesNotRead() throws Exception {
    listen(Io.best(), TLS);
    try (Socket plain = plain()) {
      secure(plain, TLS);
      Channel server = established.take();
      server.writeAndFlush(Unpooled.wrappedBuffer(new byte[1 << 20]));
      server.close();
      assertFalse(server.eventLoop().submit(server::isOpen).get());
    }
  }

  @Test
  void damagedRecord_isAnIoException() throws Exception {
    listen(Io.best(), TLS);
    try (Socket plain = plain()) {
      secure(plain, TLS);
      plain.getOutputStream().write("AUTH password".getBytes(US_ASCII));
      assertEquals("broken", events.take());
    }
  }

  @Test
  void plainClient_isToldSo_andWhatItSentIsNotRepeated() throws Exception {
    listen(Io.best(), TLS);
    try (Socket plain = plain()) {
      plain.getOutputStream().write("AUTH password".getBytes(US_ASCII));
      assertEquals("use TLS", new String(plain.getInputStream().readAllBytes(), US_ASCII));
      assertEquals("it does not speak TLS", events.take());
    }
  }

  @Test
  void expiredCertificate_isRefusedEvenIfItIsItselfTrusted() throws Exception {
    Instant past = Instant.now().minusSeconds(60);
    X509Bundle expired =
        new CertificateBuilder()
            .subject("CN=old")
            .notAfter(past)
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    TlsContext server = TestAuthority.context(OWN, expired.getCertificate(), TlsContext.PROTOCOLS);
    listen(Io.best(), server);
    try (Socket plain = plain()) {
      secure(plain, OURS.context(expired));
      assertTrue(events.take().startsWith("its certificate has expired"));
      assertEquals(0, established.size());
    }
  }
}
