package io.cartwheel.resp.command.dump;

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

  /** Of the first {@code length} bytes. */
  static long of(byte[] bytes, int length) {
    long crc = 0;
    for (int i = 0; i < length; i++) {
      crc = OF_BYTE[(int) (crc ^ bytes[i]) & 0xff] ^ (crc >>> Byte.SIZE);
    }
    return crc;
  }
}
