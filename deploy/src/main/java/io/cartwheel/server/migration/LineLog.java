package io.cartwheel.server.migration;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** A file of JSON lines that a job writes. For one thread. */
final class LineLog implements Closeable {
  /** The file shares its disk with the node's data. */
  private static final long MAX_CHARS = 256 << 20;

  private final Writer out;
  private long chars;

  LineLog(Path path, boolean appends) throws IOException {
    Files.createDirectories(Objects.requireNonNull(path.getParent()));
    this.out =
        Files.newBufferedWriter(
            path,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            appends ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING);
    this.chars = Files.size(path);
  }

  boolean hasRoomFor(String line) {
    return chars + line.length() < MAX_CHARS;
  }

  /**
   * @throws UncheckedIOException if the line cannot be written, which ends the job
   */
  void append(String line) {
    try {
      if (!hasRoomFor(line)) {
        throw new IOException("too many keys are affected to list them all");
      }
      chars += line.length() + 1;
      out.append(line).append('\n').flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
