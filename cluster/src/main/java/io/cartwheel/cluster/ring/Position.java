package io.cartwheel.cluster.ring;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.format.DataFormat;

/**
 * The one number that places a key: 14 bits of Redis hash slot, then 50 bits of a hash of the whole
 * key; compared as unsigned. Its top bits are the partition, a longer prefix is a leaf of a hash
 * tree, and SCAN walks in its order.
 */
public final class Position {
  /** Which function fills the lower bits; part of the peer handshake and of the stored format. */
  public static final int HASH_VERSION = DataFormat.POSITION_HASH.only();

  public static final int SLOT_BITS = 14;
  public static final int SLOTS = 1 << SLOT_BITS;

  /** 2^64 divided by the golden ratio: its multiples are spread evenly. */
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private Position() {}

  /**
   * The position of a key in a database. The slot ignores the database. The lower bits differ
   * between any two databases, so equal names never share a position or a hash.
   */
  public static long of(int database, byte[] key) {
    return of(key) ^ (database * GOLDEN) >>> SLOT_BITS;
  }

  /** The position of a key in database 0. */
  public static long of(byte[] key) {
    return ((long) slotOf(key) << (64 - SLOT_BITS))
        | (Hashing.xxh3_64().hashBytesToLong(key) >>> SLOT_BITS);
  }

  /**
   * The Redis hash slot: CRC16/XMODEM of the hash tag if the key has one, else of the whole key.
   */
  public static int slotOf(byte[] key) {
    int from = 0;
    int to = key.length;
    for (int open = 0; open < key.length; open++) {
      if (key[open] == '{') {
        for (int close = open + 1; close < key.length; close++) {
          if (key[close] == '}') {
            if (close > open + 1) {
              from = open + 1;
              to = close;
            }
            break;
          }
        }
        break;
      }
    }
    return Crc16.of(key, from, to) & (SLOTS - 1);
  }

  public static int slot(long position) {
    return (int) (position >>> (64 - SLOT_BITS));
  }

  /** The partition of a position in a ring of {@code partitions}, a power of two up to 16384. */
  public static int partition(long position, int partitions) {
    int bits = Integer.numberOfTrailingZeros(partitions);
    return bits == 0 ? 0 : (int) (position >>> (64 - bits));
  }

  /** The first position of a partition. */
  public static long firstOf(int partition, int partitions) {
    int bits = Integer.numberOfTrailingZeros(partitions);
    return bits == 0 ? 0 : (long) partition << (64 - bits);
  }
}
