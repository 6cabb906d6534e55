package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.server.client.ErrorReplyException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * A connection to this node's port for clients, for the time of one HTTP request. It keeps only the
 * beginning of long strings, so a reply takes little memory whatever is stored.
 */
final class RespClient {
  /** Once the strings of a reply have so many bytes, each further one is cut very short. */
  private static final int REPLY_BYTES = 512 << 10;

  /** Enough for a cursor, an ID or a score. */
  private static final int MIN_STRING_BYTES = 64;

  /** Items beyond so many in one reply are dropped. Pages are far shorter. */
  private static final int REPLY_ITEMS = 16_384;

  private final InputStream in;
  private final OutputStream out;
  private long bytesLeft;
  private int itemsLeft;

  RespClient(InputStream in, OutputStream out) {
    this.in = new BufferedInputStream(in);
    this.out = new BufferedOutputStream(out);
  }

  /** For a command whose reply is short. */
  RespValue call(Object... words) throws IOException {
    return callKeeping(REPLY_BYTES, words);
  }

  /**
   * @param stringBytes how much is kept of each string in the reply
   */
  RespValue callKeeping(int stringBytes, Object... words) throws IOException {
    send(words);
    return receive(stringBytes);
  }

  /**
   * Queues a command.
   *
   * @param words byte arrays, or objects whose text has one char for each byte
   */
  void send(Object... words) throws IOException {
    out.write(("*" + words.length + "\r\n").getBytes(ISO_8859_1));
    for (Object word : words) {
      byte[] bytes = word instanceof byte[] raw ? raw : word.toString().getBytes(ISO_8859_1);
      out.write(("$" + bytes.length + "\r\n").getBytes(ISO_8859_1));
      out.write(bytes);
      out.write('\r');
      out.write('\n');
    }
  }

  /** The reply to the oldest command that has none yet. */
  RespValue receive(int stringBytes) throws IOException {
    out.flush();
    bytesLeft = REPLY_BYTES;
    itemsLeft = REPLY_ITEMS;
    return read(stringBytes);
  }

  /**
   * For a reply that is an array of strings: keeps the first and one other, both whole.
   *
   * @return only the first if there is none at the index
   */
  List<RespValue> callForFirstAnd(int index, Object... words) throws IOException {
    send(words);
    out.flush();
    int type = in.read();
    String line = readLine();
    if (type != '*') {
      throw new ErrorReplyException(line);
    }
    List<RespValue> kept = new ArrayList<>();
    for (int i = 0; i < Integer.parseInt(line); i++) {
      if (i == 0 || i == index) {
        kept.add(receive(Integer.MAX_VALUE));
      } else {
        receive(0);
      }
    }
    return kept;
  }

  /** Whether the last reply had more items than were kept. */
  boolean hasDroppedItems() {
    return itemsLeft < 0;
  }

  private RespValue read(int stringBytes) throws IOException {
    int type = in.read();
    String line = readLine();
    return switch (type) {
      case '-' -> throw new ErrorReplyException(line);
      case '*' -> readArray(Integer.parseInt(line), stringBytes);
      case '$' -> readString(Integer.parseInt(line), stringBytes);
      default -> new RespValue(line.getBytes(ISO_8859_1), line.length(), List.of());
    };
  }

  private RespValue readArray(int count, int stringBytes) throws IOException {
    List<RespValue> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      boolean isKept = itemsLeft-- > 0;
      RespValue item = read(stringBytes);
      if (isKept) {
        items.add(item);
      }
    }
    return new RespValue(new byte[0], 0, items);
  }

  private RespValue readString(int length, int stringBytes) throws IOException {
    if (length < 0) {
      return new RespValue(new byte[0], 0, List.of());
    }
    int kept = Math.min(length, bytesLeft > 0 ? stringBytes : MIN_STRING_BYTES);
    byte[] prefix = in.readNBytes(kept);
    bytesLeft -= kept;
    in.skipNBytes(length - kept + 2L);
    return new RespValue(prefix, length, List.of());
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the connection was closed");
      }
      line.append((char) next);
    }
    return line.toString().stripTrailing();
  }
}
