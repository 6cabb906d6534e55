package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import java.io.IOException;

/** Reads segments of a backup in order, and fetches the next ones meanwhile. */
record SegmentReader(Manifest manifest, ChunkStore chunks, SegmentRange range) {
  /** The files, the growing buffer that they are inflated into, and the result of a delta. */
  private static final int BYTES_PER_CONTENT_BYTE = 4;

  /** Format 1 does not record the length of the content, so this is a guess. */
  private static final int COMPRESSION_RATIO = 8;

  @FunctionalInterface
  interface Visitor {
    /** Returns whether to go on. */
    boolean visit(long index, ByteReader records) throws IOException;
  }

  private record Content(long index, byte[] records) {}

  SegmentReader within(SegmentRange other) {
    return new SegmentReader(manifest, chunks, other);
  }

  /** Visits the segments of the range that are not before this index. */
  void forEachFrom(long firstIndex, Visitor visitor) throws IOException {
    boolean[] goesOn = {true};
    Pipeline.Sink<Content> onRead =
        content ->
            goesOn[0] = goesOn[0] && visitor.visit(content.index, new ByteReader(content.records));
    try (Manifest.Segments segments = manifest.openSegments();
        Pipeline<Content> reads = new Pipeline<>(Pipeline.SEGMENTS, onRead)) {
      for (long next = 0; goesOn[0] && next < range.end() && segments.hasNext(); next++) {
        long index = next;
        Segment segment = segments.next();
        if (index >= Math.max(firstIndex, range.first())) {
          reads.submit(memoryFor(segment), () -> new Content(index, chunks.get(segment.chunks())));
        }
      }
      reads.finish();
    }
  }

  private long memoryFor(Segment segment) {
    return BYTES_PER_CONTENT_BYTE
        * (manifest.format() == 1
            ? Math.max(Segmenter.MEAN_BYTES, COMPRESSION_RATIO * Segment.bytesOf(segment.chunks()))
            : segment.contentBytes());
  }
}
