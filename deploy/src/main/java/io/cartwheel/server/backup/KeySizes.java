package io.cartwheel.server.backup;

import io.cartwheel.resp.command.backup.KeyPart;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The sizes of a key that a target limits. A manifest has the greatest of each, so that a restore
 * can tell that all keys fit without reading them.
 *
 * @param valueBytes the least max-value-size that takes the key
 * @param siblings how many values a string or JSON document has; 0 for a collection
 * @param siblingBytes the length of the key and all those values; 0 unless there are several
 */
public record KeySizes(int valueBytes, int siblings, long siblingBytes) {
  static final KeySizes NONE = new KeySizes(0, 0, 0);

  private static final Pattern TEXT = Pattern.compile("(\\d{1,9}) (\\d{1,9}) (\\d{1,18})");

  /** The sizes that include the key's next part. */
  KeySizes plus(StoredPart stored, KeyPart part) {
    int argumentBytes = Math.max(stored.key().length, LoadConnections.pieceBytes(stored));
    int longest = Math.max(valueBytes, Math.max(argumentBytes, part.longestValue()));
    if (!part.isValue() || (part.isFirst() && part.isLast())) {
      return new KeySizes(longest, part.isValue() ? 1 : 0, 0);
    }
    long before = siblings == 0 ? stored.key().length : siblingBytes;
    return new KeySizes(longest, siblings + 1, before + part.value().length);
  }

  KeySizes max(KeySizes other) {
    return new KeySizes(
        Math.max(valueBytes, other.valueBytes),
        Math.max(siblings, other.siblings),
        Math.max(siblingBytes, other.siblingBytes));
  }

  String text() {
    return valueBytes + " " + siblings + " " + siblingBytes;
  }

  /** Null if the text has no sizes. */
  static @Nullable KeySizes parse(String text) {
    Matcher numbers = TEXT.matcher(text);
    return numbers.matches()
        ? new KeySizes(
            Integer.parseInt(numbers.group(1)),
            Integer.parseInt(numbers.group(2)),
            Long.parseLong(numbers.group(3)))
        : null;
  }
}
