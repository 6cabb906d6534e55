package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.StoredKey.Use;
import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.Frontier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Deletes the elements that a replica holds, and no others. A floor deletes all elements of the
 * writes below it, so it may pass only writes that have arrived in full. Any other element gets a
 * tombstone of its own. Methods may throw as those of a {@link Draft} do.
 *
 * @param seen the index of the elements that are to go
 * @param floor the highest that is safe
 */
record ObservedRemoval(ElementIndex seen, Frontier floor) {
  private static final int SLICE_ITEMS = 8_192;

  /** A part of a delete takes at most a transaction's memory limit divided by this. */
  private static final int PART_SHARE = 8;

  /** A delete examines up to so many elements even if it could do without. */
  private static final int ALWAYS_EXAMINED = 16_384;

  /**
   * Whether a delete may let its floor pass all writes that it knows of. While no site or replica
   * is behind, what these lack arrives within moments, so the result is that of a slightly later
   * delete. Only a request that has read the whole key could tell the difference.
   */
  static boolean canPassWritesInTransit(Edits edits, Keyspace keyspace) {
    long live = edits.stored().index().live();
    // The entries of a stream can be the smaller part of its elements, beside its pending lists.
    return live > ALWAYS_EXAMINED && edits.elementsRead() < live / 4 && isCurrent(edits, keyspace);
  }

  /** Whether no old write of the key is in transit. If one may be, the request is told. */
  static boolean isCurrent(Edits edits, Keyspace keyspace) {
    ExecutionContext execution = edits.execution();
    Key key = edits.stored().key();
    boolean isCurrent =
        execution.coordinator().completeness().isCurrent(key, keyspace, execution.nowMillis());
    if (!isCurrent) {
      edits.stored().onWritesInTransit();
    }
    return isCurrent;
  }

  /** Whether the floor alone deletes them all. */
  boolean needsNoTombstones() {
    return floor.covers(seen.context().written());
  }

  /**
   * The items that the floor may leave alive.
   *
   * @throws StepTooLarge if they are more than {@code most}
   */
  List<Item> aboveFloor(ExecutionContext execution, long most) {
    if (needsNoTombstones()) {
      return List.of();
    }
    // Not added to the request's reads: a drain has just read the same elements.
    if (seen.live() > execution.maxRead()) {
      throw new StepTooLarge();
    }
    long[] actors = floor.actors();
    List<Item> above = new ArrayList<>();
    for (long from = 0; from < seen.live(); from += SLICE_ITEMS) {
      for (Item item : slice(from)) {
        if (!isBelowFloor(item, actors)) {
          above.add(item);
        }
      }
      if (above.size() > most) {
        throw new StepTooLarge();
      }
    }
    return above;
  }

  private List<Item> slice(long from) {
    return seen.tree().items(from, Math.min(seen.live(), from + SLICE_ITEMS));
  }

  private boolean isBelowFloor(Item item, long[] actors) {
    return Arrays.stream(actors)
        .anyMatch(actor -> Items.isWrittenBy(item, actor) && item.time() <= floor.timeOf(actor));
  }

  /** Writes the tombstones for a draft that was cleared, except where it has written since. */
  void completeClearing(Edits edits) {
    if (!needsNoTombstones()) {
      edits.stored().onWritesInTransit();
    }
    List<Item> items = aboveFloor(edits.execution(), edits.execution().maxChanged());
    for (KnownElement known : edits.getAll(namesOf(items), Use.OVERWRITE)) {
      if (!known.isChanged()) {
        ElementWrites.put(edits, known, null);
      }
    }
  }

  /** Writes the tombstones for a later state of the key, except where an element has changed. */
  void removeUnchanged(Edits edits) {
    List<Item> items = aboveFloor(edits.execution(), edits.execution().maxChanged());
    List<KnownElement> rows = edits.getAll(namesOf(items), Use.READ);
    for (int i = 0; i < items.size(); i++) {
      Item then = items.get(i);
      if (Items.byName(then.key(), rows.get(i).row()).hash() == then.hash()) {
        ElementWrites.put(edits, rows.get(i), null);
      }
    }
  }

  /** The first elements, as many as are sure to fit a step and a transaction. */
  List<Item> firstPart(Edits edits) {
    ExecutionContext execution = edits.execution();
    long bytesLeft =
        Math.min(execution.coordinator().maxBytes() / 4, execution.memoryLimitBytes() / PART_SHARE);
    long most = Math.min(SLICE_ITEMS, 1 + bytesLeft / RemoteKey.ROW_OVERHEAD_BYTES);
    List<Item> items = new ArrayList<>();
    for (Item item : seen.tree().items(0, Math.min(seen.live(), most))) {
      if (bytesLeft > 0) {
        items.add(item);
        bytesLeft -=
            RemoteKey.ROW_OVERHEAD_BYTES
                + edits.stored().key().bytes().length
                + Items.sizeBytes(item);
      }
    }
    return items;
  }

  /** Writes a tombstone for each. */
  static void remove(Edits edits, List<Item> items) {
    edits.getAll(namesOf(items), Use.READ).forEach(known -> ElementWrites.put(edits, known, null));
  }

  private static List<byte[]> namesOf(List<Item> items) {
    return items.stream().map(Item::key).toList();
  }
}
