package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Objects;

/**
 * Writes an RDB file that Redis 7.0 loads, or Redis 7.4 if a field of a hash expires. Keys may have
 * any size: a large one is spooled beside the file.
 */
public final class RdbWriter implements Closeable {
  private static final int BUFFER_BYTES = 64 << 10;

  private final Path directory;
  private final FileChannel file;
  private final OutputStream out;
  private int version = RdbVersion.REDIS_7_0;
  private int database = -1;

  /** Overwrites a file that exists. It is valid only after {@link #finish}. */
  public RdbWriter(Path path) throws IOException {
    this.directory = Objects.requireNonNull(path.toAbsolutePath().getParent());
    this.file =
        FileChannel.open(
            path,
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING);
    this.out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES);
    out.write(header());
  }

  private byte[] header() {
    return String.format(Locale.ROOT, "REDIS%04d", version).getBytes(ISO_8859_1);
  }

  /**
   * Appends a key. If reading its value throws, the file stays as it was.
   *
   * @return false if the value had no elements, and so was left out
   */
  public boolean write(RdbRecord.Key key) throws IOException {
    try (ValueWriter value = new ValueWriter(key.kind(), directory)) {
      value.addAll(key.value());
      if (value.isEmpty()) {
        return false;
      }
      RdbOutput head = new RdbOutput();
      if (key.database() != database) {
        database = key.database();
        head.u8(Opcodes.SELECT_DATABASE).length(database);
      }
      if (key.expiryMillis() != Part.NO_EXPIRY) {
        head.u8(Opcodes.EXPIRY_MILLIS).signed(key.expiryMillis(), Long.BYTES);
      }
      head.u8(value.type().code()).string(key.name()).drainTo(out);
      value.writeTo(out);
      version = Math.max(version, value.type().writtenVersion());
      return true;
    }
  }

  /** Appends a library of Redis Functions. */
  public void write(RdbRecord.Library library) throws IOException {
    new RdbOutput().u8(Opcodes.FUNCTION).string(library.code()).drainTo(out);
  }

  /** The version that the keys so far need. */
  public int version() {
    return version;
  }

  /**
   * Completes the file and forces it to the disk. The version in the header is known only now, so
   * the checksum is computed by reading the file back.
   */
  public void finish() throws IOException {
    out.write(Opcodes.END);
    out.flush();
    file.position(0);
    out.write(header());
    out.flush();
    InputStream written = Channels.newInputStream(file.position(0));
    byte[] buffer = new byte[BUFFER_BYTES];
    long checksum = 0;
    for (int count = written.read(buffer); count >= 0; count = written.read(buffer)) {
      checksum = Crc64.update(checksum, buffer, 0, count);
    }
    new RdbOutput().signed(checksum, Long.BYTES).drainTo(out);
    out.flush();
    file.force(true);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
