package io.cartwheel.storage.log;

import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.log.RecordFormat.Header;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log that a process has left, record by record, and judges where it ends.
 *
 * <p>The end is where the next record is not there. That is how a killed process leaves the log,
 * and how a loss of power does, which may take any part of what was not synced: the log ends at the
 * first gap, though later records may be there. But where one of these knows that what is missing
 * had been synced, something is wrong with the disk. To drop synced writes silently, with
 * everything after them, is not for us to decide: the opening is refused.
 */
final class LogReplay {
  private static final long FIRST_NUMBER_LIMIT = 1L << 58;

  private final LogFiles files;
  private final Path dataDirectory;
  private final LogSettings settings;
  private final Consumer<WriteBatch> batches;

  /** The files of the segments that are needed, by the number of the segment. */
  private final Map<Long, Long> segments = new TreeMap<>();

  private ByteBuffer buffer = ByteBuffer.allocateDirect(0);

  /** Set by {@link #run}. */
  @SuppressWarnings("NullAway.Init")
  private LogMark mark;

  /** The sequence of the next record that is to be there. */
  private long expected;

  /** Where it is missing, though there are later ones; or null. */
  private @Nullable String gap;

  /**
   * @param dataDirectory for messages
   * @param batches gets them in order
   */
  LogReplay(
      LogFiles files, Path dataDirectory, LogSettings settings, Consumer<WriteBatch> batches) {
    this.files = files;
    this.dataDirectory = dataDirectory;
    this.settings = settings;
    this.batches = batches;
  }

  /**
   * Hands over every batch that the engine may lack.
   *
   * @return a number that no segment and no file has had
   * @throws StorageException in one line, where the log is damaged
   */
  long run() throws IOException {
    LogMark left = LogMark.read(files, dataDirectory);
    if (left == null) {
      if (files.mark() == null && hasRecords()) {
        report("its write log has records, but the file LOG is missing");
      }
      // The segments are of a log that was being begun or removed: the engine has had it all.
      SegmentedLog.delete(files);
      // Nobody can guess it, and store a value that looks like a record.
      return new SplittableRandom().nextLong(1, FIRST_NUMBER_LIMIT);
    }
    mark = left;
    long last = findSegments();
    expected = mark.sequence();
    if (!segments.containsKey(mark.segment())) {
      report("segment " + mark.segment() + " of its log is missing");
      return last + 1;
    }
    files.forceNames();
    for (Map.Entry<Long, Long> segment : segments.entrySet()) {
      if (!replay(segment.getKey(), segment.getValue())) {
        break;
      }
    }
    return last + 1;
  }

  private boolean hasRecords() throws IOException {
    for (long file : files.numbers()) {
      ByteBuffer first = files.beginning(file, Segment.HEADER_BYTES + RecordFormat.HEADER_BYTES);
      if (Header.at(first, Segment.HEADER_BYTES, Segment.numberIn(first)) != null) {
        return true;
      }
    }
    return false;
  }

  private long findSegments() throws IOException {
    long last = mark.segment();
    for (long file : files.numbers()) {
      long number = Segment.numberIn(files.beginning(file, Segment.HEADER_BYTES));
      last = Math.max(last, file);
      if (number < 0) {
        report("the beginning of " + files.nameOf(file));
      } else if (number >= mark.segment()) {
        segments.put(number, file);
        last = Math.max(last, number);
      }
    }
    return last;
  }

  /** Hands over what is in a segment; false where the log ends there for good. */
  private boolean replay(long number, long file) throws IOException {
    // What is not on the disk yet must not come to the engine: when the power goes now, that might
    // keep what came after something that is lost.
    buffer = files.read(file, buffer);
    ByteBuffer bytes = buffer;
    int at = Segment.HEADER_BYTES;
    while (true) {
      Found next = nextRecord(bytes, at, number);
      if (next == null) {
        return true;
      }
      int found = next.at;
      Header header = next.header;
      if (gap == null && (found > at || header.sequence() != expected)) {
        if (settings.opensDamaged()) {
          return false;
        }
        gap =
            found > at
                ? "a record before byte " + found + " of " + files.nameOf(file)
                : "the end of the segment before " + files.nameOf(file);
      }
      if (gap != null && header.synced() >= expected) {
        report(gap);
        return false;
      }
      if (gap == null) {
        batches.accept(batch(bytes, found, header));
        expected++;
      }
      at = (int) RecordFormat.aligned(found + RecordFormat.HEADER_BYTES + header.bodyBytes());
    }
  }

  /** A whole record, by where it begins. */
  private record Found(int at, Header header) {}

  /** The next whole record of the segment, at {@code from} or later; or null. */
  private static @Nullable Found nextRecord(ByteBuffer bytes, int from, long segment) {
    for (int at = from; at <= bytes.limit() - RecordFormat.HEADER_BYTES; at += 8) {
      Header header = Header.at(bytes, at, segment);
      if (header != null
          && header.bodyBytes() <= bytes.limit() - at - RecordFormat.HEADER_BYTES
          && header.bodyChecksum()
              == RecordFormat.checksum(
                  bytes.slice(at + RecordFormat.HEADER_BYTES, header.bodyBytes()))) {
        return new Found(at, header);
      }
    }
    return null;
  }

  private WriteBatch batch(ByteBuffer bytes, int at, Header header) {
    byte[] body = new byte[header.bodyBytes()];
    bytes.get(at + RecordFormat.HEADER_BYTES, body);
    return WriteBatch.of(mark.tables(), body);
  }

  private void report(String what) {
    if (!settings.opensDamaged()) {
      throw new StorageException(
          dataDirectory + " is damaged: " + what + "; " + settings.adviceWhenDamaged());
    }
  }
}
