package io.cartwheel.resp.protocol;

import java.util.function.LongSupplier;

/**
 * How much a client may send.
 *
 * @param words how many a command may have; with more the frame is bad
 * @param bulkBytes how long a word may be to be read at all, as it is set now; a longer one makes
 *     the frame bad
 * @param wordBytes how long a word of a command may be; with a longer one the command is refused,
 *     and the connection stays
 * @param commandBytes how long all words of a command may be together; a longer command is refused,
 *     so that one client cannot fill the heap
 */
public record RespLimits(int words, LongSupplier bulkBytes, long wordBytes, long commandBytes) {
  /** How long a line with a count of words or bytes may be. */
  public static final int LINE_BYTES = 64 * 1024;

  /**
   * How long an inline command may be, its line feed included. Redis gives up after 64 KiB without
   * one, which it looks for after each read of 16 KiB.
   */
  public static final int INLINE_BYTES = LINE_BYTES + 16 * 1024;

  /**
   * How many words a client may send before it has authenticated: strangers must not make the
   * server remember much.
   */
  public static final int STRANGER_WORDS = 10;

  /** See {@link #STRANGER_WORDS}. */
  public static final int STRANGER_BULK_BYTES = 16 * 1024;

  /** What a word costs besides its bytes. */
  public static final int WORD_OVERHEAD_BYTES = 24;

  /** Redis's limit; what fits into memory is far less. */
  private static final int WORDS = Integer.MAX_VALUE;

  /** At least this many words fit if values are small. */
  private static final int SMALL_WORDS = 2 * 1024 * 1024;

  /**
   * A command with one value may be this much longer than the value: for its key, and for what
   * words cost.
   */
  private static final int BESIDE_VALUE_BYTES = 1 << 20;

  /** A command may hold this many words of full size: an MSET of a few, not of hundreds. */
  private static final int FULL_WORDS = 4;

  /**
   * The usual limits, given how long one value may be.
   *
   * @param budgetBytes how much a command with more than one value may take
   */
  public static RespLimits of(
      long maxValueSizeBytes, LongSupplier protoMaxBulkLenBytes, long budgetBytes) {
    long wordBytes = Math.min(maxValueSizeBytes, 1 << 30);
    long usual = Math.max(FULL_WORDS * wordBytes, (long) SMALL_WORDS * WORD_OVERHEAD_BYTES);
    return new RespLimits(
        WORDS,
        protoMaxBulkLenBytes,
        wordBytes,
        Math.max(Math.min(usual, budgetBytes), wordBytes + BESIDE_VALUE_BYTES));
  }
}
