package io.cartwheel.conformance.bench.uses;

import java.util.Locale;

/** Whether a type's elements are spread over many keys, or are all in one. */
public enum Size {
  SMALL,
  LARGE;

  public static final int SMALL_KEYS = 1_000;
  public static final int SMALL_ELEMENTS = 10;

  /**
   * @param scale the option {@code --keys}
   */
  public int keys(int scale) {
    return this == SMALL ? Math.min(scale, SMALL_KEYS) : 1;
  }

  /** Of each key. */
  public int elements(int scale) {
    return this == SMALL ? SMALL_ELEMENTS : Math.max(scale, SMALL_ELEMENTS);
  }

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
