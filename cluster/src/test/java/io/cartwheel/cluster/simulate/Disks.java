package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.version.Row;
import java.util.List;

/** What the disks hold now, and who is to hold what. */
interface Disks {
  int nodes();

  /** As it is written, synced or not. */
  Row row(int node, String key);

  /** As a crash that loses everything that was not synced would leave it. */
  Row syncedRow(int node, String key);

  /** Those that are to hold the key, in their order. */
  List<Integer> ownersOf(String key);

  /**
   * Whether a node is to hold the key, also as far as the giver knows, who has kept it for that
   * node.
   */
  boolean isOwner(int node, String key, int giver);

  /**
   * Whether, since then, so many of a key's owners have counted as failed that a quorum needs
   * fallbacks.
   */
  boolean hasLackedOwners(String key, int quorum, long sinceNanos);

  /** By the cluster's clock, which is the latest of the nodes'. */
  long nowMillis();

  /** The owners of a key if it had so many copies. */
  List<Integer> ownersOf(String key, int copies);
}
