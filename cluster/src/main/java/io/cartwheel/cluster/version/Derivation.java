package io.cartwheel.cluster.version;

/**
 * What an increment or a change of expiry has merely kept of the string before it. Only linked
 * sites record this. Readers resolve siblings by it, so the result never depends on the state of a
 * link. All times are hybrid.
 *
 * @param bornTime when the string was set, or the counter began
 * @param valueTime when its value last changed
 * @param expiryTime when its expiry was last chosen
 */
public record Derivation(long bornTime, long valueTime, long expiryTime) {
  static final int BYTES = 3 * Long.BYTES;

  /** Of the sum of two counters. */
  Derivation plus(Derivation other) {
    return new Derivation(
        Math.min(bornTime, other.bornTime),
        Math.max(valueTime, other.valueTime),
        Math.max(expiryTime, other.expiryTime));
  }
}
