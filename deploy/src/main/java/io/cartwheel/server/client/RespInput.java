package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.TooLargeException;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Reads RESP2 from a socket or an append-only file. Throws {@link EOFException} if the stream ends
 * within a value, and {@link ProtocolException} for anything that is not RESP2.
 */
public final class RespInput {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MAX_LINE_BYTES = 64 << 10;
  private static final int MAX_DEPTH = 16;

  private final InputStream source;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private int position;
  private int limit;
  private long bufferOffset;

  public RespInput(InputStream source) {
    this.source = source;
  }

  /** How many bytes have been consumed. */
  public long offset() {
    return bufferOffset + position;
  }

  /** The next byte, which stays unread; -1 at the end. */
  public int peek() throws IOException {
    if (position == limit) {
      int count = Math.max(0, source.read(buffer));
      bufferOffset += limit;
      position = 0;
      limit = count;
    }
    return position < limit ? buffer[position] & 0xff : -1;
  }

  private int next() throws IOException {
    int next = peek();
    if (next < 0) {
      throw new EOFException("the connection was closed");
    }
    position++;
    return next;
  }

  /** Whether a byte can be read without waiting. */
  public boolean isReady() throws IOException {
    return position < limit || source.available() > 0;
  }

  /** Reads one or more raw bytes, and returns their number. */
  public int bytes(byte[] into, int offset, int maxLength) throws IOException {
    next();
    position--;
    int count = Math.min(limit - position, maxLength);
    System.arraycopy(buffer, position, into, offset, count);
    position += count;
    return count;
  }

  /** The next line after the bare line feeds with which a master keeps a waiting replica alive. */
  public String lineAfterKeepAlives() throws IOException {
    while (peek() == '\n') {
      position++;
    }
    return line();
  }

  /** The rest of a line, without its end. */
  public String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = next(); next != '\r'; next = next()) {
      require(line.size() < MAX_LINE_BYTES);
      line.write(next);
    }
    require(next() == '\n');
    return line.toString(UTF_8);
  }

  /** Reads the head of an array, whose items the caller then reads; returns their number. */
  public long arrayLength() throws IOException {
    int type = next();
    if (type == '-') {
      throw new ErrorReplyException(line());
    }
    require(type == '*');
    return number();
  }

  /**
   * @param maxBytes for all strings of the value together, and a little for each item of an array
   * @throws TooLargeException if the value exceeds that; all of it has been consumed then
   */
  public Reply read(int maxBytes) throws IOException {
    WholeReply builder = new WholeReply(maxBytes);
    Reply reply = read(builder);
    builder.requireWhole();
    return reply;
  }

  /** Reads one value, of which the builder keeps what it wants. */
  public <T> T read(ValueBuilder<T> builder) throws IOException {
    return read(builder, 0);
  }

  private <T> T read(ValueBuilder<T> builder, int depth) throws IOException {
    int type = next();
    require("+-:$*".indexOf(type) >= 0 && depth < MAX_DEPTH);
    if (type == '+' || type == '-') {
      return builder.scalar(type == '+' ? new Reply.Simple(line()) : new Reply.Error(line()));
    }
    long number = number();
    if (type == ':' || number < 0) {
      return builder.scalar(type == ':' ? Reply.integer(number) : Reply.NULL);
    } else if (type == '$') {
      return builder.string(string(number, builder.bytesToKeep(number)), number);
    }
    List<T> items = new ArrayList<>();
    for (long i = 0; i < number; i++) {
      boolean isKept = builder.keepsItem();
      T item = read(builder, depth + 1);
      if (isKept) {
        items.add(item);
      }
    }
    return builder.array(items);
  }

  private byte[] string(long length, int keptBytes) throws IOException {
    byte[] kept = new byte[keptBytes];
    for (long done = 0; done < length; ) {
      next();
      position--;
      int count = (int) Math.min(limit - position, length - done);
      if (done < keptBytes) {
        System.arraycopy(
            buffer, position, kept, (int) done, Math.min(count, keptBytes - (int) done));
      }
      position += count;
      done += count;
    }
    require(next() == '\r' && next() == '\n');
    return kept;
  }

  private long number() throws IOException {
    OptionalLong number = RedisNumbers.parseLong(line().getBytes(UTF_8));
    require(number.isPresent());
    return number.getAsLong();
  }

  private static void require(boolean condition) throws ProtocolException {
    if (!condition) {
      throw new ProtocolException("the reply is not in the Redis protocol");
    }
  }
}
