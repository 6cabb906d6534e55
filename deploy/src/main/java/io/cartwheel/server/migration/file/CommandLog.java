package io.cartwheel.server.migration.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.RespInput;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads the commands of an append-only file, from an offset on. */
final class CommandLog implements Closeable {
  /**
   * @param isTooLarge whether an argument exceeded the limit; it is empty here
   */
  record Logged(List<byte[]> words, boolean isTooLarge) {
    String name() {
      return new String(words.get(0), ISO_8859_1).toUpperCase(Locale.ROOT);
    }
  }

  private final InputStream file;
  private final RespInput in;
  private final long start;
  private final int maxValueBytes;

  CommandLog(Path path, long start, int maxValueBytes) throws IOException {
    this.file = Channels.newInputStream(FileChannel.open(path).position(start));
    this.in = new RespInput(file);
    this.start = start;
    this.maxValueBytes = maxValueBytes;
  }

  long offset() {
    return start + in.offset();
  }

  /**
   * Null at the end of the file.
   *
   * @throws EOFException if the file ends within a command
   * @throws ProtocolException if what follows is no command
   */
  @Nullable Logged next() throws IOException {
    while (in.peek() == '#') {
      String unusedTimestamp = in.line();
    }
    if (in.peek() < 0) {
      return null;
    }
    long count = in.peek() == '*' ? in.arrayLength() : 0;
    List<byte[]> words = new ArrayList<>();
    boolean isTooLarge = false;
    while (words.size() < count) {
      try {
        words.add(word());
      } catch (TooLargeException e) {
        words.add(new byte[0]);
        isTooLarge = true;
      }
    }
    if (words.isEmpty()) {
      throw new ProtocolException("no command");
    }
    return new Logged(words, isTooLarge);
  }

  private byte[] word() throws IOException {
    if (in.read(maxValueBytes) instanceof Reply.Bulk word) {
      return word.bytes();
    }
    throw new ProtocolException("no string");
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
