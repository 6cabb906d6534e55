package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.ring.Position;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the keys in which an export assembles large keys: {@code cartwheel:copy:{TAG}:NAME}.
 *
 * <p>RENAME in a Redis Cluster needs both keys in one hash slot. The name cannot serve as the hash
 * tag, because it can contain braces, so the tag is a number with the same slot. The numbers start
 * at a random one, so that two exports never fill the same key.
 */
public final class TemporaryKeys {
  /** Matches all of these names, for SCAN and for ACL rules. */
  public static final String PATTERN = "cartwheel:copy:*";

  private static final String PREFIX = "cartwheel:copy:{";
  private static final byte[] PREFIX_BYTES = PREFIX.getBytes(US_ASCII);
  private static final Pattern NAME =
      Pattern.compile(Pattern.quote(PREFIX) + "\\d+}:(.*)", Pattern.DOTALL);

  /** By slot; 0 until a tag is found. */
  private final long[] tags = new long[Position.SLOTS];

  private long lastTag = ThreadLocalRandom.current().nextLong(1L << 48);

  byte[] nameFor(byte[] key) {
    int slot = Position.slotOf(key);
    while (tags[slot] == 0) {
      lastTag++;
      tags[Position.slotOf(Long.toString(lastTag).getBytes(US_ASCII))] = lastTag;
    }
    return (PREFIX + tags[slot] + "}:" + new String(key, ISO_8859_1)).getBytes(ISO_8859_1);
  }

  /** The key that a temporary key was to become; null if the name is not a temporary key's. */
  public static byte @Nullable [] finalNameOf(byte[] name) {
    if (Arrays.mismatch(name, PREFIX_BYTES) != PREFIX_BYTES.length) {
      return null;
    }
    Matcher parts = NAME.matcher(new String(name, ISO_8859_1));
    return parts.matches() ? parts.group(1).getBytes(ISO_8859_1) : null;
  }
}
