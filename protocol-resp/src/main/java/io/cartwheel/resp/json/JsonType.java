package io.cartwheel.resp.json;

import java.util.Locale;

/** The types of values. As in Redis, integers are distinct from other numbers. */
public enum JsonType {
  NULL,
  BOOLEAN,
  INTEGER,
  NUMBER,
  STRING,
  ARRAY,
  OBJECT;

  /** As JSON.TYPE names it. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
