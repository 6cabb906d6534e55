package io.cartwheel.cluster.transport.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.Ios;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Pauses and moves of an accepted connection. Frames carry their number in place of a time. */
@Timeout(20)
class PeerChannelTest {
  /** Moves race with the socket, so they are tried often. */
  private static final int ROUNDS = 50;

  private final List<Throwable> broken = new CopyOnWriteArrayList<>();
  private final BlockingQueue<Taker> takers = new LinkedBlockingQueue<>();
  private NettyLoops loops;
  private int port;

  @AfterEach
  void close() {
    loops.close();
    assertEquals(List.of(), broken);
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void move_losesNoFrameBeforeDuringOrAfterIt(Io io) throws Exception {
    listen(io, channel -> channel.moveTo(loops.loop(0), () -> {}));
    for (int round = 0; round < ROUNDS; round++) {
      try (Socket peer = connect()) {
        Taker taker = takers.take();
        for (long number = 0; number < 10; number++) {
          send(peer, number);
        }
        for (long number = 0; number < 10; number++) {
          assertEquals(number, taker.numbers.take());
        }
        send(peer, 10);
        assertEquals(10, taker.numbers.take());
      }
    }
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void closeDuringAMove_isToldOnce(Io io) throws Exception {
    listen(io, channel -> channel.moveTo(loops.loop(0), () -> {}));
    for (int round = 0; round < ROUNDS; round++) {
      try (Socket peer = connect()) {
        send(peer, 0);
      }
      Taker taker = takers.take();
      assertTrue(taker.closes.tryAcquire(5, TimeUnit.SECONDS), "in round " + round);
      assertEquals(0, taker.closes.availablePermits());
    }
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void pause_leavesBytesInTheSocketUntilItEnds(Io io) throws Exception {
    listen(io, PeerChannel::pause);
    try (Socket peer = connect()) {
      Taker taker = takers.take();
      send(peer, 0);
      assertEquals(0, taker.numbers.take());
      taker.reads.drainPermits();

      send(peer, 1);

      assertFalse(taker.reads.tryAcquire(100, TimeUnit.MILLISECONDS), "read in the pause");
      loops.control().execute(taker.channel::resume);
      assertEquals(1, taker.numbers.take());
    }
  }

  private void listen(Io io, Consumer<PeerChannel> onFirstFrame) {
    loops = new NettyLoops(1, io, broken::add);
    TransportMetrics metrics = new TransportMetrics(new MetricRegistry());
    Channel listening =
        new ServerBootstrap()
            .group(loops.controlGroup())
            .channel(loops.serverChannel())
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    PeerChannel frames =
                        new PeerChannel(loops::of, metrics, new PeerTls(null, false));
                    Taker taker = new Taker(frames, onFirstFrame);
                    frames.converse(taker);
                    channel.pipeline().addLast(frames);
                    takers.add(taker);
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
    port = ((InetSocketAddress) listening.localAddress()).getPort();
  }

  private Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    return socket;
  }

  private static void send(Socket peer, long number) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(Frames.LENGTH_BYTES + Frames.HEADER_BYTES);
    frame.putInt(Frames.HEADER_BYTES).put((byte) Frames.HELLO).putLong(number);
    peer.getOutputStream().write(frame.array());
  }

  private static final class Taker implements PeerChannel.Conversation {
    final BlockingQueue<Long> numbers = new LinkedBlockingQueue<>();
    final Semaphore reads = new Semaphore(0);
    final Semaphore closes = new Semaphore(0);
    final PeerChannel channel;
    private final Consumer<PeerChannel> onFirstFrame;

    Taker(PeerChannel channel, Consumer<PeerChannel> onFirstFrame) {
      this.channel = channel;
      this.onFirstFrame = onFirstFrame;
    }

    @Override
    public void onFrame(int type, long number, byte[] body) {
      if (number == 0) {
        onFirstFrame.accept(channel);
      }
      numbers.add(number);
    }

    @Override
    public void onBytes() {
      reads.release();
    }

    @Override
    public void onGarbage(String what) {
      throw new AssertionError(what);
    }

    @Override
    public void onClosed() {
      closes.release();
    }

    @Override
    public void onTlsFailed(String reason) {}
  }
}
