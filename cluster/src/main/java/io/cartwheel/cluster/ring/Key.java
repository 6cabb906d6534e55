package io.cartwheel.cluster.ring;

import java.util.Arrays;

/** A client's key and its place. */
public final class Key extends EntryId {
  private static final byte[] NO_ELEMENT = {};

  /** The key without bytes, which belongs to the default keyspace. */
  public static final Key EMPTY = new Key(new byte[0]);

  /** A key of database 0. */
  public Key(byte[] bytes) {
    this(0, bytes);
  }

  public Key(int database, byte[] bytes) {
    this(database, bytes, Position.of(database, bytes));
  }

  Key(int database, byte[] bytes, long position) {
    super(database, bytes, position);
  }

  /** The key that an entry belongs to. */
  public static Key of(EntryId entry) {
    return entry instanceof Key key
        ? key
        : new Key(entry.database(), entry.key(), entry.position());
  }

  public byte[] bytes() {
    return key();
  }

  @Override
  public byte[] element() {
    return NO_ELEMENT;
  }

  @Override
  public long hash() {
    return position();
  }

  public int slot() {
    return Position.slot(position());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Key that
        && position() == that.position()
        && database() == that.database()
        && Arrays.equals(bytes(), that.bytes());
  }

  @Override
  public String toString() {
    return keyText();
  }
}
