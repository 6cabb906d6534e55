package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as a node's shards see it: who owns what, at which epoch, and under which policies.
 * Safe for use by all threads.
 */
public interface Ring {
  /** This node. */
  NodeName self();

  /** This node's rack, which the table does not have for a gateway; empty for none. */
  String rack();

  /**
   * How many of two signs say that these nodes run on one machine, and so fail together: a common
   * host address, and a common machine ID. Each node is a member or this one.
   */
  int proximity(NodeName one, NodeName other);

  LeaseStatus lease();

  /** Which nodes can be reached, and are fit for work; always the same object. */
  PeerHealth health();

  /** Whom to ask among the owners, by that health; always the same object. */
  OwnerChoice choice();

  /** The effective policy of every key; the same object until it changes. */
  Keyspaces keyspaces();

  /**
   * The latest change of the keyspaces, for its steps. A key's settings come from {@link
   * #keyspaces}.
   */
  KeyspaceChange keyspaceChange();

  /** Whether the entry is in a cache, here and at all linked sites. */
  default boolean isCached(EntryId entry) {
    return keyspaces().of(entry).isCache()
        && sites().evictable().get(entry.database(), entry.key());
  }

  /** The active cluster version, whose formats are to be sent and stored. It only rises. */
  int clusterVersion();

  /**
   * The cluster version that is active here and at every linked site. It governs what crosses
   * between sites: the formats of rows, the rules that write them, and new types of messages. It
   * never falls in a cluster that has rows.
   */
  default int sharedVersion() {
    return Math.min(clusterVersion(), sites().version());
  }

  /** Whether this cluster may use the feature. Once true, it stays true. */
  default boolean isActive(Feature feature) {
    return feature.isActiveAt(clusterVersion());
  }

  /** The test for a feature whose rows or messages cross between sites. */
  default boolean isActiveAtAllSites(Feature feature) {
    return feature.isActiveAt(sharedVersion());
  }

  /** The other clusters that share this one's data. */
  LinkedSites sites();

  /** The current table, or null if this node has none yet. */
  @Nullable PartitionTable table();

  /** The table as of now, for callers that run only once there is one. */
  default PartitionTable requireTable() {
    PartitionTable table = table();
    if (table == null) {
      throw new IllegalStateException("there is no partition table yet");
    }
    return table;
  }

  /** Who owns what by the current table and members, or null if this node has no table yet. */
  @Nullable Ownership ownership();

  /** The names of all members, also of those that are leaving. */
  List<NodeName> members();

  /** Whether a node, perhaps this one, is among the {@link #members}. */
  boolean isMember(NodeName node);

  /**
   * The id of the data directory with which a node, perhaps this one, last connected; 0 if unknown.
   */
  long directoryOf(NodeName node);

  /**
   * Whether an administrator has said that the node is gone for good. Another one may have come
   * under its name since, and wait to be let in.
   */
  boolean isGone(NodeName node);

  /** Whether the node of this name is such a new one, with a directory of its own. */
  boolean isWaiting(NodeName node);

  /**
   * Whether this very node is gone for good: what it has may be long deleted. A new one of its name
   * has rows only if a member with an old table took it for the other, and may have acknowledged
   * them.
   */
  default boolean isSelfRemoved() {
    return isGone(self()) && !isWaiting(self());
  }

  /** Whether an administrator has said that the node is to leave, or is gone. */
  boolean isToGo(NodeName node);

  /**
   * Whether this node leaves writes to others: while it is drained, and while peers may think so.
   */
  boolean holdsWrites();

  /** Takes in an entry from a peer; {@link #table} shows it at once. */
  void learn(int partition, PartitionTable.Entry entry);

  /** Changes an entry and tells all peers; {@link #table} shows it at once. A crash may undo it. */
  void announce(int partition, PartitionTable.Entry entry);

  /**
   * Changes an entry and tells all peers, once that is on the disk, and {@link #table} shows it
   * then only: if this process forgot what it has told others, it would serve what is theirs.
   */
  void change(int partition, PartitionTable.Entry entry);

  /** Asks a peer that knows a later entry for it. */
  void ask(NodeName peer, int partition);

  /**
   * The owners of a partition for a keyspace; needs a table.
   *
   * @param copies how many the keyspace keeps; {@link Integer#MAX_VALUE} for all there are
   */
  default Owners owners(int partition, int copies) {
    Ownership ownership = ownership();
    if (ownership == null) {
      throw new IllegalStateException("nobody owns anything before there is a table");
    }
    return ownership.of(partition, copies);
  }

  /** All owners of a partition, whatever the keyspace; needs a table. */
  default Owners owners(int partition) {
    return owners(partition, Integer.MAX_VALUE);
  }

  /** The epoch of a partition's entry; needs a table. */
  default long epochOf(int partition) {
    return requireTable().epochOf(partition);
  }

  /** The owners of an entry; needs a table. */
  default Owners ownersOf(EntryId entry) {
    return owners(requireTable().partitionOf(entry), keyspaces().of(entry).n());
  }

  /**
   * Whether this node holds the entry only for others, if at all; false while there is no table.
   */
  default boolean isForeign(EntryId entry) {
    return table() != null && !ownersOf(entry).isSelfKeeper();
  }

  /** Whether this node is the {@linkplain OwnerChoice#head(Owners) head} of the entry's owners. */
  default boolean heads(EntryId entry) {
    return table() != null && choice().head(ownersOf(entry)).equals(self());
  }

  /** The answer to a request if this node and the asker know different entries, else null. */
  default Message.@Nullable Reply refusal(NodeName from, Message.Request asked) {
    PartitionTable table = table();
    if (table != null && asked.partition() >= 0 && asked.partition() < table.partitions()) {
      long ours = table.epochOf(asked.partition());
      if (ours == asked.epoch()) {
        return null;
      }
      if (ours > asked.epoch()) {
        return new Message.StaleEpoch(
            asked.id(), asked.partition(), table.entry(asked.partition()));
      }
    }
    if (!from.equals(self())) {
      ask(from, asked.partition());
    }
    return new Message.NotServing(asked.id(), asked.partition());
  }

  /** Whether all members have been in sync for a while, and none holds rows for another. */
  boolean isConverged();

  /** The hints of the partition that members who do not own it are known to hold. */
  List<FallbackHints> hintsAtFallbacks(int partition);

  /** Which writes a read that begins now is sure to find. */
  Completeness completeness();
}
