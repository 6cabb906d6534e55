package io.cartwheel.resp.command.hyperloglog;

import io.cartwheel.resp.protocol.MurmurHash64A;

/**
 * What a HyperLogLog learns from an element. The element's hash names one of its registers, and how
 * many zeros follow there: the more, the more elements there must have been.
 *
 * @param register 0 to 2^{@link #REGISTER_BITS} - 1
 * @param rank 1 more than the number of zeros, up to {@link #MAX_RANK}
 */
public record Observation(int register, int rank) {
  static final int REGISTER_BITS = 14;
  static final int MAX_RANK = 64 - REGISTER_BITS + 1;

  /** Redis's. */
  private static final long SEED = 0xadc83b19L;

  public Observation {
    if (register < 0 || register >> REGISTER_BITS != 0 || rank < 1 || rank > MAX_RANK) {
      throw new IllegalArgumentException("rank " + rank + " of register " + register);
    }
  }

  static Observation of(byte[] element) {
    long hash = MurmurHash64A.of(element, SEED);
    int register = (int) hash & ((1 << REGISTER_BITS) - 1);
    // The bit behind the hash ends a row of zeros that goes on to its end.
    long rest = hash >>> REGISTER_BITS | 1L << (64 - REGISTER_BITS);
    return new Observation(register, Long.numberOfTrailingZeros(rest) + 1);
  }
}
