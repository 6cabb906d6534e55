package io.cartwheel.resp.command.hyperloglog;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * What a HyperLogLog learns from an element. The element's hash names one of its registers, and how
 * many zeros follow there: the more, the more elements there must have been.
 *
 * @param register 0 to {@link HyperLogLog#REGISTERS} - 1
 * @param rank 1 more than the number of zeros, up to {@link #MAX_RANK}
 */
public record Observation(int register, int rank) {
  static final int REGISTER_BITS = 14;
  static final int MAX_RANK = 64 - REGISTER_BITS + 1;

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long MULTIPLIER = 0xc6a4a7935bd1e995L;
  private static final int SHIFT = 47;

  /** Redis's. */
  private static final long SEED = 0xadc83b19L;

  public Observation {
    if (register < 0 || register >> REGISTER_BITS != 0 || rank < 1 || rank > MAX_RANK) {
      throw new IllegalArgumentException("rank " + rank + " of register " + register);
    }
  }

  static Observation of(byte[] element) {
    long hash = murmurHash64A(element);
    int register = (int) hash & ((1 << REGISTER_BITS) - 1);
    // The bit behind the hash ends a row of zeros that goes on to its end.
    long rest = hash >>> REGISTER_BITS | 1L << (64 - REGISTER_BITS);
    return new Observation(register, Long.numberOfTrailingZeros(rest) + 1);
  }

  /** Austin Appleby's MurmurHash2 of 64 bits, for machines of 64 bits. */
  private static long murmurHash64A(byte[] bytes) {
    long hash = SEED ^ bytes.length * MULTIPLIER;
    int at = 0;
    for (; at + 8 <= bytes.length; at += 8) {
      long word = (long) WORD.get(bytes, at) * MULTIPLIER;
      hash = (hash ^ (word ^ word >>> SHIFT) * MULTIPLIER) * MULTIPLIER;
    }
    if (at < bytes.length) {
      long rest = 0;
      for (int i = bytes.length - 1; i >= at; i--) {
        rest = rest << 8 | (bytes[i] & 0xff);
      }
      hash = (hash ^ rest) * MULTIPLIER;
    }
    hash = (hash ^ hash >>> SHIFT) * MULTIPLIER;
    return hash ^ hash >>> SHIFT;
  }
}
