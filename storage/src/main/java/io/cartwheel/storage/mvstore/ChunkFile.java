package io.cartwheel.storage.mvstore;

import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Map;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.SingleFileStore;
import org.jspecify.annotations.Nullable;

/**
 * MVStore's file, made safe against a power loss that keeps any of the unsynced pages.
 *
 * <p>The file is a header and <i>chunks</i>, one for each version. MVStore trusts a chunk whose
 * first and last blocks are there, and looks for the latest one by following the header. After a
 * power loss such a chunk can have holes, and the header can point at nothing. MVStore's own
 * rollback reads those chunks, so it is no remedy. This class hides the unsealed chunks from the
 * opening instead, and then erases them.
 */
final class ChunkFile extends SingleFileStore {
  private static final int BLOCK_BYTES = 4096;
  private static final int HEADER_BLOCKS = 2;
  private static final int FOOTER_BYTES = 128;

  private final long latestVersion;
  private final boolean scansAll;
  private boolean isHiding;
  private boolean ordersWrites;

  /**
   * @param latestVersion the opening ignores the chunks of later ones
   * @param scansAll whether the opening searches the whole file instead of following the header
   */
  ChunkFile(Map<String, Object> config, long latestVersion, boolean scansAll) {
    super(config);
    this.latestVersion = latestVersion;
    this.scansAll = scansAll;
  }

  /** MVStore's recovery mode would scan too, but would also read damaged pages as empty ones. */
  @Override
  protected void readStoreHeader(boolean isRecoveryMode) {
    isHiding = true;
    super.readStoreHeader(scansAll);
    isHiding = false;
  }

  /** MVStore parses footers with this method, and skips one for which it throws. */
  @Override
  public SFChunk createChunk(Map<String, String> footer) {
    SFChunk chunk = super.createChunk(footer);
    if (isHiding && chunk.version > latestVersion) {
      throw new IllegalStateException("the chunk is not sealed");
    }
    return chunk;
  }

  /**
   * Erases the footers of versions after the opened one, whose numbers are about to be used again.
   * Live chunks are skipped, since a value can look like a footer.
   */
  void eraseLaterChunks() {
    BitSet live = new BitSet();
    for (SFChunk chunk : getChunks().values()) {
      if (chunk.maxLenLive > 0) {
        live.set(Math.toIntExact(chunk.block), Math.toIntExact(chunk.block + chunk.len));
      }
    }
    for (int block = live.nextClearBit(HEADER_BLOCKS);
        block < size() / BLOCK_BYTES;
        block = live.nextClearBit(block + 1)) {
      SFChunk footer = readChunkFooter(block + 1L);
      if (footer != null && footer.version > lastChunkVersion()) {
        writeFully(
            null, (block + 1L) * BLOCK_BYTES - FOOTER_BYTES, ByteBuffer.allocate(FOOTER_BYTES));
      }
    }
    sync();
    if (scansAll) {
      // Points the header at the opened version, which spares the next opening the scan.
      writeCleanShutdown();
    }
  }

  /**
   * Moves chunks towards the beginning of the file. That destroys the sealed version, so each chunk
   * becomes durable before its footer, and before the next write.
   */
  void moveChunks(int fillPercent, int limitBytes) {
    ordersWrites = true;
    try {
      compactMoveChunks(fillPercent, limitBytes, getMvStore());
    } finally {
      ordersWrites = false;
    }
    sync();
  }

  @Override
  protected void writeFully(@Nullable SFChunk chunk, long position, ByteBuffer bytes) {
    if (!ordersWrites) {
      super.writeFully(chunk, position, bytes);
      return;
    }
    int bodyBytes = bytes.remaining() - FOOTER_BYTES;
    // An earlier copy of the chunk may have left the same footer in this place.
    writeDurably(position + bodyBytes, ByteBuffer.allocate(FOOTER_BYTES));
    writeDurably(position, bytes.slice(bytes.position(), bodyBytes));
    writeDurably(position + bodyBytes, bytes.slice(bytes.position() + bodyBytes, FOOTER_BYTES));
  }

  private void writeDurably(long position, ByteBuffer bytes) {
    super.writeFully(null, position, bytes);
    sync();
  }
}
