package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Describes a target as literals and copies from a source, as Git's pack files do. It works on
 * bytes, so one changed element of a collection or a few changed bytes of a long string cost as
 * little as a changed key.
 *
 * <p>The encoder indexes the source's aligned blocks, looks up the block at each offset of the
 * target, and extends a match in both directions.
 */
final class Delta {
  private static final int BLOCK_BYTES = 2 * Long.BYTES;
  private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private Delta() {}

  /** The delta from the source to the first {@code length} bytes of the target. */
  static byte[] encode(byte[] source, byte[] target, int length) {
    int[] offsets = index(source);
    ByteWriter out = new ByteWriter().writeVarint(length);
    int done = 0;
    for (int at = 0; at + BLOCK_BYTES <= length; at++) {
      int from = offsets[slot(target, at, offsets.length)];
      int mismatch = Arrays.mismatch(source, from, source.length, target, at, length);
      int end = mismatch < 0 ? length : at + mismatch;
      if (end - at >= BLOCK_BYTES) {
        int shift = from - at;
        int start = Math.max(at, done);
        while (start > done
            && start + shift > 0
            && source[start + shift - 1] == target[start - 1]) {
          start--;
        }
        out.writeVarint(start - done).writeRaw(target, done, start - done);
        out.writeVarint(start + shift).writeVarint(end - start);
        done = end;
        // Among repeated values, only a block that spans the mismatch leads to the right record.
        at = end - BLOCK_BYTES;
      }
    }
    return out.writeVarint(length - done).writeRaw(target, done, length - done).finish();
  }

  /** A hash table of offsets, in which the first of equal blocks wins: its match is longest. */
  private static int[] index(byte[] source) {
    int blocks = source.length / BLOCK_BYTES;
    int[] offsets = new int[blocks + 1];
    for (int at = (blocks - 1) * BLOCK_BYTES; at >= 0; at -= BLOCK_BYTES) {
      offsets[slot(source, at, offsets.length)] = at;
    }
    return offsets;
  }

  private static int slot(byte[] bytes, int at, int slots) {
    long first = Long.rotateLeft((long) LONGS.get(bytes, at) * GOLDEN_RATIO, Integer.SIZE);
    long hash = (first ^ (long) LONGS.get(bytes, at + Long.BYTES)) * GOLDEN_RATIO;
    return (int) (((hash >>> Integer.SIZE) * slots) >>> Integer.SIZE);
  }

  /**
   * @throws MalformedException if the delta does not fit the source
   */
  static byte[] apply(byte[] source, byte[] delta) {
    ByteReader in = new ByteReader(delta);
    ByteBuffer target = ByteBuffer.allocate(in.readVarint(Integer.MAX_VALUE));
    while (in.remaining() > 0) {
      target.put(in.readRaw(in.readVarint(target.remaining())));
      if (in.remaining() > 0) {
        int from = in.readVarint(source.length);
        target.put(source, from, in.readVarint(Math.min(source.length - from, target.remaining())));
      }
    }
    if (target.hasRemaining()) {
      throw new MalformedException("a delta that ends early");
    }
    return target.array();
  }
}
