package io.cartwheel.resp.bloom;

/** How large a Bloom filter may be. */
public final class FilterLimits {
  /** Of all layers together. It bounds what a few bytes of a command or a dump can stand for. */
  private static final long MAX_BYTES = 512 << 20;

  /** A look-up visits every layer. */
  private static final int MAX_LAYERS = 1_000;

  private FilterLimits() {}

  public static void require(long layers, long bytes) throws FilterException {
    if (layers > MAX_LAYERS || bytes > MAX_BYTES) {
      throw tooLarge();
    }
  }

  static FilterException tooLarge() {
    return new FilterException(
        FilterException.Reason.TOO_LARGE,
        "a Bloom filter may have up to " + (MAX_BYTES >> 20) + " MB and " + MAX_LAYERS + " layers");
  }
}
