package io.cartwheel.resp.rdb;

import java.util.Locale;
import java.util.stream.Stream;

/** The data types of Redis, whatever their encoding. */
public enum ValueKind {
  STRING,
  LIST,
  SET,
  ZSET,
  HASH,
  STREAM,
  JSON,
  /** A type that Cartwheel lacks: the array of Redis 8.8, or another module's type. */
  OTHER;

  /** Whether a value is one {@link Part.Text}, and cannot be read or written in pieces. */
  public boolean isSingleText() {
    return this == STRING || this == JSON;
  }

  /** As the command TYPE names it. */
  public String text() {
    return this == JSON ? ModuleData.JSON_NAME : name().toLowerCase(Locale.ROOT);
  }

  /** The kind that the command TYPE means by this word. */
  public static ValueKind named(String text) {
    return Stream.of(values()).filter(kind -> kind.text().equals(text)).findAny().orElse(OTHER);
  }
}
