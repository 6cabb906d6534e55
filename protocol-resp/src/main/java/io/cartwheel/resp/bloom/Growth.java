package io.cartwheel.resp.bloom;

/**
 * What a filter does when its last layer is full.
 *
 * @param expansion the next layer's capacity, as a multiple of the last one's
 */
public record Growth(boolean isScaling, int expansion) {
  public static final int DEFAULT_EXPANSION = 2;
  public static final int MAX_EXPANSION = 1 << 15;

  /** The options in Redis's formats that stand for 64-bit hashes and unrounded sizes. */
  private static final int SCALING_OPTIONS = 5;

  private static final int NONSCALING_OPTIONS = 13;

  /** Checks the numbers of a dump. */
  public static Growth of(long options, long expansion) throws FilterException {
    if (options != SCALING_OPTIONS && options != NONSCALING_OPTIONS) {
      throw new FilterException(
          FilterException.Reason.UNSUPPORTED,
          "a Bloom filter with the unsupported options " + Long.toUnsignedString(options));
    }
    boolean isScaling = options == SCALING_OPTIONS;
    FilterException.requireSound(
        expansion >= (isScaling ? 1 : 0) && expansion <= Integer.MAX_VALUE,
        "an impossible expansion");
    return new Growth(isScaling, (int) expansion);
  }

  /** The number that stands for {@link #isScaling} in a dump. */
  public int options() {
    return isScaling ? SCALING_OPTIONS : NONSCALING_OPTIONS;
  }
}
