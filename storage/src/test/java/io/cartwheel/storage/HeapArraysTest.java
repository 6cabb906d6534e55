package io.cartwheel.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapArraysTest {
  private static final long MIB = 1 << 20;

  private final HeapArrays g1 = HeapArrays.g1(16 * MIB);

  @Test
  void largeArray_takesWholeRegions() {
    assertEquals(16 * MIB, g1.footprint(8 * MIB));
    assertEquals(32 * MIB, g1.footprint(16 * MIB));
  }

  @Test
  void smallerArray_takesItsShareOfARegion() {
    assertEquals(8 * MIB, g1.footprint(6 * MIB));
    assertEquals(MIB, g1.footprint(MIB - HeapArrays.HEADER_BYTES));
  }

  @Test
  void noArray_exceedsTheWorstCase() {
    for (long length = 64 << 10; length < 100 * MIB; length += 4_099) {
      assertTrue(g1.footprint(length) <= g1.maxFootprint(length), length + " bytes");
    }
  }

  @Test
  void serialCollectorOfTheTests_wastesNothing() {
    assertEquals(HeapArrays.CONTIGUOUS, HeapArrays.running());
    assertEquals(MIB, HeapArrays.CONTIGUOUS.footprint(MIB));
  }
}
