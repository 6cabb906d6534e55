package io.cartwheel.storage.log;

import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.log.LogFiles.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

/**
 * The log as it is written: batches one after another in {@link Segment}s, one write for each.
 *
 * <p>Safe for use by all threads. Appends are one at a time; a sync does not hold them up, and one
 * sync serves all who wait for it. After an {@link IOException} nobody knows what the disk kept,
 * and it must not be used any more; except after a {@link NoSpaceException}, which changes nothing.
 */
final class SegmentedLog implements AutoCloseable {
  /** A segment, which ends with the batch that fills it, is read into one buffer. */
  private static final long BATCH_LIMIT_BYTES = 1_900_000_000;

  /** No file is made before it is needed unless this many would find room on the disk. */
  private static final int AMPLE_SEGMENTS = 8;

  /** A new file is synced in such pieces. */
  private static final int PIECE_BYTES = 1 << 20;

  /**
   * And it is filled in these. Linux keeps a file's bytes in units as long as the writes that first
   * brought them, and each later write looks at all blocks of its unit.
   */
  private static final int UNIT_BYTES = 32 << 10;

  private final LogFiles files;
  private final List<Table> tables;
  private final long segmentBytes;
  private final RecordWriter writer = new RecordWriter();

  /** With records that the engine may lack, in order; the last is written to. */
  private final Deque<Segment> needed = new ArrayDeque<>();

  /** Files to be written over. */
  private final Deque<LogFile> free = new ArrayDeque<>();

  /** The names of all open files. */
  private final IdentityHashMap<LogFile, Long> names = new IdentityHashMap<>();

  /** Whether the last append or roll found the disk full. */
  private boolean isDiskFull;

  /** The first segment that the engine may lack; ahead of the mark if that found no space. */
  private volatile long firstNeeded;

  private long nextFile;

  /** The last segment for whose successor a file was made, or was not because of the disk. */
  private long preparedAfter;

  /** In which something may not be on the disk, in order; the last is written to. */
  private final List<Segment> unsynced = new ArrayList<>();

  /** Whether a file was made whose name may not be on the disk. */
  private boolean namesUnsynced;

  private final Object syncing = new Object();

  /** Whether a sync is under way, or has failed. */
  private boolean unsure;

  /** The sequence of the last record; changed while appending only. */
  private volatile long written;

  /** Up to this sequence everything is on the disk; changed while syncing only. */
  private volatile long synced;

  /**
   * Begins an empty log, in place of one that the engine has all of.
   *
   * @param number of its first segment and its first file; higher than any there ever was
   */
  SegmentedLog(LogFiles files, List<Table> tables, long number, long segmentBytes)
      throws IOException {
    this.files = files;
    this.tables = tables;
    this.segmentBytes = segmentBytes;

    this.nextFile = number;
    List<Long> obsolete = new ArrayList<>(files.numbers());
    obsolete.remove(nextFile);
    begin(Segment.begin(newFile(), number, 1));
    trim(number);
    for (long file : obsolete) {
      files.delete(file);
    }
    files.forceNames();
  }

  /** Removes a log that the engine has all of. */
  static void delete(LogFiles files) throws IOException {
    if (!files.numbers().isEmpty()) {
      files.setMark(LogMark.REMOVED);
    }
    files.clear();
    files.forceNames();
    files.setMark(null);
  }

  /** Writes a batch; the end of the process does not lose it then. */
  synchronized void append(WriteBatch batch) throws IOException {
    if (batch.end() > BATCH_LIMIT_BYTES) {
      throw new IllegalArgumentException("a batch of more than " + BATCH_LIMIT_BYTES + " bytes");
    }
    if (isDiskFull && files.usableBytes() < batch.end() + PIECE_BYTES) {
      throw new NoSpaceException(null);
    }
    if (needed.getLast().end() >= segmentBytes) {
      roll();
    }
    try {
      writer.write(needed.getLast(), batch, written + 1, synced);
    } catch (NoSpaceException e) {
      isDiskFull = true;
      needed.getLast().cutAtEnd();
      throw e;
    }
    isDiskFull = false;
    written++;
  }

  /**
   * Begins a segment: all that was appended is in those before it.
   *
   * @return its number
   */
  synchronized long roll() throws IOException {
    long number = needed.getLast().number() + 1;
    LogFile file = null;
    try {
      file = free.isEmpty() ? newFile() : free.remove();
      begin(Segment.begin(file, number, written + 1));
    } catch (NoSpaceException e) {
      isDiskFull = true;
      if (file != null) {
        delete(file);
      }
      throw e;
    }
    return number;
  }

  private void begin(Segment segment) {
    needed.add(segment);
    unsynced.add(segment);
  }

  /** A name is not given twice. */
  private synchronized LogFile newFile() throws IOException {
    namesUnsynced = true;
    long name = nextFile++;
    LogFile file = files.create(name);
    names.put(file, name);
    return file;
  }

  private void delete(LogFile file) throws IOException {
    long name;
    synchronized (this) {
      name = Objects.requireNonNull(names.remove(file));
    }
    file.close();
    files.delete(name);
  }

  /** Deletes the files that are kept for reuse. Not at the same time as {@link #trim}. */
  void deleteFreeFiles() throws IOException {
    List<LogFile> unused;
    synchronized (this) {
      unused = List.copyOf(free);
      free.clear();
    }
    for (LogFile file : unused) {
      delete(file);
    }
    if (!unused.isEmpty()) {
      files.forceNames();
    }
  }

  /** Deletes all files that are not needed, also after a {@link #trim} that found no space. */
  void shrink() throws IOException {
    deleteFreeFiles();
    synchronized (this) {
      if (needed.getFirst().number() >= firstNeeded) {
        return;
      }
    }
    trim(firstNeeded);
    deleteFreeFiles();
  }

  /** Whether the last append or roll found the disk full. */
  synchronized boolean isDiskFull() {
    return isDiskFull;
  }

  /** Whether the next segment is near and would be a new file, for which each sync takes longer. */
  synchronized boolean needsFile() {
    Segment last = needed.getLast();
    return free.isEmpty() && last.end() > segmentBytes / 2 && last.number() != preparedAfter;
  }

  /**
   * Makes a file for the next segment, if it needs one, and fills it. On a disk that is nearly full
   * the next segment grows as it is written: what is left there is for deletes.
   */
  void prepare() throws IOException {
    if (needsFile()) {
      prepare(files.usableBytes());
    }
  }

  /**
   * @param usableBytes on the disk
   */
  void prepare(long usableBytes) throws IOException {
    synchronized (this) {
      preparedAfter = needed.getLast().number();
    }
    if (usableBytes < AMPLE_SEGMENTS * segmentBytes) {
      return;
    }
    LogFile file = null;
    try {
      file = newFile();
      fill(file);
    } catch (NoSpaceException e) {
      if (file != null) {
        delete(file);
      }
      return;
    }
    synchronized (this) {
      free.add(file);
    }
  }

  private void fill(LogFile file) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(segmentBytes, UNIT_BYTES));
    for (long at = 0; at < segmentBytes; ) {
      file.write(zeros.clear(), at);
      at += zeros.capacity();
      // Piece by piece, so that no other sync has to wait for all of it.
      if (at % PIECE_BYTES == 0 || at >= segmentBytes) {
        file.force();
      }
    }
  }

  /** Returns when everything that was appended before is on the disk. */
  void sync() throws IOException {
    long wanted = written;
    synchronized (syncing) {
      if (synced < wanted) {
        force();
      }
    }
  }

  private void force() throws IOException {
    if (unsure) {
      // The system tells of a failed sync once; the next one finds nothing left to write.
      throw new IOException("a sync has failed before");
    }
    unsure = true;
    long last;
    boolean hasNewNames;
    List<Segment> segments;
    synchronized (this) {
      last = written;
      hasNewNames = namesUnsynced;
      namesUnsynced = false;
      segments = List.copyOf(unsynced);
    }
    for (Segment segment : segments) {
      segment.force();
    }
    if (hasNewNames) {
      files.forceNames();
    }
    synchronized (this) {
      // More may have come into the last one meanwhile.
      unsynced.subList(0, segments.size() - 1).clear();
    }
    synced = last;
    unsure = false;
  }

  /** Frees the segments before {@code number}: the engine has on its disk what they hold. */
  void trim(long number) throws IOException {
    synchronized (syncing) {
      force();
    }
    firstNeeded = number;
    List<Segment> segments;
    synchronized (this) {
      segments = List.copyOf(needed);
    }
    int trimmed = Math.toIntExact(number - segments.get(0).number());
    Segment first = segments.get(trimmed);
    new LogMark(first.number(), first.sequence(), tables).write(files);
    for (Segment segment : segments.subList(0, trimmed)) {
      LogFile file = segment.file(segmentBytes);
      synchronized (this) {
        needed.removeFirst();
        free.add(file);
      }
    }
  }

  @Override
  public synchronized void close() throws IOException {
    for (Segment segment : needed) {
      segment.close();
    }
    for (LogFile file : free) {
      file.close();
    }
  }
}
