package io.cartwheel.server.migration.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.rdb.RdbException;
import io.cartwheel.resp.rdb.RdbReader;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Report;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * A file that has been read to its end and found sound: a snapshot, commands, or a snapshot that
 * commands follow. A snapshot alone can be gzipped; all three sizes are then the compressed size.
 *
 * @param snapshotBytes 0 if it starts with commands
 * @param soundBytes up to the end of the last whole command or transaction
 */
record SavedFile(Path path, long snapshotBytes, long soundBytes, long sizeBytes) {
  private static final int MAGIC_BYTES = 6;
  private static final int END_MARK_BYTES = 40;
  private static final byte[] GZIP_MAGIC = {0x1f, (byte) 0x8b};
  private static final int GZIP_BUFFER_BYTES = 64 << 10;

  /** Takes the records of a snapshot. */
  @FunctionalInterface
  interface RecordVisitor {
    void visit(RdbRecord record) throws IOException;
  }

  /**
   * Decodes the whole file. A checksum comes last, so damage would otherwise show only after the
   * damaged keys have been imported.
   *
   * @param mayBeCut whether an incomplete command at the end is normal: a crash leaves one in the
   *     file that was being written, and so does copying it
   * @throws IOException that names the file and the offset of any damage
   */
  static SavedFile check(Path path, boolean mayBeCut, int maxValueBytes, Report report)
      throws IOException {
    if (isGzipped(path)) {
      return checkGzipped(path, maxValueBytes, report);
    }
    long sizeBytes;
    long snapshotBytes = 0;
    if (startsWithSnapshot(path)) {
      snapshotBytes = readSnapshot(path, maxValueBytes, report, SavedFile::decode);
      if (isEndMark(textAt(path, snapshotBytes))) {
        return new SavedFile(path, snapshotBytes, snapshotBytes, snapshotBytes);
      }
    }
    long soundBytes = snapshotBytes;
    try (CommandLog log = new CommandLog(path, snapshotBytes, maxValueBytes)) {
      long offset = snapshotBytes;
      try {
        boolean isInTransaction = false;
        for (LoggedCommand command = log.next(); command != null; command = log.next()) {
          Retries.checkCancelled();
          String name = command.name();
          isInTransaction = name.equals("MULTI") || (isInTransaction && !name.equals("EXEC"));
          report.advance(0, log.offset() - offset);
          offset = log.offset();
          soundBytes = isInTransaction ? soundBytes : offset;
        }
        sizeBytes = isInTransaction ? log.offset() : soundBytes;
      } catch (EOFException e) {
        sizeBytes = log.offset();
      } catch (ProtocolException e) {
        throw damaged(
            path,
            (offset == 0 ? "neither an RDB header nor" : "not") + " a command at offset " + offset);
      }
    }
    if (soundBytes < sizeBytes && !mayBeCut) {
      throw damaged(path, "an incomplete command or transaction at offset " + soundBytes);
    }
    return new SavedFile(path, snapshotBytes, soundBytes, sizeBytes);
  }

  private static SavedFile checkGzipped(Path path, int maxValueBytes, Report report)
      throws IOException {
    try {
      if (startsWithSnapshot(path)) {
        // Reading to the end also verifies gzip's checksum.
        String rest = textAt(path, readSnapshot(path, maxValueBytes, report, SavedFile::decode));
        if (rest.isEmpty() || isEndMark(rest)) {
          long bytes = Files.size(path);
          return new SavedFile(path, bytes, bytes, bytes);
        }
      }
    } catch (EOFException e) {
      throw damaged(path, "its gzip data is cut off");
    } catch (ZipException e) {
      throw damaged(path, "its gzip data is damaged (" + e.getMessage() + ")");
    }
    throw damaged(path, "it is gzipped, but not a single RDB file; unpack it first");
  }

  private static boolean isGzipped(Path path) throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return Arrays.equals(in.readNBytes(GZIP_MAGIC.length), GZIP_MAGIC);
    }
  }

  private static InputStream unpacked(Path path, InputStream stored) throws IOException {
    return isGzipped(path) ? new GZIPInputStream(stored, GZIP_BUFFER_BYTES) : stored;
  }

  private static boolean startsWithSnapshot(Path path) throws IOException {
    try (InputStream stored = Files.newInputStream(path);
        InputStream in = unpacked(path, stored)) {
      return RdbReader.isRdb(in.readNBytes(MAGIC_BYTES));
    }
  }

  /**
   * Whether the rest of the file is the mark that ends a diskless transfer. {@code redis-cli --rdb
   * -} cannot truncate its output, and so leaves the mark there.
   */
  private static boolean isEndMark(String rest) {
    return rest.length() == END_MARK_BYTES && rest.matches("[0-9a-f]+");
  }

  /** Reads enough from an offset on to tell an end mark from anything longer. */
  private static String textAt(Path path, long offset) throws IOException {
    try (InputStream stored = Files.newInputStream(path);
        InputStream in = unpacked(path, stored)) {
      in.skipNBytes(offset);
      return new String(in.readNBytes(END_MARK_BYTES + 1), ISO_8859_1);
    }
  }

  private static void decode(RdbRecord record) throws IOException {
    try {
      while (record instanceof RdbRecord.Key key && key.value().next() != null) {
        Retries.checkCancelled();
      }
    } catch (TooLargeException reportedWhenImported) {
      // The file is sound nevertheless.
    }
  }

  boolean hasCommands() {
    return soundBytes > snapshotBytes;
  }

  /** Visits the records of the snapshot, if there is one, and advances the progress by bytes. */
  void readSnapshot(int maxValueBytes, Report report, RecordVisitor visitor) throws IOException {
    if (snapshotBytes > 0) {
      long unusedLength = readSnapshot(path, maxValueBytes, report, visitor);
    }
  }

  /** Returns the length of the snapshot. */
  private static long readSnapshot(
      Path path, int maxValueBytes, Report report, RecordVisitor visitor) throws IOException {
    try (InputStream stored = new ProgressInput(Files.newInputStream(path), report);
        InputStream in = unpacked(path, stored)) {
      RdbReader reader = new RdbReader(in, maxValueBytes);
      reader.versionWarning().ifPresent(report::warn);
      for (RdbRecord record = reader.next(); record != null; record = reader.next()) {
        visitor.visit(record);
        report.advance(record instanceof RdbRecord.Key ? 1 : 0, 0);
      }
      return reader.offset();
    } catch (RdbException e) {
      throw damaged(path, String.valueOf(e.getMessage()));
    }
  }

  private static IOException damaged(Path path, String what) {
    return new IOException(path + " cannot be read: " + what);
  }

  /** Counts bytes and not keys, so that the progress moves within a large key too. */
  private static final class ProgressInput extends FilterInputStream {
    private final Report report;

    ProgressInput(InputStream in, Report report) {
      super(in);
      this.report = report;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      Retries.checkCancelled();
      int count = super.read(bytes, offset, length);
      report.advance(0, Math.max(0, count));
      return count;
    }
  }
}
