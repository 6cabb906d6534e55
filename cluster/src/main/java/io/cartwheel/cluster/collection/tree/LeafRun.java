package io.cartwheel.cluster.collection.tree;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Neighbouring items in one leaf, numbered from 0, to be looked at where they are. Valid until the
 * tree changes.
 */
public final class LeafRun {
  final Page leaf;
  final int from;
  private final int size;

  LeafRun(Page leaf, int from, int to) {
    this.leaf = leaf;
    this.from = from;
    this.size = to - from;
  }

  /** The items of all, in their order. */
  public static List<Item> itemsOf(List<LeafRun> runs) {
    List<Item> items = new ArrayList<>();
    for (LeafRun run : runs) {
      for (int i = 0; i < run.size; i++) {
        items.add(run.item(i));
      }
    }
    return items;
  }

  public int size() {
    return size;
  }

  public Item item(int number) {
    return leaf.item(from + number);
  }

  /** An item's key without so many bytes at its beginning. */
  public byte[] key(int number, int skippedBytes) {
    return leaf.key(from + number, skippedBytes);
  }

  public long keyBytes(int number) {
    return leaf.keyBytes(from + number, from + number + 1);
  }

  public long tag(int number) {
    return leaf.tag(from + number);
  }

  /** What has been {@linkplain PageTable#keep kept} beside an item, not to be changed; or null. */
  public byte @Nullable [] value(int number) {
    return leaf.value(from + number);
  }
}
