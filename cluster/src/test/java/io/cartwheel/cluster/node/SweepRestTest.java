package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import org.junit.jupiter.api.Test;

class SweepRestTest extends OneCollection {
  /** Too many for a pack, and too few to be swept at once. */
  private static final int FIELDS = 50;

  @Test
  void sweepThatHasWaitedForAnAbandonedSnapshot_doesNotDelayTheNext() {
    start(1);
    fill(0, FIELDS);
    query(0, Draft::snapshot);
    write(Draft::delete);
    cluster.time.advanceMillis(50_000);
    assertTrue(holds(0, 0), "the snapshot keeps the row");
    cluster.time.advanceMillis(20_000);
    assertFalse(holds(0, 0), "the snapshot has expired");

    fill(0, FIELDS);
    write(Draft::delete);
    cluster.time.advanceMillis(60_000);

    assertFalse(holds(0, 0));
  }
}
