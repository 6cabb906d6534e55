package io.cartwheel.resp.bloom;

import static io.cartwheel.resp.bloom.FilterException.requireSound;

/**
 * The geometry of one plain Bloom filter within a scalable one.
 *
 * @param index how many layers came before it when it was created
 * @param capacity how many items it takes before it counts as full
 * @param error its rate of false positives when it is full
 * @param probes how many bits an item sets
 */
public record Layer(
    int index,
    long capacity,
    double error,
    int probes,
    double bitsPerItem,
    long bits,
    Growth growth) {
  private static final double LN_2 = StrictMath.log(2);

  /** With the digits that Redis has; they decide the sizes. */
  private static final double LN_2_SQUARED = 0.480453013918201;

  private static final double MAX_ERROR = 0.25;

  /** What the least positive error needs. */
  private static final int MAX_PROBES = 1_075;

  /**
   * The first layer of a filter with this overall error. The layers of a scaling filter get a half,
   * a quarter and so on, which add up to less than the whole.
   */
  public static Layer first(long capacity, double error, Growth growth) throws FilterException {
    double whole = Math.min(error, MAX_ERROR);
    return sized(0, capacity, growth.isScaling() ? whole / 2 : whole, growth);
  }

  /** The layer that a scaling filter adds when this one is full. */
  public Layer next() throws FilterException {
    if (capacity > Long.MAX_VALUE / growth.expansion()) {
      throw FilterLimits.tooLarge();
    }
    return sized(index + 1, capacity * growth.expansion(), error / 2, growth);
  }

  private static Layer sized(int index, long capacity, double error, Growth growth)
      throws FilterException {
    // StrictMath, because nodes that grow a filter concurrently must create the same layer.
    double bitsPerItem = -StrictMath.log(error) / LN_2_SQUARED;
    long wanted = (long) (capacity * bitsPerItem);
    FilterLimits.require(index + 1, wanted / Byte.SIZE);
    long bits = (wanted + Long.SIZE - 1) / Long.SIZE * Long.SIZE;
    int probes = (int) Math.ceil(LN_2 * bitsPerItem);
    return new Layer(index, capacity, error, probes, bitsPerItem, bits, growth);
  }

  /** Checks a layer that was read from a dump. */
  public Layer checked() throws FilterException {
    requireSound(bits > 0 && bits % Byte.SIZE == 0, "an impossible number of bits");
    FilterLimits.require(index + 1, sizeBytes());
    requireSound(capacity > 0 && capacity <= bits, "an impossible capacity");
    requireSound(error > 0 && error < 1, "an impossible error rate");
    requireSound(
        probes > 0 && probes <= MAX_PROBES && Math.abs(probes - 0.5 - LN_2 * bitsPerItem) < 1,
        "an impossible number of hashes");
    return this;
  }

  public long sizeBytes() {
    return bits / Byte.SIZE;
  }
}
