package io.cartwheel.resp.command.importer;

/**
 * The numbers in {@link io.cartwheel.cluster.version.Sibling#importMark}: 16 bits for the stream,
 * never 0, and 16 for its generation, which each full resync raises. Both wrap around.
 */
final class Marks {
  private static final int GENERATION_BITS = 16;
  private static final int GENERATION_MASK = (1 << GENERATION_BITS) - 1;
  private static final int STREAMS = (1 << (Integer.SIZE - GENERATION_BITS)) - 1;

  private Marks() {}

  static int first(int stream) {
    return (1 + stream % STREAMS) << GENERATION_BITS;
  }

  static int next(int mark) {
    return (mark & ~GENERATION_MASK) | ((mark + 1) & GENERATION_MASK);
  }

  static boolean areOfOneStream(int a, int b) {
    return a >>> GENERATION_BITS == b >>> GENERATION_BITS;
  }
}
