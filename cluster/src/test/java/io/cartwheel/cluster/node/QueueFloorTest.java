package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Element;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The floor of a collection replaces the tombstones of its oldest elements. It travels without the
 * rows, so it may pass an element only once every owner has stored that element's removal.
 */
class QueueFloorTest extends OneCollection {
  private static final int REMOVED = 20;

  private int nextField;

  @Test
  void floor_waitsForTheCommitOfItsCoordinator() {
    start(3);
    fill(0, REMOVED);
    // The floor moves only when it can pass a tombstone: this one, with all that is older.
    remove(0);
    nextField = REMOVED;
    appendSome();

    nodes.get(0).setDiskStalled(true);
    begin(key -> IntStream.range(1, REMOVED).forEach(field -> fields(key).remove(name(field))));
    appendSome();

    assertTrue(holds(0, 1), "the coordinator's disk lacks the removal");
    assertFalse(holds(1, 1) || holds(2, 1), "the other owners have the removal");
    assertFalse(hasFloor(1) || hasFloor(2), "the floor has passed what a crash would bring back");

    nodes.get(0).setDiskStalled(false);
    cluster.time.advanceMillis(1_000);
    appendSome();

    assertTrue(hasFloor(0) && hasFloor(1) && hasFloor(2), "the floor follows the commit");
  }

  /** One write makes the coordinator ask the owners, and a later one carries the floor. */
  private void appendSome() {
    for (int i = 0; i < 5; i++) {
      cluster.time.advanceMillis(5);
      byte[] field = name(nextField++);
      begin(key -> fields(key).put(new Element(field, new byte[1])));
    }
    cluster.time.advanceMillis(5);
  }

  private boolean hasFloor(int node) {
    return !nodes.get(node).row(KEY).elements().floor().isEmpty();
  }
}
