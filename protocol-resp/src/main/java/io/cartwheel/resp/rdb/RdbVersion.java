package io.cartwheel.resp.rdb;

/** Versions of the format. A server refuses versions later than its own. */
public final class RdbVersion {
  public static final int REDIS_5 = 9;
  public static final int REDIS_7_0 = 10;
  public static final int REDIS_7_4 = 12;
  public static final int REDIS_8_10 = 15;

  /** Valkey shares the versions up to 11, and continues from here. */
  public static final int VALKEY_9 = 80;

  /**
   * By how many versions a file may be newer than those above. A new version usually adds types and
   * opcodes, and leaves the old ones as they are. Redis raises it about twice a year.
   */
  private static final int TOLERATED_VERSIONS = 5;

  private RdbVersion() {}

  static boolean isValkey(int version) {
    return version >= VALKEY_9;
  }

  /** Whether a file of this version is read until something unknown occurs in it. */
  static boolean isTolerated(int version) {
    return version <= (isValkey(version) ? VALKEY_9 : REDIS_8_10) + TOLERATED_VERSIONS;
  }

  static boolean isKnown(int version) {
    return version <= REDIS_8_10 || version == VALKEY_9;
  }
}
