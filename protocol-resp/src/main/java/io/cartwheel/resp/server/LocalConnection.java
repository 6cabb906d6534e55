package io.cartwheel.resp.server;

import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * A client's end of a connection from within the process. It has a session like any other, with the
 * same limits and back-pressure, but needs no port. Its streams block, as a socket's do; one thread
 * may read while another writes, and any may close it.
 */
public final class LocalConnection implements Closeable {
  private final BytePipe requests;
  private final BytePipe replies;
  private final long timeoutMillis;

  LocalConnection(BytePipe requests, BytePipe replies, long timeoutMillis) {
    this.requests = requests;
    this.replies = replies;
    this.timeoutMillis = timeoutMillis;
  }

  public InputStream input() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        return length == 0 ? 0 : replies.take(into, offset, length, timeoutMillis);
      }

      @Override
      public int available() {
        return replies.size();
      }
    };
  }

  public OutputStream output() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] from, int offset, int length) throws IOException {
        requests.put(Unpooled.wrappedBuffer(from, offset, length), timeoutMillis);
      }
    };
  }

  @Override
  public void close() {
    requests.close();
    replies.close();
  }
}
