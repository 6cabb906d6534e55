package io.cartwheel.resp.rdb;

/** The bytes that announce something other than a key in an RDB file. */
final class Opcodes {
  /** Redis Enterprise on flash writes this and a length before a key. It holds no data. */
  static final int RAM_LRU = 107;

  /** Field names that the hashes of Redis 8.10 can share. */
  static final int HASH_TEMPLATES = 242;

  /** In a file of Redis, modules' metadata of the next key; of Valkey, a slot migration. */
  static final int KEY_METADATA_OR_SLOT_IMPORT = 243;

  static final int SLOT_INFO = 244;
  static final int FUNCTION = 245;
  static final int MODULE_AUXILIARY = 247;
  static final int IDLE_TIME = 248;
  static final int FREQUENCY = 249;
  static final int AUXILIARY = 250;
  static final int RESIZE_DATABASE = 251;
  static final int EXPIRY_MILLIS = 252;
  static final int EXPIRY_SECONDS = 253;
  static final int SELECT_DATABASE = 254;
  static final int END = 255;

  private Opcodes() {}
}
