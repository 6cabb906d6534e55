package io.cartwheel.server.backup;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.Arrays;

/**
 * The sizes of any number of files, by name, in a bounded heap. It is a hash table with linear
 * probing, which keeps 128 bits of each name's hash, and moves to memory-mapped temporary files as
 * it grows. It has several shards because a mapping ends at 2 GB. For one thread.
 */
final class FileIndex {
  static final int ABSENT = -1;

  private static final int SHARD_BITS = 4;
  private static final int FIRST_SLOTS = 16;

  /** With all shards, 2.5 MB. */
  private static final int MAX_SLOTS_IN_HEAP = 8_192;

  // A slot has the two halves of the hash, and then the size plus 1; that is 0 in a free slot.
  private static final int SIZE_OFFSET = 2 * Long.BYTES;
  private static final int SLOT_BYTES = SIZE_OFFSET + Integer.BYTES;

  private final ByteBuffer[] shards = new ByteBuffer[1 << SHARD_BITS];
  private final int[] counts = new int[shards.length];

  FileIndex() {
    Arrays.setAll(shards, shard -> ByteBuffer.allocate(FIRST_SLOTS * SLOT_BYTES));
  }

  /** {@link #ABSENT} if the name was never put. */
  int sizeOf(String name) {
    HashValue128 hash = hashOf(name);
    ByteBuffer table = shards[shardOf(hash)];
    return sizeAt(
        table, find(table, hash.getMostSignificantBits(), hash.getLeastSignificantBits()));
  }

  void put(String name, int size) throws IOException {
    HashValue128 hash = hashOf(name);
    int shard = shardOf(hash);
    if (counts[shard] >= slotsOf(shards[shard]) / 4 * 3) {
      shards[shard] = doubled(shards[shard]);
    }
    if (put(shards[shard], hash.getMostSignificantBits(), hash.getLeastSignificantBits(), size)) {
      counts[shard]++;
    }
  }

  /** Returns whether the hash is new. */
  private static boolean put(ByteBuffer table, long high, long low, int size) {
    int at = find(table, high, low);
    boolean isNew = sizeAt(table, at) == ABSENT;
    table.putLong(at, high).putLong(at + Long.BYTES, low).putInt(at + SIZE_OFFSET, size + 1);
    return isNew;
  }

  /** The offset of the slot with this hash, or of the free one where it belongs. */
  private static int find(ByteBuffer table, long high, long low) {
    int at = Math.floorMod(low, slotsOf(table)) * SLOT_BYTES;
    while (sizeAt(table, at) != ABSENT
        && (table.getLong(at) != high || table.getLong(at + Long.BYTES) != low)) {
      at = (at + SLOT_BYTES) % table.capacity();
    }
    return at;
  }

  private static ByteBuffer doubled(ByteBuffer table) throws IOException {
    int bytes = Math.multiplyExact(2, table.capacity());
    ByteBuffer larger =
        slotsOf(table) < MAX_SLOTS_IN_HEAP ? ByteBuffer.allocate(bytes) : mapped(bytes);
    for (int at = 0; at < table.capacity(); at += SLOT_BYTES) {
      if (sizeAt(table, at) != ABSENT) {
        put(larger, table.getLong(at), table.getLong(at + Long.BYTES), sizeAt(table, at));
      }
    }
    return larger;
  }

  /** The file has no name once it is open, so nothing stays behind if the process is killed. */
  private static ByteBuffer mapped(int bytes) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            Files.createTempFile("cartwheel-index", ""), READ, WRITE, DELETE_ON_CLOSE)) {
      // With a sparse file, a full disk would show as a fault in a later access.
      ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
      for (long written = 0; written < bytes; ) {
        written += file.write(zeros.clear());
      }
      return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes);
    }
  }

  private static HashValue128 hashOf(String name) {
    return Hashing.murmur3_128().hashCharsTo128Bits(name);
  }

  private static int shardOf(HashValue128 hash) {
    return (int) (hash.getMostSignificantBits() >>> (Long.SIZE - SHARD_BITS));
  }

  private static int slotsOf(ByteBuffer table) {
    return table.capacity() / SLOT_BYTES;
  }

  private static int sizeAt(ByteBuffer table, int at) {
    return table.getInt(at + SIZE_OFFSET) - 1;
  }
}
