package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.StoredKey.Use;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.LeafRun;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * The elements of one kind in one order, with ranks from 0. A range goes from one rank up to
 * another, exclusive, is cut to those that exist, and costs O(log n + m). Each method may throw as
 * those of a {@link Draft} do.
 */
public final class Ranking {
  /** Who pops one element from the disk will want the next: so many are fetched with it. */
  private static final int NEIGHBOURS = 128;

  private static final int NEIGHBOUR_BYTES = 8 << 10;

  /** Fewer are searched for one by one. */
  private static final int LEAST_RANGE = 32;

  /** A longer value is not kept beside its item: to find its row is little beside copying it. */
  private static final int KEPT_VALUE_BYTES = 256;

  private final Edits edits;
  private final ElementKind kind;
  private final boolean isByValue;

  /** The byte with which its items begin. */
  private final int first;

  Ranking(Edits edits, ElementKind kind, boolean isByValue) {
    this.edits = edits;
    this.kind = kind;
    this.isByValue = isByValue;
    this.first = kind.code() + (isByValue ? Items.BY_VALUE : 0);
  }

  ElementKind kind() {
    return kind;
  }

  public long size() {
    return edits.count(kind);
  }

  /**
   * How many elements come before a bound; O(log n).
   *
   * @param bound by value: a value and a name, one after the other; by name: a name, or the four
   *     bytes of a cursor if the kind is scattered. Or any beginning of these
   */
  public long rank(byte[] bound) {
    ElementIndex index = edits.index(kind);
    return index.tree().rank(Items.joined(first, bound, Element.NO_VALUE)) - index.rankOf(first);
  }

  /** The element at a rank, which must exist. */
  public Element at(long rank) {
    return range(rank, rank + 1).get(0);
  }

  /** The elements at several ranks, which must exist; they are fetched together. */
  public List<Element> atEach(long[] ranks) {
    List<Item> items = new ArrayList<>(ranks.length);
    CacheMiss missing = null;
    for (long rank : ranks) {
      try {
        items.add(items(rank, rank + 1).get(0));
      } catch (CacheMiss page) {
        missing = page;
      }
    }
    if (missing != null) {
      throw missing;
    }
    return elements(items, false);
  }

  /** The elements of a range. */
  public List<Element> range(long from, long to) {
    return elementsOfRange(items(from, to), from, to);
  }

  private List<Element> elementsOfRange(List<Item> items, long from, long to) {
    boolean isAtEnd = (from <= 0 || to >= size()) && items.size() < NEIGHBOURS;
    try {
      return elements(items, (isAtEnd ? size() : items.size()) >= LEAST_RANGE);
    } catch (CacheMiss missing) {
      // A capped stream looks at one entry after the other, until it trims them all.
      boolean isToBeTrimmed = kind == ElementKind.ENTRY && to <= NEIGHBOURS;
      if ((isAtEnd || isToBeTrimmed)
          && keyBytes(from - NEIGHBOURS, from + NEIGHBOURS) <= NEIGHBOUR_BYTES) {
        items(from - NEIGHBOURS, from + NEIGHBOURS).stream()
            .filter(item -> Items.sizeBytes(item) <= NEIGHBOUR_BYTES)
            .forEach(item -> edits.find(item.key(), Use.READ_IN_RANGE));
      }
      throw missing;
    }
  }

  /**
   * The same, for a caller that does not go on to change them. Of a range that is read again and
   * again, the values are kept beside the index, and no row is read.
   */
  public List<Element> view(long from, long to) {
    if (!hasRows()) {
      return range(from, to);
    }
    if (isPacked(from, to)) {
      return viewPacked(from, to);
    }
    List<LeafRun> runs = runs(from, to);
    List<Item> lacking = new ArrayList<>();
    for (LeafRun run : runs) {
      for (int i = 0; i < run.size(); i++) {
        if (run.value(i) == null) {
          lacking.add(run.item(i));
        }
      }
    }
    Iterator<Element> read = elementsOfRange(lacking, from, to).iterator();
    List<Element> elements = new ArrayList<>(countOf(from, to));
    for (LeafRun run : runs) {
      addAll(run, read, elements);
    }
    return elements;
  }

  private List<Element> viewPacked(long from, long to) {
    List<Element> elements = new ArrayList<>(countOf(from, to));
    for (long rank = Math.max(0, from); rank < Math.min(size(), to); rank++) {
      Pack.Entry entry = packedAt(rank);
      Row row = entry.row().row();
      edits.onRead(1, entry.name().length + row.sizeBytes());
      elements.add(Objects.requireNonNull(Element.of(kind, kind.nameIn(entry.name()), row)));
    }
    return elements;
  }

  /** Whether a range has elements, and is read from a pack, which is in the order by name. */
  private boolean isPacked(long from, long to) {
    return !isByValue && countOf(from, to) > 0 && !edits.index(kind).hasTree();
  }

  private Pack.Entry packedAt(long rank) {
    ElementIndex index = edits.index(kind);
    return index.packedByName().get((int) (index.rankOf(first) + rank));
  }

  /** Takes from {@code read} each element whose value is not kept, and offers it to be. */
  private void addAll(LeafRun run, Iterator<Element> read, List<Element> into) {
    byte[][] offered = null;
    long keptBytes = 0;
    for (int i = 0; i < run.size(); i++) {
      byte[] kept = run.value(i);
      Element element = kept != null ? new Element(run.key(i, kind.nameAt()), kept) : read.next();
      into.add(element);
      if (kept != null) {
        keptBytes += kept.length;
      } else if (element.expiryMillis() == Sibling.NO_EXPIRY
          && element.value().length <= KEPT_VALUE_BYTES) {
        offered = offered == null ? new byte[run.size()][] : offered;
        offered[i] = element.value();
      }
    }
    edits.onRead(0, keptBytes);
    if (offered != null) {
      edits.stored().keep(run, offered);
    }
  }

  /** The names of a range; no row is read. */
  public List<byte[]> names(long from, long to) {
    List<byte[]> names = new ArrayList<>();
    for (Item item : items(from, to)) {
      names.add(isByValue ? Items.ranked(item).name() : kind.nameIn(item.key()));
    }
    return names;
  }

  /**
   * How many elements at one end of a range have about so many bytes; one at least, if there is
   * any.
   */
  public int fitting(long from, long to, boolean fromTheEnd, long maxBytes) {
    if (maxBytes == Long.MAX_VALUE) {
      return countOf(from, to);
    }
    long begin = Math.max(0, from);
    long end = Math.min(size(), to);
    while (end - begin > 1 && keyBytes(begin, end) > maxBytes) {
      if (fromTheEnd) {
        begin += (end - begin) / 2;
      } else {
        end -= (end - begin) / 2;
      }
    }
    long[] sizes = sizes(begin, end);
    long bytes = 0;
    int count = 0;
    for (; count < sizes.length && bytes <= maxBytes; count++) {
      bytes += sizes[fromTheEnd ? sizes.length - 1 - count : count];
    }
    return count;
  }

  /** About how many bytes a range has; at most twice too many. No row is read. */
  long bytesOf(long from, long to) {
    return Arrays.stream(sizes(from, to)).sum();
  }

  private long[] sizes(long from, long to) {
    if (isPacked(from, to)) {
      long[] sizes = new long[countOf(from, to)];
      for (int i = 0; i < sizes.length; i++) {
        Pack.Entry entry = packedAt(from + i);
        sizes[i] = entry.name().length + Items.valueBytes(Items.tagOf(entry.row().row()));
      }
      return sizes;
    }
    List<LeafRun> runs = runs(from, to);
    long[] sizes = new long[countOf(from, to)];
    int at = 0;
    for (LeafRun run : runs) {
      for (int i = 0; i < run.size(); i++) {
        sizes[at++] = run.keyBytes(i) + (isByValue ? 0 : Items.valueBytes(run.tag(i)));
      }
    }
    return sizes;
  }

  /** About how many bytes the element at a rank has, which must exist; no row is read. */
  public long bytesAt(long rank) {
    return Items.sizeBytes(items(rank, rank + 1).get(0));
  }

  private List<Item> items(long from, long to) {
    if (!isPacked(from, to)) {
      return LeafRun.itemsOf(runs(from, to));
    }
    List<Item> items = new ArrayList<>(countOf(from, to));
    for (long rank = Math.max(0, from); rank < Math.min(size(), to); rank++) {
      Pack.Entry entry = packedAt(rank);
      edits.onRead(1, entry.name().length);
      items.add(Items.byName(entry.name(), entry.row().row()));
    }
    return items;
  }

  private int countOf(long from, long to) {
    return (int) Math.max(0, Math.min(size(), to) - Math.max(0, from));
  }

  private List<LeafRun> runs(long from, long to) {
    long begin = Math.max(0, from);
    long end = Math.min(size(), to);
    if (begin >= end) {
      return List.of();
    }
    // Before their pages are fetched: names may be as long as values.
    edits.onRead(end - begin, end - begin == 1 ? 0 : keyBytes(begin, end));
    ElementIndex index = edits.index(kind);
    long base = index.rankOf(first);
    List<LeafRun> runs = index.tree().runs(base + begin, base + end);
    edits.onRead(0, end - begin == 1 ? runs.get(0).keyBytes(0) : 0);
    return runs;
  }

  /** How many bytes a range has in the index: its names, and a few more for each; O(log n). */
  public long keyBytes(long from, long to) {
    if (isPacked(from, to)) {
      long bytes = 0;
      for (long rank = Math.max(0, from); rank < Math.min(size(), to); rank++) {
        bytes += packedAt(rank).name().length;
      }
      return bytes;
    }
    ElementIndex index = edits.index(kind);
    long base = index.rankOf(first);
    return index.tree().keyBytes(base + Math.max(0, from), base + Math.min(size(), to));
  }

  /** Whether its items do not say all. */
  private boolean hasRows() {
    return !isByValue && kind != ElementKind.MEMBER;
  }

  private List<Element> elements(List<Item> items, boolean areRange) {
    List<Element> elements = new ArrayList<>(items.size());
    if (!hasRows()) {
      for (Item item : items) {
        elements.add(
            isByValue
                ? Items.ranked(item)
                : new Element(kind.nameIn(item.key()), Element.NO_VALUE));
      }
      return elements;
    }
    List<byte[]> stored = new ArrayList<>(items.size());
    items.forEach(item -> stored.add(item.key()));
    for (KnownElement known : edits.getAll(stored, areRange ? Use.READ_IN_RANGE : Use.READ)) {
      elements.add(Objects.requireNonNull(known.element(), "an item without its row"));
    }
    return elements;
  }
}
