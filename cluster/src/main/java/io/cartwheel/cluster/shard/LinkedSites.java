package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PrefixMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the protocols of one cluster must know of the sites linked to it. Safe for all threads. */
public interface LinkedSites {
  /** Of a cluster that stands alone. */
  LinkedSites NONE = new LinkedSites() {};

  PrefixMap<Boolean> ALL_KEYS = PrefixMap.of(true, List.of());

  default boolean isLinked() {
    return false;
  }

  /** The cluster version that all sites have activated; see {@link Ring#sharedVersion}. */
  default int version() {
    return Integer.MAX_VALUE;
  }

  /** Distinct among the sites, from 0; as {@link ExecutionContext.Coordinator#site}. */
  default int ownNumber() {
    return ExecutionContext.Coordinator.NO_SITE;
  }

  /** The hybrid time up to which every site has the writes of every other. */
  default long stableTime() {
    return Long.MAX_VALUE;
  }

  /** The hybrid time up to which this site has the writes of every other. It survives a cut. */
  default long receivedTime() {
    return Long.MAX_VALUE;
  }

  /** Whether this site settles the key's head. If two did, each would unsettle it for the other. */
  default boolean settles(EntryId key) {
    return true;
  }

  /**
   * For each other site, the node that confirms and purges the partition's tombstones there. Null
   * while some site may hold old rows out of that node's reach.
   */
  default @Nullable List<NodeName> purgePeers(int partition) {
    return List.of();
  }

  /** The names of the sites that leave some partition without {@link #purgePeers}. */
  default List<String> unsettledSites(int partitions) {
    return List.of();
  }

  /**
   * Asks all sites to record that dead rows up to this hybrid time get purged, so that they refuse
   * older copies of each other's disks.
   *
   * @return whether all have done so
   */
  default boolean requestPurge(long writtenTime) {
    return true;
  }

  /** The name of the key's home site, which is the old one during a move; null for none. */
  default @Nullable String homeName(EntryId key) {
    return null;
  }

  /** Whether this node has just rejoined a peer, and has yet to confirm where the homes are. */
  default boolean mayHaveMissedMove() {
    return false;
  }

  /** How many other sites there are, connected or not. */
  default int otherSiteCount() {
    return 0;
  }

  /** One node of each other site that is connected. */
  default List<NodeName> contacts() {
    return List.of();
  }

  /** Why clients may not write the key at this site; null if they may. */
  default @Nullable String readOnlyReason(EntryId key) {
    return null;
  }

  /** The same for an entry of the system database. */
  default @Nullable String readOnlyReasonOfEntry(String name) {
    return null;
  }

  /** The keys whose eviction the other sites accept. */
  default PrefixMap<Boolean> evictable() {
    return ALL_KEYS;
  }

  /** Whether this site has yet to receive the data of the others. */
  default boolean isFilling() {
    return false;
  }
}
