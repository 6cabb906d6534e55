package io.cartwheel.cluster.transport;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.frame.PeerTls;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.loop.NettyLoops;
import io.cartwheel.cluster.transport.tls.TlsHandshakes;
import io.cartwheel.cluster.version.ByteWriter;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A peer's connection without a socket, for the fuzz targets of this package. */
final class FuzzedConnection {
  static final TransportMetrics METRICS = new TransportMetrics(new MetricRegistry());

  private static final TlsHandshakes TLS =
      new TlsHandshakes(ImmediateEventExecutor.INSTANCE, new MetricRegistry());
  private static final CompletableFuture<Void> BROKEN = new CompletableFuture<>();

  static final NettyEventLoop LOOP =
      new NettyLoops(1, Io.NIO, BROKEN::completeExceptionally).control();

  private FuzzedConnection() {}

  static Member member(String name) {
    return new Member(new NodeName(name), name.hashCode(), "127.0.0.1:1", "h:2", "h:3", "", 1);
  }

  /** Lets the bytes arrive in two reads and closes; throws what would have stopped a node. */
  static void run(boolean isDialer, Consumer<PeerChannel> converse, byte[] bytes) {
    Runnable connection =
        () -> {
          PeerChannel frames = new PeerChannel(any -> LOOP, METRICS, new PeerTls(TLS, isDialer));
          EmbeddedChannel channel = new EmbeddedChannel(frames);
          converse.accept(frames);
          int cut = bytes.length / 2;
          for (byte[] read :
              List.of(Arrays.copyOf(bytes, cut), Arrays.copyOfRange(bytes, cut, bytes.length))) {
            if (channel.isOpen()) {
              channel.writeInbound(Unpooled.wrappedBuffer(read));
            }
          }
          channel.finishAndReleaseAll();
        };
    LOOP.netty().submit(connection).syncUninterruptibly();
    // A lane returns its reservations at the end of the turn. A broken loop runs no more turns.
    CompletableFuture<Void> turnEnded = new CompletableFuture<>();
    LOOP.execute(() -> LOOP.atTurnEnd(Phase.FLUSH, () -> turnEnded.complete(null)));
    CompletableFuture.anyOf(BROKEN, turnEnded).join();
  }

  static byte[] frame(int type, byte[] body) {
    return new ByteWriter()
        .writeInt(Frames.HEADER_BYTES + body.length)
        .writeByte(type)
        .writeLong(0)
        .writeRaw(body)
        .toByteArray();
  }

  /** Reads type (1), length (1) and body until the end, so that mutations keep frames whole. */
  static byte[] frames(byte[] compact) {
    ByteWriter out = new ByteWriter();
    for (ByteBuffer in = ByteBuffer.wrap(compact); in.remaining() >= 2; ) {
      int type = in.get();
      byte[] body = new byte[Math.min(Byte.toUnsignedInt(in.get()), in.remaining())];
      in.get(body);
      out.writeRaw(frame(Byte.toUnsignedInt((byte) type), body));
    }
    return out.toByteArray();
  }
}
