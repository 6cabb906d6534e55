package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The server's end of a {@link Connection}. Bytes travel with a fixed delay, and each side takes
 * all that the other sends.
 */
@NullMarked
class SimulatedSocket extends EmbeddedChannel {
  private static final SocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  /**
   * @param delayNanos in each direction
   * @param client takes the bytes that it has read
   */
  record Link(SimulatedTime time, FakeEventLoop loop, long delayNanos, Consumer<byte[]> client) {}

  final Link link;

  SimulatedSocket(Link link) {
    this.link = link;
    pipeline().addFirst(new CloseOnLoop());
  }

  /** The client writes these bytes. */
  void sendToServer(byte[] bytes) {
    atServer(() -> {
      if (isOpen()) {
        writeInbound(Unpooled.wrappedBuffer(bytes));
      }
    });
  }

  final void atServer(Runnable task) {
    link.time.after(link.delayNanos, () -> link.loop.execute(task));
  }

  /** Runs the task at the client, once that has read all that the server has written. */
  void afterLastByte(Runnable task) {
    link.time.after(link.delayNanos, task);
  }

  @Override
  protected void handleOutboundMessage(Object message) {
    ByteBuf buffer = (ByteBuf) message;
    byte[] bytes = ByteBufUtil.getBytes(buffer);
    buffer.release();
    link.time.after(link.delayNanos, () -> link.client.accept(bytes));
  }

  /** A real channel closes on its own loop, whichever thread asks. An embedded one does not. */
  private final class CloseOnLoop extends ChannelOutboundHandlerAdapter {
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
      Runnable close =
          () -> {
            var _ = context.close(promise);
          };
      if (link.loop.inLoop()) {
        close.run();
      } else {
        link.loop.execute(close);
      }
    }
  }

  @Override
  protected SocketAddress localAddress0() {
    return ADDRESS;
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return ADDRESS;
  }
}
