package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteReader;
import java.io.IOException;

/**
 * Consecutive segments of a backup, by their indexes.
 *
 * @param end exclusive
 */
record SegmentRange(long first, long end) {
  static SegmentRange allOf(Manifest manifest) {
    return new SegmentRange(0, manifest.segments());
  }

  /** The segments that can have keys of a part. The first may begin in the part before it. */
  static SegmentRange of(RingPart part, Manifest manifest, ChunkStore chunks) throws IOException {
    long before = countBefore(part.firstSlot(), manifest, chunks);
    return new SegmentRange(Math.max(0, before - 1), countBefore(part.endSlot(), manifest, chunks));
  }

  /** How many segments begin before a slot; a binary search. */
  private static long countBefore(int slot, Manifest manifest, ChunkStore chunks)
      throws IOException {
    long low = slot == Position.SLOTS ? manifest.segments() : 0;
    long high = slot == 0 ? 0 : manifest.segments();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (firstSlotOf(middle, manifest, chunks) < slot) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** A manifest of format 1 has no positions, so the segment itself is read. */
  private static int firstSlotOf(long index, Manifest manifest, ChunkStore chunks)
      throws IOException {
    try (Manifest.Segments segments = manifest.openSegments()) {
      for (long skipped = 0; segments.hasNext() && skipped < index; skipped++) {
        segments.next();
      }
      Segment segment = segments.peek();
      return manifest.format() == 1
          ? Position.slotOf(StoredPart.read(new ByteReader(chunks.get(segment.chunks()))).key())
          : Position.slot(segment.start().position());
    }
  }

  boolean includes(long index) {
    return index >= first && index < end;
  }

  /** How much of the range is done with this segment, from 0 to 1. */
  double fractionAfter(long index) {
    return (index + 1.0 - first) / (end - first);
  }
}
