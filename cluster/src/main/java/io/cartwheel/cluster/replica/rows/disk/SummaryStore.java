package io.cartwheel.cluster.replica.rows.disk;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The summaries that a clean stop leaves on the disk, behind the expiry index in its table. They
 * count only with the <em>mark</em>, which is written once they and all rows are on the disk. The
 * next start removes it, synced, before it changes a row. All methods wait for the disk.
 */
public final class SummaryStore {
  /** The key of the mark, and the first byte of all others. */
  private static final byte[] MARK = {(byte) 0xf0};

  private static final byte[] END = {(byte) 0xf1};
  private static final int CHUNK_BYTES = 512 << 10;

  /** One piece of one summary. */
  public record Id(int shard, String name, int piece) {
    private byte[] keyOf(int chunk) {
      return new ByteWriter()
          .writeRaw(MARK)
          .writeInt(shard)
          .writeString(name)
          .writeInt(piece)
          .writeInt(chunk)
          .toByteArray();
    }

    private static Id of(byte[] key) {
      ByteReader in = new ByteReader(key, MARK.length, key.length - MARK.length);
      return new Id(in.readInt(), in.readString(), in.readInt());
    }
  }

  private final StorageEngine engine;

  public SummaryStore(StorageEngine engine) {
    this.engine = engine;
  }

  /**
   * Makes the next start scan all rows. Whoever changes rows, pages or the table of the expiry
   * index while no node runs calls this first.
   */
  public static void discard(StorageEngine engine) {
    try (WriteBatch batch = engine.newBatch()) {
      batch.delete(NodeStore.EXPIRIES, MARK);
      engine.write(batch, Durability.SYNCED);
    }
  }

  public void put(Map<Id, byte[]> pieces) {
    try (WriteBatch batch = engine.newBatch()) {
      pieces.forEach((id, piece) -> addChunks(batch, id, withChecksum(piece)));
      engine.write(batch, Durability.BUFFERED);
    }
  }

  /** The last chunk is shorter than the others, if need be empty but for its first byte. */
  private static void addChunks(WriteBatch batch, Id id, byte[] bytes) {
    for (int from = 0; from <= bytes.length; from += CHUNK_BYTES) {
      int length = Math.min(CHUNK_BYTES, bytes.length - from);
      ByteWriter chunk = new ByteWriter(1 + length).writeBoolean(length < CHUNK_BYTES);
      batch.put(
          NodeStore.EXPIRIES,
          id.keyOf(from / CHUNK_BYTES),
          chunk.writeRaw(bytes, from, length).finish());
    }
  }

  /**
   * Makes the summaries count. No row may change afterwards.
   *
   * @param terms what they depend on besides the rows
   */
  public void mark(byte[] terms) {
    engine.sync();
    try (WriteBatch batch = engine.newBatch()) {
      batch.put(NodeStore.EXPIRIES, MARK, terms);
      engine.write(batch, Durability.SYNCED);
    }
  }

  /**
   * Hands over the intact pieces if they are marked with these terms, and removes all.
   *
   * @param terms null to accept none
   */
  public void take(byte @Nullable [] terms, BiConsumer<Id, ByteReader> taker) {
    try (WriteBatch removal = engine.newBatch()) {
      try (StorageIterator stored = engine.iterate(NodeStore.EXPIRIES, MARK, END)) {
        boolean isMarked = false;
        ByteWriter piece = new ByteWriter();
        while (stored.next()) {
          byte[] key = stored.key();
          removal.delete(NodeStore.EXPIRIES, key);
          if (Arrays.equals(key, MARK)) {
            isMarked = Arrays.equals(stored.value(), terms);
          } else if (isMarked) {
            byte[] chunk = stored.value();
            piece.writeRaw(chunk, 1, chunk.length - 1);
            if (chunk[0] != 0) {
              takeIfIntact(key, piece, taker);
              piece.clear();
            }
          }
        }
      }
      if (removal.size() > 0) {
        engine.write(removal, Durability.SYNCED);
      }
    }
  }

  private static void takeIfIntact(byte[] key, ByteWriter piece, BiConsumer<Id, ByteReader> taker) {
    int length = piece.size() - Integer.BYTES;
    byte[] bytes = piece.buffer();
    if (length >= 0 && ByteBuffer.wrap(bytes).getInt(length) == checksum(bytes, length)) {
      taker.accept(Id.of(key), new ByteReader(bytes, 0, length));
    }
  }

  private static byte[] withChecksum(byte[] piece) {
    return new ByteWriter(piece.length + Integer.BYTES)
        .writeRaw(piece)
        .writeInt(checksum(piece, piece.length))
        .finish();
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 0, length);
    return (int) checksum.getValue();
  }
}
