package io.cartwheel.server.migration.replica;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of bytes on disk, between the thread that receives from the source and the one
 * that applies. It holds a snapshot, which may be empty, and then commands.
 *
 * <p>The bytes are in segment files, each deleted once it is read. Nothing is synced: a spool does
 * not outlive its process, because only the position in the cluster says what has been applied.
 */
final class Spool implements Closeable {
  private static final int SEGMENTS = 16;

  /** A reader that keeps up gets short segments, so that its spool takes little space. */
  private static final long SHORT_SEGMENT_BYTES = 1 << 20;

  private static final long DISK_CHECK_BYTES = 1 << 20;
  private static final long DISK_RECHECK_MILLIS = 500;

  private record Segment(FileChannel file, long start) {}

  private final SpoolSpace space;
  private final Runnable onFull;
  private final Deque<Segment> segments = new ArrayDeque<>();
  private volatile long written;
  private volatile long read;
  private long diskCheckedAt = -DISK_CHECK_BYTES;
  private long snapshotEnd = Long.MAX_VALUE;
  private @Nullable IOException failure;

  /**
   * @param onFull told whenever the writer has to wait
   */
  Spool(SpoolSpace space, Runnable onFull) {
    this.space = space;
    this.onFull = onFull;
  }

  /** Appends bytes, after waiting for room. */
  synchronized void write(byte[] bytes, int length) throws IOException {
    while (failure == null && read < written && !hasRoomFor(length)) {
      onFull.run();
      await(DISK_RECHECK_MILLIS);
    }
    requireOpen();
    Segment last = segments.peekLast();
    long segmentBytes =
        Math.min(
            space.maxBytes() / SEGMENTS, read == written ? SHORT_SEGMENT_BYTES : Long.MAX_VALUE);
    if (last == null || written - last.start >= segmentBytes) {
      last = new Segment(newFile(), written);
      segments.add(last);
    }
    for (ByteBuffer rest = ByteBuffer.wrap(bytes, 0, length); rest.hasRemaining(); ) {
      long end = written;
      written = end + last.file.write(rest, end - last.start);
    }
    notifyAll();
  }

  /**
   * One segment is set aside for what is read and not yet deleted. So the writer goes on as soon as
   * the reader does, and the source's write does not time out while a whole segment is read.
   */
  private boolean hasRoomFor(int length) {
    if (written - read + length > space.maxBytes() - space.maxBytes() / SEGMENTS) {
      return false;
    } else if (written - diskCheckedAt >= DISK_CHECK_BYTES) {
      if (!space.hasDiskSpace().getAsBoolean()) {
        return false;
      }
      diskCheckedAt = written;
    }
    return true;
  }

  /** The file loses its name at once, so a killed process leaves nothing behind. */
  private FileChannel newFile() throws IOException {
    return FileChannel.open(
        Files.createTempFile(Files.createDirectories(space.directory()), "spool", ""),
        StandardOpenOption.READ,
        StandardOpenOption.WRITE,
        StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** What is written from now on is commands. */
  synchronized void endSnapshot() {
    snapshotEnd = written;
    notifyAll();
  }

  /** Reads up to the end of the snapshot. */
  InputStream snapshot() {
    return new Reader(true);
  }

  /** Reads on from there, and has no end. */
  InputStream commands() {
    return new Reader(false);
  }

  /** How many bytes wait to be read. It does not wait for the disk, so an event loop may ask. */
  long backlogBytes() {
    long readBefore = read;
    return written - readBefore;
  }

  /** Returns when there is something to read, or the time has passed. */
  synchronized void awaitBytes(long millis) throws IOException {
    if (failure == null && read == written) {
      await(millis);
    }
    requireOpen();
  }

  private synchronized int read(ByteBuffer into, boolean isSnapshot) throws IOException {
    while (failure == null && read == written && !(isSnapshot && read == snapshotEnd)) {
      await(0);
    }
    requireOpen();
    if (isSnapshot && read == snapshotEnd) {
      return -1;
    } else if (isSnapshot && snapshotEnd - read < into.remaining()) {
      into.limit(into.position() + (int) (snapshotEnd - read));
    }
    int count;
    while ((count = segments.getFirst().file.read(into, read - segments.getFirst().start)) < 0) {
      segments.removeFirst().file.close();
    }
    long before = read;
    read = before + count;
    notifyAll();
    return count;
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void await(long millis) throws InterruptedIOException {
    try {
      wait(millis);
    } catch (InterruptedException e) {
      throw new InterruptedIOException("cancelled");
    }
  }

  private void requireOpen() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }

  /** Drops the content. Both threads get the first such cause from then on. */
  synchronized void abort(IOException cause) throws IOException {
    failure = failure == null ? cause : failure;
    notifyAll();
    while (!segments.isEmpty()) {
      segments.removeFirst().file.close();
    }
  }

  @Override
  public void close() throws IOException {
    abort(new InterruptedIOException("cancelled"));
  }

  private final class Reader extends InputStream {
    private final boolean isSnapshot;

    Reader(boolean isSnapshot) {
      this.isSnapshot = isSnapshot;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return length == 0 ? 0 : Spool.this.read(ByteBuffer.wrap(bytes, offset, length), isSnapshot);
    }

    @Override
    public int available() {
      return (int) Math.min(Integer.MAX_VALUE, backlogBytes());
    }
  }
}
