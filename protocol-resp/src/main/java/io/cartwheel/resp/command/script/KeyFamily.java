package io.cartwheel.resp.command.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Args;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The undeclared keys that one call of a script has derived from one ID, such as {@code job:7} and
 * {@code job:7:lock}, and what is known about where such IDs come from.
 *
 * @param suffixes of all its keys
 * @param word the place of the ID among the call's keys and arguments, or {@link #NO_WORD}
 * @param isForeseeable whether {@link #foresee} was right when it could last be checked
 * @param isConsecutive whether its IDs have counted up by one between the calls of one transaction
 */
@NullMarked
record KeyFamily(
    Leader leader,
    List<String> suffixes,
    String id,
    int word,
    boolean isForeseeable,
    boolean isConsecutive) {
  static final int NO_WORD = -1;

  static final int MAX_ID_BYTES = 64;

  /** More digits could overflow a long. */
  private static final int MAX_DIGITS = 18;

  /**
   * The first use of an ID, by which later calls recognize the family. The command tells the job
   * that a script finishes from the one that it starts.
   */
  record Leader(String command, int database, String prefix, String suffix) {}

  /** A key's name around its ID: the last run of letters, digits and hyphens that has a digit. */
  record Name(String prefix, String id, String suffix) {
    static @Nullable Name of(Key key) {
      String name = Args.text(key.bytes());
      int end = name.length();
      while (end > 0 && !isDigit(name.charAt(end - 1))) {
        end--;
      }
      if (end == 0) {
        return null;
      }
      int start = end;
      while (start > 0 && isInId(name.charAt(start - 1))) {
        start--;
      }
      while (end < name.length() && isInId(name.charAt(end))) {
        end++;
      }
      return new Name(name.substring(0, start), name.substring(start, end), name.substring(end));
    }

    private static boolean isInId(char c) {
      return c == '-' || Character.isLetterOrDigit(c);
    }
  }

  /** The ID of a later call: its argument, or else the next number. Null if there is neither. */
  @Nullable String foresee(ScriptCall call) {
    if (word == NO_WORD) {
      return after(id);
    }
    List<byte[]> words = call.words();
    return word < words.size() && words.get(word).length <= MAX_ID_BYTES
        ? Args.text(words.get(word))
        : null;
  }

  /** The next number; null if the ID is no number. */
  static @Nullable String after(String id) {
    return id.length() <= MAX_DIGITS && id.chars().allMatch(KeyFamily::isDigit)
        ? Long.toString(Long.parseLong(id) + 1)
        : null;
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  void addKeys(String ofId, List<Key> keys) {
    for (String suffix : suffixes) {
      keys.add(new Key(leader.database, (leader.prefix + ofId + suffix).getBytes(ISO_8859_1)));
    }
  }

  /** A call has done without this family. */
  KeyFamily unused() {
    return new KeyFamily(leader, suffixes, id, word, false, isConsecutive);
  }
}
