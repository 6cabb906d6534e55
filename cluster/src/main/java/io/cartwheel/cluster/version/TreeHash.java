package io.cartwheel.cluster.version;

/** What a row contributes to the hash tree of its partition. */
public final class TreeHash {
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private TreeHash() {}

  /**
   * What an entry adds to its leaf, 0 if it is not in the tree.
   *
   * @param idHash the hash of its id
   * @param row its values may have been left out
   */
  public static long of(long idHash, Row row) {
    boolean isIn = false;
    long hash = mix(idHash);
    for (int i = 0; i < row.count(); i++) {
      Sibling sibling = row.sibling(i);
      isIn |= holdsValue(sibling);
      hash = mix(hash ^ sibling.actor());
      hash = mix(hash + sibling.counter());
    }
    return isIn ? hash : 0;
  }

  /** Whether a row is in its tree. */
  public static boolean includes(Row row) {
    for (int i = 0; i < row.count(); i++) {
      if (holdsValue(row.sibling(i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean holdsValue(Sibling sibling) {
    return sibling.form() == Sibling.Form.VALUE || sibling.form() == Sibling.Form.OMITTED;
  }

  /**
   * The finalizer of SplittableRandom, after Stafford: every input bit affects every output bit.
   */
  private static long mix(long value) {
    long z = value + GOLDEN;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
