package io.cartwheel.resp.acl;

/** What a command does with a key, or what a pattern allows. The ordinals are bit sets. */
public enum KeyAccess {
  /** The command reveals only metadata, such as the type or size. Either right suffices. */
  METADATA,
  READ,
  WRITE,
  READ_WRITE;

  private static final KeyAccess[] BY_BITS = values();

  public static KeyAccess of(boolean reads, boolean writes) {
    return reads ? (writes ? READ_WRITE : READ) : (writes ? WRITE : METADATA);
  }

  boolean covers(KeyAccess needed) {
    return intersection(needed) == needed;
  }

  @SuppressWarnings("EnumOrdinal")
  KeyAccess union(KeyAccess other) {
    return BY_BITS[ordinal() | other.ordinal()];
  }

  @SuppressWarnings("EnumOrdinal")
  KeyAccess intersection(KeyAccess other) {
    return BY_BITS[ordinal() & other.ordinal()];
  }
}
