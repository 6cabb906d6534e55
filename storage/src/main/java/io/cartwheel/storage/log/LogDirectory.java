package io.cartwheel.storage.log;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DiskFullException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A log's files in the directory {@code log} of an engine's data directory, and its mark in the
 * file {@code LOG} beside that. Other files there are somebody else's.
 */
final class LogDirectory implements LogFiles {
  private static final String FILES = "log";
  private static final String MARK = "LOG";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

  private final Path dataDirectory;
  private final Path directory;
  private volatile boolean isMade;

  LogDirectory(Path dataDirectory) {
    this.dataDirectory = dataDirectory;
    this.directory = dataDirectory.resolve(FILES);
  }

  private Path path(long number) {
    return directory.resolve(Long.toString(number));
  }

  @Override
  public List<Long> numbers() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> NUMBER.matcher(name).matches())
          .map(Long::valueOf)
          .sorted()
          .toList();
    }
  }

  @Override
  public LogFile create(long number) throws IOException {
    if (!isMade) {
      // Once: if it disappears later, the log must not go on without what was in it.
      Files.createDirectories(directory);
      isMade = true;
    }
    try {
      return new OpenFile(
          dataDirectory,
          FileChannel.open(
              path(number),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE,
              StandardOpenOption.TRUNCATE_EXISTING));
    } catch (IOException e) {
      throw classified(dataDirectory, e);
    }
  }

  @Override
  public ByteBuffer beginning(long number, int bytes) throws IOException {
    try (InputStream in = Files.newInputStream(path(number))) {
      return ByteBuffer.wrap(in.readNBytes(bytes));
    }
  }

  @Override
  public ByteBuffer read(long number, ByteBuffer spare) throws IOException {
    try (FileChannel channel = FileChannel.open(path(number), StandardOpenOption.READ)) {
      channel.force(false);
      int size = Math.toIntExact(channel.size());
      // Not on the heap, which may have little room beside the rows.
      ByteBuffer buffer = spare.capacity() < size ? ByteBuffer.allocateDirect(size) : spare;
      buffer.clear().limit(size);
      while (buffer.hasRemaining() && channel.read(buffer) >= 0) {}
      return buffer.flip();
    }
  }

  @Override
  public void delete(long number) throws IOException {
    Files.delete(path(number));
  }

  @Override
  public void clear() throws IOException {
    for (long number : numbers()) {
      delete(number);
    }
    try {
      Files.deleteIfExists(directory);
    } catch (FileSystemException e) {
      // A disk of its own, or something else is in there: it may stay.
    }
  }

  @Override
  public void forceNames() throws IOException {
    if (Files.isDirectory(directory)) {
      DataDirectory.syncDirectory(directory);
    }
  }

  @Override
  public String nameOf(long number) {
    return path(number).toString();
  }

  @Override
  public long usableBytes() throws IOException {
    return Files.getFileStore(dataDirectory).getUsableSpace();
  }

  @Override
  public @Nullable String mark() throws IOException {
    Path file = dataDirectory.resolve(MARK);
    return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : null;
  }

  @Override
  public void setMark(@Nullable String text) throws IOException {
    if (text != null) {
      try {
        DataDirectory.replace(dataDirectory, MARK, text);
      } catch (IOException e) {
        throw classified(dataDirectory, e);
      }
    } else if (Files.deleteIfExists(dataDirectory.resolve(MARK))) {
      DataDirectory.syncDirectory(dataDirectory);
    }
  }

  /**
   * Tells a full disk from other failures. Java has no error numbers, and the system's message may
   * be translated, so the free space is looked at too.
   */
  private static IOException classified(Path dataDirectory, IOException failure) {
    String message = String.valueOf(failure.getMessage());
    boolean isFull =
        message.contains("No space left on device")
            || message.contains("Disk quota exceeded")
            || !DiskFullException.hasRoom(dataDirectory, 1);
    return isFull ? new NoSpaceException(failure) : failure;
  }

  /**
   * A channel that an interrupted thread uses closes itself, for all. So its interrupt has to wait;
   * one that comes meanwhile cannot, and who has threads here must not interrupt them.
   */
  private record OpenFile(Path dataDirectory, FileChannel channel) implements LogFile {
    @Override
    public void write(ByteBuffer bytes, long offset) throws IOException {
      boolean interrupted = Thread.interrupted();
      try {
        long at = offset;
        while (bytes.hasRemaining()) {
          at += channel.write(bytes, at);
        }
      } catch (IOException e) {
        throw classified(dataDirectory, e);
      } finally {
        restore(interrupted);
      }
    }

    @Override
    public void force() throws IOException {
      boolean interrupted = Thread.interrupted();
      try {
        channel.force(false);
      } finally {
        restore(interrupted);
      }
    }

    private static void restore(boolean interrupted) {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      channel.truncate(sizeBytes);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
