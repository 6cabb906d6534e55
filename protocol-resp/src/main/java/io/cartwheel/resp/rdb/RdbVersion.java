package io.cartwheel.resp.rdb;

/** Versions of the format. A server refuses versions later than its own. */
public final class RdbVersion {
  public static final int REDIS_5 = 9;
  public static final int REDIS_7_0 = 10;
  public static final int REDIS_7_4 = 12;
  public static final int REDIS_8_10 = 15;

  /** Valkey shares the versions up to 11, and continues from here. */
  public static final int VALKEY_9 = 80;

  private RdbVersion() {}

  static boolean isKnown(int version) {
    return version <= REDIS_8_10 || version == VALKEY_9;
  }
}
