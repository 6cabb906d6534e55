package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.Row;

/** Shortens the context of a row that is about to be stored. */
@FunctionalInterface
public interface VectorPruner {
  /** The row to store in place of {@code before}; {@code after} itself if nothing is cut. */
  Row prune(Keyspace keyspace, Row before, Row after);
}
