package io.cartwheel.resp.bloom;

import io.cartwheel.resp.protocol.MurmurHash64A;

/** The two hashes of an item, from which double hashing derives its bits in every layer. */
public record ItemHash(long start, long stride) {
  private static final long SEED = 0xc6a4a7935bd1e995L;

  public static ItemHash of(byte[] item) {
    long start = MurmurHash64A.of(item, SEED);
    return new ItemHash(start, MurmurHash64A.of(item, start));
  }

  /** The bit that a probe tests. Bit 0 is the lowest bit of the layer's first byte. */
  public long bit(Layer layer, int probe) {
    return Long.remainderUnsigned(start + probe * stride, layer.bits());
  }
}
