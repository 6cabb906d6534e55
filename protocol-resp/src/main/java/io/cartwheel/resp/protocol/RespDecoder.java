package io.cartwheel.resp.protocol;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns bytes into commands: arrays of bulk strings, or inline lines. However the bytes are cut
 * into pieces, the commands are the same. It parses a plain array, which is several times faster
 * than using a buffer's accessors.
 *
 * <p>A bad frame ends the connection, as in Redis; a frame that is good but too large for a command
 * is skipped and reported, and the next command is read. Whatever a client announces, memory is
 * taken only for bytes that have arrived, and for a long word once the caller says that there is
 * room for it. For one thread.
 */
public final class RespDecoder {
  /** What {@link #next} found. */
  public enum Status {
    /** {@link #command} has a command. */
    COMMAND,
    /** A command was skipped because of its size; {@link #error} says why. */
    REFUSED,
    /** The next command is not complete. */
    MORE,
    /**
     * A long word follows, of {@link #longWordBytes}: nothing more is read before {@link
     * #takeLongWord}.
     */
    LONG_WORD,
    /** The stream cannot be understood any more; {@link #error} says why. */
    BROKEN
  }

  /**
   * For a longer word the caller is asked, and it gets its array as soon as it begins, so that its
   * bytes are copied only once, from the socket's buffer.
   */
  public static final int LONG_WORD_BYTES = 32 * 1024;

  private static final int NO_LENGTH = -1;
  private static final int FIRST_WORDS = 16;
  private static final byte[] NOTHING = new byte[0];
  private static final byte[][] NO_WORDS = new byte[0][];

  private RespLimits limits;
  private final BooleanSupplier stranger;
  private final ReadBuffers buffers;

  private byte[] buffer = NOTHING;
  private int from;
  private int to;

  /** Where the search for a line's end goes on, relative to {@link #from}. */
  private int searched;

  /** Words of the array being read, 0 between commands. */
  private int wordsExpected;

  private byte[][] words = NO_WORDS;
  private int wordCount;

  /** Length of the bulk being read, or {@link #NO_LENGTH}. */
  private long bulkLength = NO_LENGTH;

  /** The long word being read, once there is room for it. */
  private byte @Nullable [] bulk;

  private int bulkFilled;
  private long longWordsBytes;

  /** How many bytes are still to be dropped of a bulk string that is skipped. */
  private long discarding;

  private long commandBytes;
  private @Nullable String refusal;
  private String error = "";
  private boolean broken;

  /**
   * @param stranger whether the client has yet to authenticate
   * @param buffers for what has arrived and is not parsed yet
   */
  public RespDecoder(RespLimits limits, BooleanSupplier stranger, ReadBuffers buffers) {
    this.limits = limits;
    this.stranger = stranger;
    this.buffers = buffers;
  }

  /** Replaces the limits, from the next word on. */
  public void setLimits(RespLimits next) {
    limits = next;
  }

  /** Takes all readable bytes. */
  public void feed(ByteBuf in) {
    int length = in.readableBytes();
    if (bulk != null && from == to) {
      int direct = Math.min(length, bulk.length - bulkFilled);
      in.readBytes(bulk, bulkFilled, direct);
      bulkFilled += direct;
      length -= direct;
    }
    makeRoom(length);
    in.readBytes(buffer, to, length);
    to += length;
  }

  /** As {@link #feed(ByteBuf)}. */
  public void feed(byte[] bytes, int offset, int length) {
    makeRoom(length);
    System.arraycopy(bytes, offset, buffer, to, length);
    to += length;
  }

  /** The command that {@link #next} found; it belongs to the caller. */
  public byte[][] command() {
    byte[][] found = words;
    words = NO_WORDS;
    return found;
  }

  /** The length of the word that {@link Status#LONG_WORD} announces. */
  public int longWordBytes() {
    return (int) bulkLength;
  }

  /** There is room for the word that {@link Status#LONG_WORD} announces. */
  public void takeLongWord() {
    bulk = new byte[(int) bulkLength];
    bulkFilled = 0;
  }

  /** How much of {@link #wordBytes} long words take. */
  public long longWordsBytes() {
    return longWordsBytes;
  }

  /** What was wrong, without an error's code. */
  public String error() {
    return error;
  }

  /** How many bytes have arrived that are not parsed yet. */
  public int unparsedBytes() {
    return to - from;
  }

  /** How many bytes have arrived that are not part of a complete word. */
  public long queryBytes() {
    return (long) to - from + bulkFilled;
  }

  /** How much the words of an incomplete command take. */
  public long wordBytes() {
    return commandBytes;
  }

  /** How much room was taken for bytes that have yet to arrive. */
  public long freeBytes() {
    byte[] filling = bulk;
    long inBulk = filling == null ? 0 : Math.max(0, filling.length - bulkFilled);
    return inBulk + Math.max(0, buffer.length - (to - from));
  }

  /** Reads on to the end of the next command. */
  public Status next() {
    Status status = broken ? Status.BROKEN : read();
    if (status == Status.MORE) {
      compact();
    }
    return status;
  }

  private Status read() {
    while (true) {
      if (wordsExpected == 0) {
        if (from == to) {
          return Status.MORE;
        }
        Status begun = buffer[from] == '*' ? readCount() : readInline();
        if (begun != null) {
          return begun;
        }
      } else {
        Status status = readWord();
        if (status != null) {
          return status;
        }
        if (wordCount == wordsExpected) {
          return finish();
        }
      }
    }
  }

  private Status finish() {
    wordsExpected = 0;
    commandBytes = 0;
    longWordsBytes = 0;
    if (refusal != null) {
      error = refusal;
      words = NO_WORDS;
      return Status.REFUSED;
    }
    return Status.COMMAND;
  }

  /** Null if the line was empty, and there is more to read. */
  private @Nullable Status readInline() {
    int end = findLineEnd((byte) '\n');
    if ((end < 0 ? to : end) - from >= RespLimits.INLINE_BYTES) {
      return broken("too big inline request");
    }
    if (end < 0) {
      return Status.MORE;
    }
    int textEnd = end > from && buffer[end - 1] == '\r' ? end - 1 : end;
    byte[][] split = InlineWords.split(buffer, from, textEnd);
    from = end + 1;
    if (split == null) {
      return broken("unbalanced quotes in request");
    }
    words = split;
    return words.length == 0 ? null : Status.COMMAND;
  }

  /** {@code *n}; null once it has been read. */
  private @Nullable Status readCount() {
    int end = findLineEnd((byte) '\r');
    if (end < 0 || end - from > RespLimits.LINE_BYTES) {
      return to - from > RespLimits.LINE_BYTES ? broken("too big mbulk count string") : Status.MORE;
    }
    if (end + 1 == to) {
      return Status.MORE;
    }
    long count = parseCount(from + 1, end);
    if (count == Long.MIN_VALUE || count > limits.words()) {
      return broken("invalid multibulk length");
    }
    if (count > RespLimits.STRANGER_WORDS && stranger.getAsBoolean()) {
      return broken("unauthenticated multibulk length");
    }
    from = end + 2;
    if (count > 0) {
      wordsExpected = (int) count;
      words = new byte[Math.min(wordsExpected, FIRST_WORDS)][];
      wordCount = 0;
      refusal = null;
    }
    return null;
  }

  /** One bulk string; null once it is complete. */
  private @Nullable Status readWord() {
    if (bulkLength == NO_LENGTH) {
      Status status = readLength();
      if (status != null) {
        return status;
      }
    }
    if (discarding > 0) {
      int dropped = (int) Math.min(discarding, to - from);
      discarding -= dropped;
      from += dropped;
      if (discarding > 0) {
        return Status.MORE;
      }
      add(NOTHING);
      return null;
    }
    if (bulk != null) {
      return fillLongWord(bulk);
    }
    return bulkLength > LONG_WORD_BYTES ? Status.LONG_WORD : copyWord();
  }

  private @Nullable Status copyWord() {
    int length = (int) bulkLength;
    if (to - from < length + 2) {
      return Status.MORE;
    }
    byte[] word = Arrays.copyOfRange(buffer, from, from + length);
    from += length + 2;
    add(word);
    return null;
  }

  private @Nullable Status fillLongWord(byte[] word) {
    int here = Math.min(word.length - bulkFilled, to - from);
    System.arraycopy(buffer, from, word, bulkFilled, here);
    bulkFilled += here;
    from += here;
    if (bulkFilled < word.length || to - from < 2) {
      return Status.MORE;
    }
    from += 2;
    longWordsBytes += word.length;
    bulk = null;
    bulkFilled = 0;
    add(word);
    return null;
  }

  /** {@code $n}; null once it has been read. */
  private @Nullable Status readLength() {
    if (from == to) {
      return Status.MORE;
    }
    int end = findLineEnd((byte) '\r');
    if (end < 0 || end - from > RespLimits.LINE_BYTES) {
      return to - from > RespLimits.LINE_BYTES ? broken("too big bulk count string") : Status.MORE;
    }
    if (end + 1 == to) {
      return Status.MORE;
    }
    if (buffer[from] != '$') {
      return broken("expected '$', got '" + (char) (buffer[from] & 0xff) + "'");
    }
    long length = parseCount(from + 1, end);
    if (length < 0 || length > limits.bulkBytes().getAsLong()) {
      return broken("invalid bulk length");
    }
    if (length > RespLimits.STRANGER_BULK_BYTES && stranger.getAsBoolean()) {
      return broken("unauthenticated bulk length");
    }
    from = end + 2;
    bulkLength = length;
    judge(length);
    return null;
  }

  /** Decides whether the words so far and this one may become a command. */
  private void judge(long length) {
    if (refusal == null && length > limits.wordBytes()) {
      refuse("value of " + length + " bytes is longer than max-value-size, " + limits.wordBytes());
    } else if (refusal == null
        && commandBytes + length + RespLimits.WORD_OVERHEAD_BYTES > limits.commandBytes()) {
      refuse(
          "command is longer than "
              + limits.commandBytes()
              + " bytes, what max-value-size and clients.max-memory allow");
    }
    if (refusal != null) {
      discarding = length + 2;
    }
  }

  private void refuse(String reason) {
    refusal = reason;
    words = NO_WORDS;
    commandBytes = 0;
    longWordsBytes = 0;
  }

  private void add(byte[] word) {
    bulkLength = NO_LENGTH;
    if (refusal == null) {
      if (wordCount == words.length) {
        words = Arrays.copyOf(words, Math.min(wordsExpected, 2 * words.length));
      }
      words[wordCount] = word;
      commandBytes += word.length + RespLimits.WORD_OVERHEAD_BYTES;
    }
    wordCount++;
  }

  /** An integer in Redis's strict form, or {@link Long#MIN_VALUE}. */
  private long parseCount(int start, int end) {
    int digits = end - start;
    if (digits > 0 && digits < 10 && buffer[start] != '0' && buffer[start] != '-') {
      long value = 0;
      for (int i = start; i < end; i++) {
        int digit = buffer[i] - '0';
        if (digit < 0 || digit > 9) {
          return Long.MIN_VALUE;
        }
        value = value * 10 + digit;
      }
      return value;
    }
    return RedisNumbers.parseLong(buffer, start, end).orElse(Long.MIN_VALUE);
  }

  /** The index of the byte that ends this line, or -1; no byte is looked at twice. */
  private int findLineEnd(byte last) {
    for (int i = from + searched; i < to; i++) {
      if (buffer[i] == last) {
        searched = 0;
        if (i + 1 == to && last == '\r') {
          // The line feed has yet to arrive: this byte is looked at once more.
          searched = i - from;
        }
        return i;
      }
    }
    searched = to - from;
    return -1;
  }

  /** Forgets what has arrived; nothing more is read. */
  public void drop() {
    broken("dropped");
  }

  private Status broken(String reason) {
    broken = true;
    error = reason;
    letGoOfBuffer();
    bulk = null;
    bulkFilled = 0;
    words = NO_WORDS;
    commandBytes = 0;
    longWordsBytes = 0;
    from = 0;
    to = 0;
    return Status.BROKEN;
  }

  private void makeRoom(int more) {
    if (buffer.length - to >= more) {
      return;
    }
    int kept = to - from;
    if (kept + more <= buffer.length) {
      System.arraycopy(buffer, from, buffer, 0, kept);
    } else {
      byte[] larger = buffers.take(Math.max(kept + more, 2 * kept));
      System.arraycopy(buffer, from, larger, 0, kept);
      letGoOfBuffer();
      buffer = larger;
    }
    from = 0;
    to = kept;
  }

  private void letGoOfBuffer() {
    buffers.giveBack(buffer);
    buffer = NOTHING;
  }

  private void compact() {
    if (from == to) {
      from = 0;
      to = 0;
      letGoOfBuffer();
    }
  }
}
