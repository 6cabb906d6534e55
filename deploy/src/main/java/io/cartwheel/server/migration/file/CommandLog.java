package io.cartwheel.server.migration.file;

import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.RespInput;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the commands of an append-only file, from an offset on. */
final class CommandLog implements Closeable {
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
  @Nullable LoggedCommand next() throws IOException {
    while (in.peek() == '#') {
      String unusedTimestamp = in.line();
    }
    return in.peek() < 0 ? null : LoggedCommand.read(in, maxValueBytes);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
