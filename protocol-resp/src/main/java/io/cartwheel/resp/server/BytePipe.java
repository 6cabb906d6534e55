package io.cartwheel.resp.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * One direction of a {@link LocalConnection}: a bounded buffer between a thread that may block and
 * an event loop that must not.
 */
final class BytePipe {
  private static final int CAPACITY_BYTES = 256 << 10;

  private final ByteBuf buffer = Unpooled.buffer(0, CAPACITY_BYTES);
  private final Runnable wakeLoop;
  private boolean isClosed;

  /**
   * @param wakeLoop run when the blocking side has added bytes, made room, or closed the pipe
   */
  BytePipe(Runnable wakeLoop) {
    this.wakeLoop = wakeLoop;
  }

  synchronized int size() {
    return buffer.readableBytes();
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  /** Moves as many bytes into the pipe as fit, and returns their number. */
  synchronized int offer(ByteBuf from) {
    int count = Math.min(from.readableBytes(), CAPACITY_BYTES - size());
    if (count > buffer.maxWritableBytes()) {
      buffer.discardReadBytes();
    }
    buffer.writeBytes(from, count);
    notifyAll();
    return count;
  }

  /** Takes what is there, up to a limit. */
  synchronized ByteBuf poll(ByteBufAllocator allocator, int maxBytes) {
    int count = Math.min(size(), maxBytes);
    notifyAll();
    return allocator.buffer(count).writeBytes(buffer, count);
  }

  /** Moves all bytes into the pipe, and waits for room as often as necessary. */
  void put(ByteBuf from, long timeoutMillis) throws IOException {
    while (from.isReadable()) {
      synchronized (this) {
        await(() -> size() < CAPACITY_BYTES, timeoutMillis);
        if (isClosed) {
          throw new SocketException("the connection was closed");
        }
        offer(from);
      }
      wakeLoop.run();
    }
  }

  /** Waits for bytes; returns their number, or -1 once the pipe is closed and empty. */
  int take(byte[] into, int offset, int length, long timeoutMillis) throws IOException {
    int count;
    boolean wasFull;
    synchronized (this) {
      await(buffer::isReadable, timeoutMillis);
      wasFull = size() == CAPACITY_BYTES;
      count = Math.min(length, size());
      buffer.readBytes(into, offset, count);
    }
    if (wasFull) {
      wakeLoop.run();
    }
    return count == 0 ? -1 : count;
  }

  private synchronized void await(BooleanSupplier condition, long timeoutMillis)
      throws IOException {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (!isClosed && !condition.getAsBoolean()) {
      long leftNanos = deadlineNanos - System.nanoTime();
      if (leftNanos <= 0) {
        throw new SocketTimeoutException("the node did not answer in time");
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
  }

  void close() {
    synchronized (this) {
      isClosed = true;
      notifyAll();
    }
    wakeLoop.run();
  }
}
