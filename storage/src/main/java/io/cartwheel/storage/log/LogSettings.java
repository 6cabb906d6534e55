package io.cartwheel.storage.log;

import io.cartwheel.storage.EngineSettings;
import java.util.List;
import java.util.Map;

/**
 * How much may wait for the engine, and what an opening may forgive.
 *
 * @param bufferSizeBytes of rows on the heap that the engine does not have yet; a batch is taken
 *     while there is less, so one may go past it
 * @param logSizeBytes of the log's part that is needed, likewise; the more it may be, the less
 *     often a row that changes all the time goes to the engine, and the longer an opening may take
 * @param segmentSizeBytes of the log's files
 * @param opensDamaged whether a damaged log is opened with what was written before the damage
 * @param adviceWhenDamaged what an operator can do about it; ends the message of the refusal
 */
public record LogSettings(
    long bufferSizeBytes,
    long logSizeBytes,
    long segmentSizeBytes,
    boolean opensDamaged,
    String adviceWhenDamaged) {

  /** What every engine with a log is asked below {@code storage.<engine>.}. */
  public static final List<String> NAMES = List.of("wal-recovery", "log-buffer-size", "log-size");

  /** The log's space comes back in so many pieces, or more. */
  private static final int SEGMENTS = 16;

  /** A segment is read into one buffer. */
  private static final long MOST_SEGMENT_BYTES = 64 << 20;

  private static final long KIB = 1L << 10;
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  /**
   * Reads the {@link #NAMES}:
   *
   * <ul>
   *   <li>{@code wal-recovery}, {@code torn-tail}: the last record of a log may be incomplete,
   *       which is how a crash of the system leaves it; nothing acknowledged as synced is in it.
   *       Any other damage prevents the opening: there may be synced writes in the middle of a log,
   *       and dropping them silently, with everything after them, is not for us to decide. {@code
   *       point-in-time}: the log ends at the first thing that is wrong with it. That is the way
   *       out, by an operator's choice, when the opening was refused and what precedes the damage
   *       is better than nothing.
   *   <li>{@code log-buffer-size}, an eighth of the heap and at most 256 MiB: rows on the heap that
   *       the engine does not have yet; then writes wait
   *   <li>{@code log-size}, 256 MiB: of the log while the engine lacks what it holds; then writes
   *       wait. An opening after a crash reads as much
   * </ul>
   */
  public static LogSettings of(EngineSettings settings) {

    long logSizeBytes = settings.sizeBytes("log-size", 256 * MIB, MIB, 64 * GIB);
    return new LogSettings(
        bufferBytes(settings, Runtime.getRuntime().maxMemory()),
        logSizeBytes,
        Math.min(logSizeBytes / SEGMENTS, MOST_SEGMENT_BYTES),
        settings.choice(
            "wal-recovery", "torn-tail", Map.of("torn-tail", false, "point-in-time", true)),
        "restore a copy or give an empty directory, or set storage."
            + settings.engine()
            + ".wal-recovery = point-in-time to open it with what was written before the damage");
  }

  /** The value of {@code log-buffer-size} for a heap of this size. */
  public static long bufferBytes(EngineSettings settings, long heapBytes) {
    long defaultBytes = Math.max(MIB, Math.min(256 * MIB, heapBytes / 8));
    return settings.sizeBytes("log-buffer-size", defaultBytes, 64 * KIB, 8 * GIB);
  }
}
