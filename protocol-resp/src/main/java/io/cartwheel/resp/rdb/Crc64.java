package io.cartwheel.resp.rdb;

/** Redis's checksum: Jones's polynomial, lowest bit first, begun with 0 and not inverted. */
final class Crc64 {
  private static final long POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
  private static final long[] OF_BYTE = new long[256];

  static {
    for (int b = 0; b < OF_BYTE.length; b++) {
      long crc = b;
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = (crc >>> 1) ^ ((crc & 1) * POLYNOMIAL);
      }
      OF_BYTE[b] = crc;
    }
  }

  private Crc64() {}

  /** Continues the checksum {@code before} over more bytes. */
  static long update(long before, byte[] bytes, int from, int to) {
    long crc = before;
    for (int i = from; i < to; i++) {
      crc = OF_BYTE[(int) (crc ^ bytes[i]) & 0xff] ^ (crc >>> Byte.SIZE);
    }
    return crc;
  }
}
