package io.cartwheel.server.migration.live;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.server.migration.report.JsonLine;
import java.util.Arrays;

/**
 * Names a key of the source in sets and maps.
 *
 * @param name the key's bytes in ISO-8859-1, because arrays have no equality
 */
public record KeyName(int database, String name) {
  private static final int SHOWN_BYTES = 256;

  public static KeyName of(int database, byte[] bytes) {
    return new KeyName(database, new String(bytes, ISO_8859_1));
  }

  public byte[] bytes() {
    return name.getBytes(ISO_8859_1);
  }

  /** The database and the start of the name as JSON, for a warning. */
  String shown() {
    return new JsonLine()
        .addKey(database, Arrays.copyOf(bytes(), Math.min(name.length(), SHOWN_BYTES)))
        .toString();
  }

  /** Stands for the key where its name would take too much memory. */
  long hash() {
    return Hashing.xxh3_64().hashCharsToLong(name) + database * 0x9e3779b97f4a7c15L;
  }
}
