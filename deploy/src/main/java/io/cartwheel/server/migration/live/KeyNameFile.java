package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.sink.SortSpace;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The set of a snapshot's keys, in a temporary file of 24 bytes per key. For one thread.
 *
 * <p>The keys' 64-bit hashes are first appended to the file. The first lookup knows their number,
 * and builds a half-full hash table with linear probing behind them. A collision can make an absent
 * key seem present, but never the reverse, so it cannot cause a deletion.
 */
public final class KeyNameFile implements FullCopy.Source, Closeable {
  private static final int BUFFER_BYTES = 64 << 10;

  /** An unwritten part of a file reads as zeros, so no key has this hash. */
  private static final long FREE = 0;

  /** The file could not be written or read, so nothing is known about any key. */
  static final class UnusableException extends IOException {
    private static final long serialVersionUID = 1;

    UnusableException(IOException cause) {
      super("cannot store the names of the source's keys: " + FailureText.of(cause), cause);
    }
  }

  private final SortSpace space;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private final ByteBuffer slot = ByteBuffer.allocate(Long.BYTES);
  private @Nullable FileChannel file;
  private @Nullable IOException failure;
  private long appendedBytes;

  /** The size of the hash table; 0 until it is built. */
  private long slots;

  public KeyNameFile(SortSpace space) {
    this.space = space;
  }

  /**
   * Must precede all lookups. A failure waits for those, since the copy can do without the file.
   */
  public void add(int database, byte[] name) {
    if (failure == null && !buffer.putLong(hashOf(database, name)).hasRemaining()) {
      try {
        appendBuffer();
      } catch (IOException e) {
        failure = e;
      }
    }
  }

  @Override
  public List<byte[]> absent(int database, List<byte[]> names) throws IOException {
    if (failure == null) {
      try {
        return lookUp(database, names);
      } catch (IOException e) {
        failure = e;
      }
    }

    Retries.checkCancelled(); // An interrupt closes the channel.
    throw new UnusableException(failure);
  }

  private List<byte[]> lookUp(int database, List<byte[]> names) throws IOException {
    if (slots == 0) {
      buildTable();
    }
    List<byte[]> absent = new ArrayList<>();
    for (byte[] name : names) {
      long unusedOffset = probe(hashOf(database, name));
      if (slot.getLong(0) == FREE) {
        absent.add(name);
      }
    }
    return absent;
  }

  private static long hashOf(int database, byte[] name) {
    long hash = KeyName.of(database, name).hash();
    return hash == FREE ? 1 : hash;
  }

  private void appendBuffer() throws IOException {
    requireSpace();
    write(buffer.flip(), appendedBytes);
    appendedBytes += buffer.limit();
    buffer.clear();
  }

  private void buildTable() throws IOException {
    appendBuffer();
    slots = 2 * appendedBytes / Long.BYTES + 1;
    write(slot.clear().putLong(0, FREE), offsetOf(slots - 1));
    for (long offset = 0; offset < appendedBytes; offset += BUFFER_BYTES) {
      requireSpace();
      read(buffer.clear().limit((int) Math.min(BUFFER_BYTES, appendedBytes - offset)), offset);
      for (buffer.flip(); buffer.hasRemaining(); ) {
        long hash = buffer.getLong();
        long place = probe(hash);
        write(slot.clear().putLong(0, hash), place);
      }
    }
  }

  /** Loads the first slot that has the hash or is free, and returns its offset. */
  private long probe(long hash) throws IOException {
    for (long index = Math.floorMod(hash, slots); ; index = (index + 1) % slots) {
      read(slot.clear(), offsetOf(index));
      if (slot.getLong(0) == hash || slot.getLong(0) == FREE) {
        return offsetOf(index);
      }
    }
  }

  private long offsetOf(long index) {
    return appendedBytes + index * Long.BYTES;
  }

  private void requireSpace() throws IOException {
    if (!space.hasDiskSpace().getAsBoolean()) {
      throw new IOException("the disk is almost full");
    }
  }

  private void read(ByteBuffer bytes, long offset) throws IOException {
    while (bytes.hasRemaining()) {
      if (file().read(bytes, offset + bytes.position()) < 0) {
        throw new EOFException("the temporary file has been truncated");
      }
    }
  }

  private void write(ByteBuffer bytes, long offset) throws IOException {
    while (bytes.hasRemaining()) {
      file().write(bytes, offset + bytes.position());
    }
  }

  private FileChannel file() throws IOException {
    if (file == null) {
      file =
          FileChannel.open(
              Files.createTempFile(space.directory(), "names", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    return file;
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
