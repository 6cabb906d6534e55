package io.cartwheel.resp.simulate;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A socket with TCP's flow control: it holds a fixed number of bytes in each direction. So a client
 * that does not read stops the server's writes, and a server that does not read stops the client's.
 */
@NullMarked
final class BoundedSocket extends SimulatedSocket {
  /** How a client takes its replies. */
  interface Reader {
    /** Whether it reads nothing until the socket has taken all its commands. */
    boolean writesFirst();

    /** How long it rests after it has read so many bytes. */
    long restNanosAfter(int bytes);
  }

  private final int capacityBytes;
  private final Reader reader;

  /** What the server has not read. The client still waits to write what exceeds the capacity. */
  private final ByteBuf requests = Unpooled.buffer();

  /** What the client has not read. */
  private final ByteBuf replies = Unpooled.buffer();

  private boolean serverReadComes;
  private boolean clientReadComes;
  private boolean isFull;

  BoundedSocket(Link link, int capacityBytes, Reader reader) {
    super(link);
    this.capacityBytes = capacityBytes;
    this.reader = reader;
  }

  /** Whether the server has read all that the client has sent. */
  boolean isDrained() {
    return !requests.isReadable();
  }

  /** Whether the client reads nothing, because it has yet to write the rest of its pipeline. */
  boolean isClientDeaf() {
    return requests.readableBytes() > capacityBytes && reader.writesFirst();
  }

  @Override
  void sendToServer(byte[] bytes) {
    requests.discardReadBytes().writeBytes(bytes);
    doBeginRead();
  }

  /** Netty calls this after each read, and when the session turns reading on again. */
  @Override
  @SuppressWarnings("ConstantValue") // The constructor of the superclass calls it, too.
  protected void doBeginRead() {
    if (requests != null && requests.isReadable() && !serverReadComes) {
      serverReadComes = true;
      atServer(this::readAtServer);
    }
  }

  private void readAtServer() {
    serverReadComes = false;
    if (isOpen() && config().isAutoRead()) {
      writeInbound(Unpooled.wrappedBuffer(take(requests)));
      readAtClientAfter(link.delayNanos());
    }
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer queue) {
    isFull = false;
    while (!isFull && queue.current() instanceof ByteBuf next) {
      int count = Math.min(next.readableBytes(), capacityBytes - replies.readableBytes());
      isFull = count < next.readableBytes();
      replies.writeBytes(next, count);
      queue.progress(count);
      if (!isFull) {
        queue.remove();
      }
    }
    readAtClientAfter(link.delayNanos());
  }

  private void readAtClientAfter(long nanos) {
    if (!clientReadComes) {
      clientReadComes = true;
      link.time().after(nanos, this::readAtClient);
    }
  }

  private void readAtClient() {
    clientReadComes = false;
    if (!replies.isReadable() || isClientDeaf()) {
      return;
    }
    byte[] bytes = take(replies);
    replies.clear();
    link.client().accept(bytes);
    readAtClientAfter(link.delayNanos() + reader.restNanosAfter(bytes.length));
    if (isFull) {
      atServer(this::flush);
    }
  }

  @Override
  void afterLastByte(Runnable task) {
    super.afterLastByte(() -> {
      link.client().accept(take(replies));
      task.run();
    });
  }

  private byte[] take(ByteBuf from) {
    byte[] bytes = new byte[Math.min(capacityBytes, from.readableBytes())];
    from.readBytes(bytes);
    return bytes;
  }
}
