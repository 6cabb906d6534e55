package io.cartwheel.resp.rdb;

import org.jspecify.annotations.Nullable;

/** The encodings of a value, by the byte that announces them. (Source: Redis's {@code rdb.h}.) */
public enum RdbType {
  STRING(0, ValueKind.STRING),
  LIST(1, ValueKind.LIST),
  SET(2, ValueKind.SET),
  ZSET_TEXT_SCORES(3, ValueKind.ZSET),
  HASH(4, ValueKind.HASH),
  ZSET(5, ValueKind.ZSET),
  /** The ID that follows tells the kind; see {@link ValueReader#kind}. */
  MODULE(7, ValueKind.OTHER),
  HASH_ZIPMAP(9, ValueKind.HASH),
  LIST_ZIPLIST(10, ValueKind.LIST),
  SET_INTSET(11, ValueKind.SET),
  ZSET_ZIPLIST(12, ValueKind.ZSET),
  HASH_ZIPLIST(13, ValueKind.HASH),
  LIST_ZIPLISTS(14, ValueKind.LIST),
  STREAM_1(15, ValueKind.STREAM),
  HASH_LISTPACK(16, ValueKind.HASH),
  ZSET_LISTPACK(17, ValueKind.ZSET),
  LIST_LISTPACKS(18, ValueKind.LIST),
  STREAM_2(19, ValueKind.STREAM),
  SET_LISTPACK(20, ValueKind.SET),
  STREAM_3(21, ValueKind.STREAM),
  VALKEY_EXPIRING_HASH(22, ValueKind.HASH),
  EXPIRING_HASH(24, ValueKind.HASH),
  EXPIRING_HASH_LISTPACK(25, ValueKind.HASH),
  STREAM_4(26, ValueKind.STREAM),
  STREAM_5(27, ValueKind.STREAM),
  ARRAY(28, ValueKind.OTHER);

  private static final RdbType[] ALL = values();

  private static final int FIRST_TEMPLATE_HASH = 29;
  private static final int LAST_TEMPLATE_HASH = 32;

  private final int code;
  private final ValueKind kind;

  RdbType(int code, ValueKind kind) {
    this.code = code;
    this.kind = kind;
  }

  public int code() {
    return code;
  }

  ValueKind kind() {
    return kind;
  }

  /** Null if that version has no such type. Redis and Valkey share only the codes up to 21. */
  public static @Nullable RdbType of(int code, int version) {
    for (RdbType type : ALL) {
      if (type.code == code) {
        boolean isValkey = RdbVersion.isValkey(version);
        return code <= STREAM_3.code || isValkey == (type == VALKEY_EXPIRING_HASH) ? type : null;
      }
    }
    return null;
  }

  /** Whether a hash in this encoding can have fields that expire. */
  public boolean hasFieldExpiries() {
    return this == EXPIRING_HASH || this == EXPIRING_HASH_LISTPACK || this == VALKEY_EXPIRING_HASH;
  }

  /** Names, for an error message, a code for which {@link #of} has no type. */
  static String describeUnknown(int code, int version) {
    boolean isTemplate =
        code == Opcodes.HASH_TEMPLATES
            || (code >= FIRST_TEMPLATE_HASH && code <= LAST_TEMPLATE_HASH);
    return isTemplate && version >= RdbVersion.REDIS_8_10 && !RdbVersion.isValkey(version)
        ? "a hash template of Redis 8.10 (code "
            + code
            + "), which only a scan of the running server can import,"
        : "the unknown type or opcode "
            + code
            + (RdbVersion.isKnown(version) ? "" : " of the newer RDB version " + version);
  }

  /** The version to announce for a value that {@link ValueWriter} has encoded like this. */
  int writtenVersion() {
    return switch (this) {
      case EXPIRING_HASH -> RdbVersion.REDIS_7_4;
      case STREAM_2 -> RdbVersion.REDIS_7_0;
      default -> RdbVersion.REDIS_5;
    };
  }
}
