package io.cartwheel.resp.rdb;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Collects bytes in memory and, beyond a megabyte, in a temporary file. */
public final class Spool implements Closeable {
  private static final int MEMORY_BYTES = 1 << 20;

  private final @Nullable Path directory;
  private RdbOutput recent = new RdbOutput();
  private @Nullable FileChannel file;

  /**
   * @param directory for the file; null to keep everything in memory
   */
  public Spool(@Nullable Path directory) {
    this.directory = directory;
  }

  /** Where to append the next piece. */
  public RdbOutput output() throws IOException {
    if (directory != null && recent.sizeBytes() > MEMORY_BYTES) {
      if (file == null) {
        file =
            FileChannel.open(
                Files.createTempFile(directory, ".spool-", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      Channels.newOutputStream(file).write(recent.toBytes());
      recent = new RdbOutput();
    }
    return recent;
  }

  /** All that was appended; to be called once. */
  public InputStream input() throws IOException {
    InputStream end = new ByteArrayInputStream(recent.toBytes());
    return file == null
        ? end
        : new SequenceInputStream(Channels.newInputStream(file.position(0)), end);
  }

  /** The same, for decoding. */
  RdbInput decoder() throws IOException {
    return file == null
        ? new RdbInput(recent.toBytes(), recent.sizeBytes(), Integer.MAX_VALUE)
        : new RdbInput(input(), Integer.MAX_VALUE);
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
