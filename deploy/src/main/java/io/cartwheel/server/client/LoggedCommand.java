package io.cartwheel.server.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.TooLargeException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A command of an append-only file or a replication stream.
 *
 * @param isTooLarge whether it exceeded a limit; the words from there on are missing
 */
public record LoggedCommand(List<byte[]> words, boolean isTooLarge) {
  /** A node takes no longer command either. */
  private static final int MAX_VALUES = 4;

  private static final int WORD_OVERHEAD_BYTES = 24;
  private static final int MAX_SHOWN_NAME = 32;

  /**
   * Consumes one whole command, in bounded memory.
   *
   * @throws EOFException if the input ends within it
   * @throws ProtocolException if what follows is no command
   */
  public static LoggedCommand read(RespInput in, int maxValueBytes) throws IOException {
    long count = in.peek() == '*' || in.peek() < 0 ? in.arrayLength() : 0;
    List<byte[]> words = new ArrayList<>();
    long bytesLeft = (long) MAX_VALUES * maxValueBytes;
    for (long i = 0; i < count; i++) {
      try {
        if (!(in.read(bytesLeft < 0 ? 0 : maxValueBytes) instanceof Reply.Bulk word)) {
          throw new ProtocolException("no string");
        }
        bytesLeft -= word.bytes().length + WORD_OVERHEAD_BYTES;
        if (bytesLeft >= 0) {
          words.add(word.bytes());
        }
      } catch (TooLargeException e) {
        bytesLeft = -1;
      }
    }
    if (words.isEmpty()) {
      throw new ProtocolException("no command");
    }
    return new LoggedCommand(words, bytesLeft < 0);
  }

  /** In upper case, and cut off if no command has so long a name. */
  public String name() {
    byte[] name = words.get(0);
    return new String(name, 0, Math.min(name.length, MAX_SHOWN_NAME), ISO_8859_1)
        .toUpperCase(Locale.ROOT);
  }

  /** Whether there is a word at the index, and it is this one in any case. */
  public boolean has(int index, String word) {
    return index < words.size()
        && words.get(index).length == word.length()
        && new String(words.get(index), ISO_8859_1).equalsIgnoreCase(word);
  }

  /** The word at the index as a number; -1 if there is none, or it is no number. */
  public long number(int index) {
    return index < words.size() ? RedisNumbers.parseLong(words.get(index)).orElse(-1) : -1;
  }

  /** The key by which a failure of the command is reported; null if it has none. */
  public byte @Nullable [] firstKey() {
    int index =
        switch (name()) {
          case "FUNCTION", "SCRIPT", "CLUSTER", "SWAPDB", "FLUSHALL", "FLUSHDB" ->
              Integer.MAX_VALUE;
          case "EVAL", "EVALSHA" -> 3;
          case "XGROUP", "BITOP", "MSETEX", "PFDEBUG" -> 2;
          default -> 1;
        };
    return index < words.size() ? words.get(index) : null;
  }
}
