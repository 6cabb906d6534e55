package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.Item;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Chooses what a fetch brings besides what a command has missed. A batch of a queue's scripts takes
 * one element after the other from an end of a collection, and looks up names all over a sorted
 * set; each would be a round trip.
 */
final class ElementReadAhead {
  private static final int END_ITEMS = 32;
  private static final int END_BYTES = 64 << 10;

  private final ElementIndex index;
  private final List<byte[]> elements = new ArrayList<>();
  private final byte[] missed;

  private ElementReadAhead(ElementIndex index, byte[] missed) {
    this.index = index;
    this.missed = missed;
  }

  /**
   * The elements at that end of the collection where this one is; none if it is not near an end.
   */
  static List<byte[]> near(byte[] missed, ElementIndex index) {
    ElementKind kind = ElementKind.of(missed);
    ElementReadAhead ahead = new ElementReadAhead(index, missed);
    if (kind != null && (kind.isRanked() || !kind.isScattered())) {
      long first = index.rankOf(kind.code() + (kind.isScattered() ? Items.BY_VALUE : 0));
      if (ahead.collect(kind, first, 1) || ahead.collect(kind, first + index.count(kind) - 1, -1)) {
        return ahead.elements;
      }
    }
    return List.of();
  }

  /** Goes inwards from one end; returns whether it has passed the missed element. */
  private boolean collect(ElementKind kind, long end, int step) {
    elements.clear();
    long count = Math.min(END_ITEMS, index.count(kind));
    try {
      for (long i = 0, bytes = 0; i < count && bytes < END_BYTES; i++) {
        Item item = index.tree().items(end + step * i, end + step * i + 1).get(0);
        elements.add(
            Items.isByName(item.key()) ? item.key() : kind.stored(Items.ranked(item).name()));
        bytes += Items.sizeBytes(item);
      }
    } catch (CacheMiss page) {
      // That page comes with this fetch, and its rows with the next.
    }
    return elements.stream().anyMatch(element -> Arrays.equals(element, missed));
  }
}
