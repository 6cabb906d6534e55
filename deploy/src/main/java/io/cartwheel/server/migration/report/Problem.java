package io.cartwheel.server.migration.report;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Data that did not arrive, or not whole. Any problem makes the migration end with a non-zero exit
 * code.
 *
 * @param key null if it concerns no single key
 */
public record Problem(Reason reason, int database, byte @Nullable [] key, String detail) {
  /** Why the data did not arrive. */
  public enum Reason {
    /** The key has a type that Cartwheel lacks, and is left out. */
    UNSUPPORTED_TYPE,
    /** The key's value or one of its elements exceeds a limit, and the key is left out. */
    TOO_LARGE,
    /** The key has concurrent values, and is left out. */
    SIBLINGS,
    /**
     * The target has kept a key that differs from the source's, and the user has not asked for
     * that.
     */
    CONFLICT,
    /** A server answered with an error, and the key or library is left out. */
    REFUSED,
    /**
     * A command of an append-only file or a replication stream failed, so the key lacks its effect.
     */
    COMMAND,
    /** The key, or the copy as a whole, lacks something that the source has. */
    INCOMPLETE;

    static Reason of(String text) {
      return valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public static Problem general(Reason reason, String detail) {
    return new Problem(reason, 0, null, detail);
  }

  /** With only the start of a longer key. */
  public Problem withKeyUpTo(int bytes) {
    return key == null || key.length <= bytes
        ? this
        : new Problem(reason, database, Arrays.copyOf(key, bytes), detail + " (the key is longer)");
  }

  public void describe(Status.Line line) {
    line.put("problem", reason.text());
    if (key != null) {
      line.put("db", database).put("key", key);
    }
    line.put("detail", detail);
  }

  /** The reverse of {@link #describe}. */
  public static Problem of(Status.Line line) {
    return new Problem(
        Reason.of(line.text("problem")),
        (int) line.number("db"),
        line.has("key") ? line.bytes("key") : null,
        line.text("detail"));
  }

  public String toJson() {
    JsonLine line = new JsonLine().add("problem", reason.text());
    return (key == null ? line : line.addKey(database, key)).add("detail", detail).toString();
  }
}
