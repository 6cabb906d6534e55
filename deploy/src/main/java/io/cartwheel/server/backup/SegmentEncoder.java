package io.cartwheel.server.backup;

import io.cartwheel.server.backup.Segment.Boundary;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores each segment as a delta to the same segment of the previous backup, or whole if that is
 * not worth it. It reads all that it builds on, so damage never passes into a new backup. Several
 * segments are under way at once, and enter the manifest in order.
 */
final class SegmentEncoder implements Closeable {
  /** The most files that a restore reads for one segment: the base and three deltas. */
  private static final int MAX_CHUNKS = 4;

  /** The most bytes that it reads, relative to the estimate for a segment that is stored whole. */
  private static final double MAX_READ_AMPLIFICATION = 1.5;

  /**
   * Bounds memory, because a delta needs two versions. Only a huge value makes a longer segment.
   */
  private static final int MAX_CONTENT_BYTES = 6 << 20;

  /** The content and its previous version, their compressed forms, and the delta's check. */
  private static final int BYTES_PER_CONTENT_BYTE = 6;

  /**
   * @param warnings for the listener, which belongs to the job's thread
   */
  private record Encoded(Segment segment, List<String> warnings) {}

  private final ChunkStore chunks;
  private final int format;
  private final Pipeline<Encoded> pipeline;
  private final Manifest.@Nullable Segments previous;

  /** The previous backup's segments at the current position. */
  private final Map<Boundary, Segment> candidates = new HashMap<>();

  private long position;

  /**
   * @param previous null to store all segments whole; closed with this encoder
   */
  SegmentEncoder(
      ChunkStore chunks,
      Manifest.Writer manifest,
      Manifest.@Nullable Segments previous,
      Listener listener) {
    this.chunks = chunks;
    this.format = manifest.format();
    this.previous = previous;
    this.pipeline =
        new Pipeline<>(
            Pipeline.SEGMENTS,
            encoded -> {
              encoded.warnings.forEach(listener::note);
              manifest.add(encoded.segment);
            });
  }

  /** Takes the segments in order. The caller may reuse the buffer. */
  void add(Boundary start, byte[] buffer, int length) throws IOException {
    Segment earlier = length > MAX_CONTENT_BYTES ? null : previousAt(start);
    long bytes =
        (long) BYTES_PER_CONTENT_BYTE
            * Math.max(length, earlier == null ? 0 : earlier.contentBytes());
    byte[] content = Pipeline.runsAlone(bytes) ? buffer : Arrays.copyOf(buffer, length);
    List<Chunk> chain = earlier == null ? List.of() : earlier.chunks();
    pipeline.submit(
        bytes,
        () -> {
          List<String> warnings = new ArrayList<>();
          return new Encoded(store(start, content, length, chain, warnings), warnings);
        });
  }

  /** Returns once all segments are stored, and in the manifest. */
  void finish() throws IOException {
    pipeline.finish();
  }

  private Segment store(
      Boundary start, byte[] content, int length, List<Chunk> earlier, List<String> warnings)
      throws IOException {
    List<Chunk> chain = earlier;
    byte[] source = readIfIntact(chain, warnings);
    if (source != null && Arrays.equals(source, 0, source.length, content, 0, length)) {
      return new Segment(start, length, chain);
    } else if (source != null && chain.size() >= MAX_CHUNKS) {
      chain = withoutNewestDeltas(chain);
      source = readIfIntact(chain, warnings);
    }

    if (source != null) {
      byte[] delta = compressedDelta(source, content, length);
      long wholeBytes = chunks.compressor().estimateFileBytes(content, length);
      if (delta.length < wholeBytes
          && Segment.bytesOf(chain) + delta.length <= MAX_READ_AMPLIFICATION * wholeBytes) {
        List<Chunk> longer = new ArrayList<>(chain);
        longer.add(chunks.put(format, delta));
        return new Segment(start, length, longer);
      }
    }
    byte[] whole = chunks.compressor().fileOf(content, length);
    return new Segment(start, length, List.of(chunks.put(format, whole)));
  }

  /** Null if the previous backup has nothing to build on. */
  private @Nullable Segment previousAt(Boundary start) throws IOException {
    if (start.position() != position) {
      candidates.clear();
      position = start.position();
    }
    while (previous != null
        && previous.hasNext()
        && Long.compareUnsigned(previous.peek().start().position(), position) <= 0) {
      Segment next = previous.next();
      if (next.start().position() == position && next.contentBytes() <= MAX_CONTENT_BYTES) {
        candidates.put(next.start(), next);
      }
    }
    return candidates.remove(start);
  }

  private byte @Nullable [] readIfIntact(List<Chunk> chain, List<String> warnings)
      throws IOException {
    try {
      return chain.isEmpty() ? null : chunks.get(chain);
    } catch (IOException e) {
      warnings.add("warning: " + Damage.describe(e) + "; the new backup does not depend on it");
      return null;
    }
  }

  /**
   * The next delta replaces the newest, and each older one that is not much larger than those after
   * it. As in size-tiered compaction, large deltas are thus rewritten rarely.
   */
  private static List<Chunk> withoutNewestDeltas(List<Chunk> chain) {
    int kept = MAX_CHUNKS - 1;
    while (kept > 1
        && chain.get(kept - 1).bytes() <= 2 * Segment.bytesOf(chain.subList(kept, chain.size()))) {
      kept--;
    }
    return chain.subList(0, kept);
  }

  /** Checks the round trip, because a wrong delta would show only in restored data. */
  private byte[] compressedDelta(byte[] source, byte[] content, int length) throws IOException {
    byte[] delta = Delta.encode(source, content, length);
    if (!Arrays.equals(Delta.apply(source, delta), 0, length, content, 0, length)) {
      throw new IllegalStateException("a delta does not reproduce its segment");
    }
    return chunks.compressor().fileOf(delta, delta.length);
  }

  @Override
  public void close() throws IOException {
    pipeline.close();
    if (previous != null) {
      previous.close();
    }
  }
}
