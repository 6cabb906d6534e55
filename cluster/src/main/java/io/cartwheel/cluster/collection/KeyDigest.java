package io.cartwheel.cluster.collection;

import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.version.Row;

/** A hash of all versions of one key. Replicas with the same digest answer every command alike. */
public final class KeyDigest {
  private KeyDigest() {}

  /**
   * Leaves out the head's version vector, for the reason given at {@link Row#includes}.
   *
   * @param elements as {@link ElementIndex#digest}
   */
  public static long of(Row head, long elements) {
    long digest = mix(elements, head.elements().floor().hashCode());
    for (int i = 0; i < head.count(); i++) {
      digest = mix(mix(digest, head.sibling(i).actor()), head.sibling(i).counter());
    }
    return digest;
  }

  private static long mix(long digest, long value) {
    return Hashing.komihash5_0().hashLongLongToLong(digest, value);
  }
}
