package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What the change of an element's row means for an {@link ElementIndex}. */
public final class RowChange {
  /** So many are best given to an index at once: their pages fit the processor's cache. */
  public static final int TOGETHER = 32;

  final Row before;
  final Row after;

  /** The items that the row has now. */
  final List<Item> fresh;

  /** Those that it had under other keys. */
  final List<Item> gone;

  /**
   * @param stored under what the element is
   * @param after sifted by the floor
   */
  public RowChange(byte[] stored, Row before, Row after) {
    this.before = before;
    this.after = after;
    this.fresh = Items.of(stored, after);
    this.gone = without(Items.of(stored, before), fresh);
  }

  /** The items whose keys no others have. */
  private static List<Item> without(List<Item> items, List<Item> others) {
    List<Item> rest = List.of();
    for (int i = 0; i < items.size(); i++) {
      if (!hasKey(others, items.get(i).key())) {
        rest = rest.isEmpty() ? new ArrayList<>(items.size()) : rest;
        rest.add(items.get(i));
      }
    }
    return rest;
  }

  private static boolean hasKey(List<Item> items, byte[] key) {
    for (int i = 0; i < items.size(); i++) {
      if (Arrays.equals(items.get(i).key(), key)) {
        return true;
      }
    }
    return false;
  }
}
