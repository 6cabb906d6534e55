package io.cartwheel.cluster.ring;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Names and places an entry, the unit in which rows are stored, sent and compared. A row is either
 * one entry, named by its {@link Key}, or several: the key's own, which is the head and speaks for
 * all, and one for each element, named by an {@link ElementId}. They share the key's position and
 * follow each other.
 *
 * <p>The natural order is that of {@link StorageKey}. Immutable; arrays are not copied and must not
 * be changed.
 */
public abstract class EntryId implements Comparable<EntryId> {
  private final int database;
  private final byte[] key;
  private final long position;

  EntryId(int database, byte[] key, long position) {
    this.database = database;
    this.key = key;
    this.position = position;
  }

  /** Comes before all entries of a partition, and names none. */
  public static EntryId before(int partition, int partitions) {
    return before(Position.firstOf(partition, partitions));
  }

  /** Comes after no entry at a position, and names none. */
  public static EntryId before(long position) {
    return new EntryId(0, new byte[0], position) {
      @Override
      public byte[] element() {
        return key();
      }

      @Override
      public long hash() {
        return position();
      }
    };
  }

  /** The number of the key's {@link Database}. */
  public final int database() {
    return database;
  }

  /** The client's key. Only together with {@link #database} does it identify a key. */
  public final byte[] key() {
    return key;
  }

  /** The element's name, empty for the key's own entry. */
  public abstract byte[] element();

  /** The position of the key. */
  public final long position() {
    return position;
  }

  /** A hash of key and element, the same on every node; the position if there is no element. */
  public abstract long hash();

  public final int partition(int partitions) {
    return Position.partition(position, partitions);
  }

  @Override
  public final int compareTo(EntryId other) {
    int order = Long.compareUnsigned(position, other.position);
    if (order == 0) {
      order = Integer.compare(database, other.database);
    }
    if (order == 0) {
      order = Integer.compare(key.length, other.key.length);
    }
    if (order == 0) {
      order = Arrays.compareUnsigned(key, other.key);
    }
    return order != 0 ? order : Arrays.compareUnsigned(element(), other.element());
  }

  @Override
  @SuppressWarnings("EqualsHashCode") // Each subclass defines equals.
  public final int hashCode() {
    return Long.hashCode(hash());
  }

  /**
   * The key for logs and tests; outside database 0 the number precedes it, as in {@code 3#name}.
   */
  final String keyText() {
    return (database == 0 ? "" : database + "#") + new String(key, StandardCharsets.ISO_8859_1);
  }
}
