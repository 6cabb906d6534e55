package io.cartwheel.resp.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.RejectedExecutionException;

/**
 * The session's end of a {@link LocalConnection}. Netty's own local channel would queue without a
 * bound; this one, like a socket, takes only what the client has room for.
 */
final class PipeChannel extends AbstractChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(false);
  private static final int READ_BYTES = 64 << 10;

  final BytePipe requests = new BytePipe(this::wake);
  final BytePipe replies = new BytePipe(this::wake);

  private final ChannelConfig config = new DefaultChannelConfig(this);
  private final InetSocketAddress client;
  private final int port;
  private final PipeUnsafe unsafe = (PipeUnsafe) unsafe();
  private volatile boolean isOpen = true;

  /**
   * @param client the address that CLIENT LIST and the logs show
   * @param port at which the client seems to have connected
   */
  PipeChannel(InetSocketAddress client, int port) {
    super(null);
    this.client = client;
    this.port = port;
  }

  /** From any thread. */
  private void wake() {
    try {
      if (isOpen) {
        eventLoop().execute(this::transfer);
      }
    } catch (RejectedExecutionException stopped) {
      doClose();
    }
  }

  private void transfer() {
    if (requests.isClosed()) {
      unsafe.close(voidPromise());
      return;
    }
    unsafe.resumeWriting();
    if (config.isAutoRead() && requests.size() > 0) {
      // Netty asks for the next read when this one is complete.
      pipeline().fireChannelRead(requests.poll(alloc(), READ_BYTES)).fireChannelReadComplete();
    }
  }

  @Override
  protected void doBeginRead() {
    if (requests.size() > 0) {
      wake();
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer queue) {
    while (queue.current() instanceof ByteBuf next) {
      queue.progress(replies.offer(next));
      if (next.isReadable()) {
        return;
      }
      queue.remove();
    }
  }

  @Override
  protected void doClose() {
    isOpen = false;
    requests.close();
    replies.close();
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBind(SocketAddress address) {
    throw new UnsupportedOperationException("a pipe has no address");
  }

  @Override
  protected SocketAddress localAddress0() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return client;
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public boolean isActive() {
    return isOpen;
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new PipeUnsafe();
  }

  private final class PipeUnsafe extends AbstractUnsafe {
    void resumeWriting() {
      flush0();
    }

    @Override
    public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
      promise.setFailure(new UnsupportedOperationException("a pipe is always connected"));
    }
  }
}
