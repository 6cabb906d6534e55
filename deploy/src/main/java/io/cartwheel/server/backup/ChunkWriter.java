package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.backup.KeyPart;
import java.io.IOException;

/**
 * Cuts the records of a backup into chunks. Where a chunk ends depends on the keys there and not on
 * what came before, so a change alters only the chunk that it falls into (content-defined
 * chunking).
 */
final class ChunkWriter {
  /** The mean size of a chunk before compression, in a large backup; a power of two. */
  private static final int MEAN_BYTES = 1 << 20;

  private static final int MAX_BYTES = 4 * MEAN_BYTES;

  /** No chunk spans two of the ranges that so many top bits name, so small backups share too. */
  private static final int RANGE_BITS = 8;

  @FunctionalInterface
  interface Sink {
    void accept(byte[] content, int length) throws IOException;
  }

  private final Sink sink;
  private final ByteWriter content = new ByteWriter();
  private long range;

  ChunkWriter(Sink sink) {
    this.sink = sink;
  }

  /**
   * Whether a chunk should end after an entry: by its hash, with a chance that grows with its size.
   */
  static boolean endsChunk(EntryId entry, int bytes) {
    return (entry.hash() & (MEAN_BYTES - 1)) < bytes;
  }

  void add(Key key, KeyPart part, boolean endsChunk) throws IOException {
    long keyRange = key.position() >>> (Long.SIZE - RANGE_BITS);
    if (keyRange != range) {
      flush();
      range = keyRange;
    }
    new StoredPart(key.database(), key.bytes(), part.encode()).write(content);
    // A restore resumes at the start of a chunk, and would add a further sibling twice.
    boolean mayEnd = part.isLast() || !part.isString();
    if (mayEnd && (endsChunk || content.size() >= MAX_BYTES)) {
      flush();
    }
  }

  void flush() throws IOException {
    if (content.size() > 0) {
      sink.accept(content.buffer(), content.size());
      content.clear();
    }
  }
}
