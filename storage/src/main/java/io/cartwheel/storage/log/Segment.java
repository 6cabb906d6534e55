package io.cartwheel.storage.log;

import io.cartwheel.storage.log.LogFiles.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * One life of a file of the log. A file whose records the engine has is written over, which a disk
 * does faster than it appends; each life has a number of its own, ascending by one, which all its
 * records carry.
 *
 * <pre>
 * offset 0      magic (8 bytes), number (8), CRC-32C of both (4): the disk writes it whole
 * offset 4096   records, see {@link RecordFormat}
 * </pre>
 */
final class Segment {
  static final int HEADER_BYTES = 4096;
  private static final long MAGIC = 0x6377_6c6f_6700_0001L;
  private static final int IDENTITY_BYTES = 20;

  private final LogFile file;
  private final long number;
  private final long sequence;
  private long end = HEADER_BYTES;

  private Segment(LogFile file, long number, long sequence) {
    this.file = file;
    this.number = number;
    this.sequence = sequence;
  }

  /**
   * Begins a life of a file.
   *
   * @param sequence of its first record
   */
  static Segment begin(LogFile file, long number, long sequence) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putLong(number);
    header.putInt(RecordFormat.checksum(header.slice(0, 16)));
    Segment segment = new Segment(file, number, sequence);
    segment.write(header.clear(), 0);
    return segment;
  }

  long number() {
    return number;
  }

  /** The sequence of its first record. */
  long sequence() {
    return sequence;
  }

  /** Where the next record begins. */
  long end() {
    return end;
  }

  /** Moves the place where the next record begins. */
  void endAt(long offset) {
    end = offset;
  }

  void write(ByteBuffer bytes, long offset) throws IOException {
    file.write(bytes, offset);
  }

  /** As {@link LogFile#force}. */
  void force() throws IOException {
    file.force();
  }

  /** Durably removes what a failed write has left behind the last record. */
  void cutAtEnd() throws IOException {
    file.truncate(end);
    file.force();
  }

  /** The file, for its next life; without what a large batch took beyond the usual size. */
  LogFile file(long usualBytes) throws IOException {
    if (end > 2 * usualBytes) {
      file.truncate(usualBytes);
    }
    return file;
  }

  void close() throws IOException {
    file.close();
  }

  /**
   * The number that the beginning of a file gives.
   *
   * @return 0 where the file was being created when the power went; -1 where it is damaged
   */
  static long numberIn(ByteBuffer file) {
    if (file.limit() < IDENTITY_BYTES) {
      return 0;
    }
    long number = file.getLong(8);
    if (file.getLong(0) == MAGIC
        && number > 0
        && file.getInt(16) == RecordFormat.checksum(file.slice(0, 16))) {
      return number;
    }
    return file.getLong(0) == 0 && number == 0 && file.getInt(16) == 0 ? 0 : -1;
  }
}
