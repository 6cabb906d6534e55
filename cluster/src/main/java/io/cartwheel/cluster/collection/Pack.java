package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All rows of a small collection, tombstones included, which a replica stores as one record ({@link
 * PackCodec}). The rows are the same as in any other form. Immutable.
 *
 * @param head {@link StoredRow#ABSENT} only in {@link #EMPTY} and what is derived from it
 * @param entries in order of their names
 */
public record Pack(StoredRow head, List<Entry> entries) {

  public static final Pack EMPTY = new Pack(StoredRow.ABSENT, List.of());

  /**
   * The row of one element.
   *
   * @param name as {@link EntryId#element}
   */
  public record Entry(byte[] name, StoredRow row) {
    /** Whether nothing of the row lies below the floor. */
    public boolean isSiftedBy(ElementContext context) {
      return (context.floor().isEmpty() && row.row().count() < 2)
          || ElementSieve.sift(row.row(), context).equals(row.row());
    }

    /** Whether it is in the index. */
    boolean isLive() {
      return Items.hasAny(name, row.row());
    }
  }

  /**
   * How large a pack may be. Each node applies its own limits.
   *
   * @param elements removed ones count until their tombstones are purged; 0 packs nothing
   * @param bytes of names and values
   */
  public record Limits(int elements, int bytes) {

    /** A pack's index is one page, which holds up to 255 items: two for each element. */
    public static final int MAX_ELEMENTS = 100;

    public static final Limits NONE = new Limits(0, 0);
    public static final Limits DEFAULTS = new Limits(32, 2 << 10);

    public Limits {
      if (elements < 0 || elements > MAX_ELEMENTS || bytes < 0) {
        throw new IllegalArgumentException("a pack of " + elements + " elements, " + bytes + " B");
      }
    }

    public boolean admit(Pack pack) {
      return admit(pack.entries.size(), pack.contentBytes());
    }

    public boolean admit(int rows, long contentBytes) {
      return elements > 0 && rows <= elements && contentBytes <= bytes;
    }

    /**
     * The limits for packing a collection again, so that its form does not flip with each write.
     */
    public Limits halved() {
      return new Limits((elements + 1) / 2, bytes / 2);
    }
  }

  /** The row of an element; {@link StoredRow#ABSENT} if it has none. */
  public StoredRow find(byte[] name) {
    int index = search(entries, name);
    return index < 0 ? StoredRow.ABSENT : entries.get(index).row;
  }

  /** The row of an element or of the head; null for a head that is stored by itself, if at all. */
  public @Nullable StoredRow find(EntryId id) {
    if (id instanceof Key) {
      return head.isAbsent() ? null : head;
    }
    return find(id.element());
  }

  /** The place of an element among the entries; negative if it has no row. */
  int indexOf(byte[] name) {
    return search(entries, name);
  }

  /** With other rows for the head or for elements; an absent row removes its element. */
  public Pack with(Map<EntryId, StoredRow> changes) {
    StoredRow nextHead = head;
    List<Entry> next = new ArrayList<>(entries.size() + changes.size());
    next.addAll(entries);
    for (Map.Entry<EntryId, StoredRow> change : changes.entrySet()) {
      byte[] name = change.getKey().element();
      if (name.length == 0) {
        nextHead = change.getValue();
      } else {
        put(next, new Entry(name, change.getValue()));
      }
    }
    return new Pack(nextHead, next);
  }

  /** With the rows of a write, and without what then lies below the floor. */
  public Pack after(StoredRow nextHead, List<Entry> written) {
    List<Entry> next = new ArrayList<>(entries.size() + written.size());
    next.addAll(entries);
    written.forEach(entry -> put(next, entry));
    ElementContext known = nextHead.row().elements();
    for (int i = next.size() - 1; i >= 0; i--) {
      Entry entry = next.get(i);
      if (!entry.isSiftedBy(known)) {
        put(
            next,
            new Entry(entry.name, new StoredRow(ElementSieve.sift(entry.row.row(), known), null)));
      }
    }
    return new Pack(nextHead, next);
  }

  /** Without what lies below the floor. */
  public Pack sifted() {
    return after(head, List.of());
  }

  private static void put(List<Entry> entries, Entry entry) {
    int index = search(entries, entry.name);
    if (entry.row.isAbsent()) {
      if (index >= 0) {
        entries.remove(index);
      }
    } else if (index >= 0) {
      entries.set(index, entry);
    } else {
      entries.add(-index - 1, entry);
    }
  }

  /** As {@link Arrays#binarySearch(int[], int)}. */
  private static int search(List<Entry> entries, byte[] name) {
    int low = 0;
    int high = entries.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Arrays.compareUnsigned(entries.get(middle).name, name);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return -low - 1;
  }

  /**
   * Whether these rows may be stored without their index, which has this floor: only the head can
   * tell it, and only a head with an element context is searched for a pack.
   */
  public boolean implies(Frontier indexFloor) {
    ElementContext known = head.row().elements();
    return !known.isEmpty() && known.floor().covers(indexFloor);
  }

  /** Whether no row has anything below the head's floor, so that all values count. */
  public boolean isSifted() {
    for (int i = 0; i < entries.size(); i++) {
      if (!entries.get(i).isSiftedBy(head.row().elements())) {
        return false;
      }
    }
    return true;
  }

  /**
   * What {@link ElementIndex#digest} is for these rows, if they are {@linkplain #isSifted sifted}.
   */
  public long digest() {
    long digest = 0;
    for (int i = 0; i < entries.size(); i++) {
      digest ^= Items.digestOf(entries.get(i).name, entries.get(i).row.row());
    }
    return digest;
  }

  /** The same for {@link ElementIndex#nextExpiryMillis}. */
  public long nextExpiryMillis() {
    long first = Long.MAX_VALUE;
    for (int i = 0; i < entries.size(); i++) {
      first = Math.min(first, Items.expiryMillisOf(entries.get(i).name, entries.get(i).row.row()));
    }
    return first;
  }

  /** The bytes of all names and values. */
  public long contentBytes() {
    long bytes = contentBytes(head.row());
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      bytes += entry.name.length + contentBytes(entry.row.row());
    }
    return bytes;
  }

  private static long contentBytes(Row row) {
    long bytes = 0;
    for (int i = 0; i < row.count(); i++) {
      bytes += row.sibling(i).contentBytes();
    }
    return bytes;
  }
}
