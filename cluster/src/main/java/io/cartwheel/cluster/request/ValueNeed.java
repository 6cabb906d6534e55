package io.cartwheel.cluster.request;

/**
 * Whether a transaction reads the bytes of strings and documents. Only its cost depends on this.
 */
public enum ValueNeed {
  /** Long values stay at their replicas. */
  NONE,

  /** Only the blocks that commands touch are fetched of a long value, if it can be patched. */
  PARTS,
  /** Values are loaded if that is cheap, and otherwise when a command reads them. */
  UNKNOWN,
  /** Values are loaded with their keys. */
  ALL;

  public static ValueNeed of(Update<?> update) {
    Traits traits = update.traits();
    if (traits.has(Trait.IGNORES_VALUES)) {
      return NONE;
    }
    return traits.has(Trait.READS_PARTS) ? PARTS : ALL;
  }

  /** The greater of the two. */
  public ValueNeed and(ValueNeed other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
