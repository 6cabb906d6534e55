package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteReader;
import java.io.IOException;
import java.util.List;

/**
 * Consecutive segments of a backup, by their indexes.
 *
 * @param end exclusive
 */
record SegmentRange(long first, long end) {
  static SegmentRange allOf(Manifest manifest) {
    return new SegmentRange(0, manifest.segments());
  }

  /** The segments that can have selected keys. The first may begin with other keys. */
  static SegmentRange of(RestoreOptions options, Manifest manifest, ChunkStore chunks)
      throws IOException {
    if (!options.isOneKey()) {
      RingPart part = options.part();
      long last = Position.firstOf(part.endSlot(), Position.SLOTS) - 1;
      return between(Position.firstOf(part.firstSlot(), Position.SLOTS), last, manifest, chunks);
    }
    // The name has another position in each database, all in one hash slot.
    List<Long> positions =
        manifest.facts().keys().keySet().stream()
            .filter(options::selects)
            .map(database -> Position.of(database, options.prefix()))
            .sorted(Long::compareUnsigned)
            .toList();
    return positions.isEmpty()
        ? new SegmentRange(0, 0)
        : between(positions.getFirst(), positions.getLast(), manifest, chunks);
  }

  /** Both positions are unsigned and inclusive, so -1 is the end of the ring. */
  private static SegmentRange between(long first, long last, Manifest manifest, ChunkStore chunks)
      throws IOException {
    return new SegmentRange(
        firstThatMayHold(first, manifest, chunks),
        last == -1 ? manifest.segments() : countBefore(last + 1, manifest, chunks));
  }

  /** A forced cut has the position of the cut before it, although it may lie within a later key. */
  private static long firstThatMayHold(long position, Manifest manifest, ChunkStore chunks)
      throws IOException {
    long index = Math.max(0, countBefore(position, manifest, chunks) - 1);
    while (index > 0
        && manifest.format() > 1
        && at(index, manifest).start().equals(at(index - 1, manifest).start().nextForced())) {
      index--;
    }
    return index;
  }

  /** How many segments begin before a position; a binary search. */
  private static long countBefore(long position, Manifest manifest, ChunkStore chunks)
      throws IOException {
    long low = 0;
    long high = position == 0 ? 0 : manifest.segments();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (Long.compareUnsigned(startOf(middle, manifest, chunks), position) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** A manifest of format 1 has no positions, so the segment itself is read. */
  private static long startOf(long index, Manifest manifest, ChunkStore chunks) throws IOException {
    Segment segment = at(index, manifest);
    return manifest.format() == 1
        ? StoredPart.read(new ByteReader(chunks.get(segment.chunks()))).toKey().position()
        : segment.start().position();
  }

  private static Segment at(long index, Manifest manifest) throws IOException {
    try (Manifest.Segments segments = manifest.openSegments()) {
      for (long skipped = 0; segments.hasNext() && skipped < index; skipped++) {
        segments.next();
      }
      return segments.peek();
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
