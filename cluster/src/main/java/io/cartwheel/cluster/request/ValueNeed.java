package io.cartwheel.cluster.request;

/**
 * Whether a transaction reads the bytes of strings and documents. Only its cost depends on this.
 */
public enum ValueNeed {
  /** Long values stay at their replicas. */
  NONE,
  /** Values are loaded if that is cheap, and otherwise when a command reads them. */
  UNKNOWN,
  /** Values are loaded with their keys. */
  ALL;

  public static ValueNeed of(Update<?> update) {
    return update.traits().has(Trait.IGNORES_VALUES) ? NONE : ALL;
  }

  /** The greater of the two. */
  public ValueNeed and(ValueNeed other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
