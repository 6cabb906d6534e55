package io.cartwheel.resp.rdb;

/** What {@link RdbReader} finds in a file. */
public sealed interface RdbRecord {
  /**
   * A key. Its value can be read until the reader is asked for the next record.
   *
   * @param expiryMillis absolute, or {@link Part#NO_EXPIRY}
   */
  record Key(int database, byte[] name, long expiryMillis, ValueKind kind, Parts value)
      implements RdbRecord {
    public Key withValue(Parts other) {
      return new Key(database, name, expiryMillis, kind, other);
    }
  }

  /** A fact about the server or the snapshot, such as {@code redis-ver} or {@code repl-offset}. */
  record Auxiliary(String name, byte[] value) implements RdbRecord {}

  /** The source code of a library of Redis Functions. */
  record Library(byte[] code) implements RdbRecord {}

  /** Names, in words for users, something outside the keys that was skipped. */
  record Skipped(String what) implements RdbRecord {
    public static final Skipped SLOT_IMPORT =
        new Skipped("an unfinished slot migration, whose keys may be incomplete");

    public static final Skipped SEARCH =
        new Skipped("the indexes and dictionaries of a search module");
  }
}
