package io.cartwheel.cluster.format;

/**
 * The table of everything that needs a cluster version: messages, stored formats, operations and
 * merge rules that an earlier release does not know. Other code names a feature, never a number.
 * The entries of a released version never change; a new one takes the newest version in {@link
 * DataFormat#SUPPORTED}.
 */
public enum Feature {
  // Release 1.1.0.

  /** Keyspaces with options: caches and consistency levels, with their messages and votes. */
  KEYSPACE_OPTIONS(2),
  /** Links to other clusters. */
  SITES(2),
  /** JSON documents, with their operation and events. */
  JSON(2),
  /** Messages about many keys of a transaction, and optimistic transactions. */
  BULK_MESSAGES(2),
  /** One message that replicates several writes. */
  MERGE_ALL(2),
  /** A scan that a replica skips if its partition has no live key. */
  SCAN_IF_LIVE(2),
  /** The active time in the value of a stream's consumer. */
  CONSUMER_ACTIVE_TIME(2),
  /** The encoding listpack in the head of a set. */
  SET_LISTPACK(2),
  /** A client certificate, COMPARE and the job's health in the record of an import. */
  IMPORT_JOB_DETAILS(2),
  /** Backups that store only differences. */
  BACKUP_DELTAS(2),
  /** The time of the latest backup in the system database. */
  LATEST_BACKUP(2),

  // Release 1.2.0.

  /** Copying whole partitions in pages, and the stored cursors of refills. */
  PAGE_STREAMS(3),
  /** The summaries of a clean stop. An older build would change rows and leave them stale. */
  SUMMARIES(3),
  /** The stored position of the scrub. */
  SCRUB_CURSOR(3),
  /** Messages about data directories, by which peers recognize an old copy and lost rows. */
  DISK_REPORTS(3),
  /** Heartbeats that tell which partitions a node is scanning or fetching. */
  HEARTBEAT_PROGRESS(3),
  /** Members tell each other their engines and cluster-wide settings. */
  SHARED_SETTINGS(3),
  /** Founding a ring with linearizable keys. An older build would ask for votes too early. */
  LINEARIZABLE_FOUNDING(3),
  /** The query for a node's busiest keys. */
  HOT_KEYS(3),
  /** A scan that leaves dead rows out. */
  SCAN_LIVE(3),
  /** A forwarded write carries the sender's digest of the key. */
  FORWARDED_DIGEST(3),
  /** An owner refuses requests at once for a key whose lock is blocked. */
  BLOCKED_REPLY(3),
  /** A lock is granted with only the length of a large value. */
  LOCK_WITHOUT_VALUE(3),
  /** A witness merges its own shares of a commit record. */
  WITNESS_MERGE(3),
  /** Relative expiries in forwarded operations, and a step that reports its instant. */
  COORDINATOR_TIME(3),
  /** One message admits several blocked clients. */
  BULK_ADMISSION(3),
  /** The operation that asks how many blocking pops may share a batch. */
  SUPPLY_QUERY(3),
  /** The operation by which a pop surveys keys in several slots at once. */
  PEEK(3),
  /** Sites record their versions and profiles in the system database. */
  SITE_ANNOUNCEMENTS(3),
  /** A joining site asks each of its members whether it stores any row. */
  SITE_EMPTINESS_CHECK(3),
  /** Sites report reads of cached keys to each other. Must be active at all sites. */
  SITE_READ_REPORTS(3),
  /** A derivation names the write on which it builds. Must be active at all sites. */
  DERIVATION_SOURCE(3),

  // Release 1.3.0.
  /** Heartbeats that tell whether a node's storage engine has stalled. */
  HEARTBEAT_STALL(4),
  /** Heartbeats carry cluster time, and a handshake carries only a time that has been agreed. */
  CLUSTER_TIME(4),
  /** The keyspace option that spares keys from flushes, also in a site's profile. */
  FLUSH_KEEP(4),
  /** The operation that increments within bounds, and sets an expiry. */
  INCREX(4),
  /** An option of unions and intersections, whose words the coordinator parses. */
  AGGREGATE_COUNT(4),
  /** HSETEX's conditions on the key, likewise. */
  HSETEX_NX_XX(4),
  /** A scan of a sorted set's members only, likewise. */
  ZSCAN_NOSCORES(4),
  /** A stored library whose top level uses Lua's {@code server}, which every node must run. */
  LUA_SERVER(4),
  /** The query that lists or stops a node's flushes. */
  FLUSH_CONTROL(4),
  /** Members tell each other how fit they are to exchange rows with other sites. */
  SITE_FITNESS(4),
  /** Sites record their purges, and refuse a site on older disks. Must be active at all sites. */
  PURGE_HORIZONS(4),
  /** A coordinator reports the commands that a script has called, and the keys that they used. */
  SCRIPT_REPORTS(4),
  /** Reads of only the length and some ranges of a large value, also as a step of MULTI. */
  SLICE_READS(4),
  /** Bloom filters, with their elements, replies and events. Must be active at all sites. */
  BLOOM(4),
  /** The query that applies a path to a large JSON document at its coordinator. */
  JSON_QUERY(4),
  /** Packs are compared by their fingerprints, and replicated as whole records. */
  PACK_SWAP(4),

  /** An edit of a large string is replicated as a patch. */
  STRING_PATCHES(4),

  /** An edited large string is stored as a header and blocks. */
  SPLIT_STRINGS(4),

  /** An owner asks which of its tracked keys have no reader any more. */
  TRACKING_SWEEP(4),

  // Release 1.4.0.
  /** Nodes without data that hold a lease from the members. */
  GATEWAYS(5),
  /** Messages and keyspace events are published in the order of the changes to their keys. */
  ORDERED_MESSAGES(5),

  /** A scan whose replicas leave out the keys without a prefix. */
  SCAN_PREFIX(5),

  /** A witness stores the fences of all attempts, most of them only for seconds. */
  BRIEF_FENCES(5),
  /** A swap carries a summary in place of the replaced rows, and commit records carry swaps. */
  PACK_SUMMARY(5),

  /** Questions to all members and gateways, about subscribers and about the last use of keys. */
  CENSUS(5),
  /** The query for a member's keyspaces, which precedes the deletions of a flush. */
  KEYSPACE_QUERY(5),

  /** The largest layer of a merged Bloom filter takes the new items, and comes last in a dump. */
  BLOOM_LAYER_ORDER(5),

  // Release 1.5.0.

  /** An executor in doubt asks the witnesses what has become of its commit record. */
  OUTCOME_INQUIRY(6),

  /** Claims that hardly wait for a lock, so that unrelated transactions can share a batch. */
  TRY_LOCK(6),

  /** Members tell their gateways the logins and settings that those inherit. */
  GATEWAY_INHERITANCE(6),
  /** A census that lists the clients of all nodes, or closes one. */
  CLIENT_CENSUS(6),

  /** DELETEEXTRA in the record of a replica's import. An older runner would ignore it. */
  REPLICA_DELETES_EXTRA(6),

  /** Questions about a gateway's state, settings and credentials, if its release supports them. */
  GATEWAY_REPORTS(6),

  /**
   * The bus routes around broken links, reports missed messages, and skips nodes without
   * subscribers.
   */
  BUS_ROUTES(6),

  // Release 1.6.0.

  /** Nodes tell each other on which machines they run. */
  MACHINE_IDS(7),

  /** The reply to claims brings the keys, so an executor that is no owner can commit swaps. */
  LOCK_AND_FETCH(7),

  /** The question which members and gateways a member reaches, if its release supports it. */
  LINK_REPORTS(7),

  /**
   * An {@code expired} event names its deadline, so that receivers can drop duplicates, and a
   * transaction publishes the expiries that it finds.
   */
  EXPIRY_EVENTS(7),

  /** A member tells its peers that it has broken a lock which others may still hold. */
  LOST_LOCKS(7),

  /** A fetch says where its descents of an index are heading, and gets their pages at once. */
  INDEX_SEEKS(7),

  /** One message reads many small keys, without locks. */
  BULK_READS(7),

  /** A transaction fetches single blocks of a long string, and commits its edit as a patch. */
  COMMIT_PATCHES(7),

  /** The pages of moves and refills carry small collections as their stored records. */
  PACKS_IN_PAGES(7),

  /** A restore sends pages of keys to their owners, so every member must take them. */
  RESTORE_PAGES(7),

  /** Owners hold writers off a key for a client whose WATCH keeps failing. */
  KEY_RESERVATIONS(7),

  // Release 1.7.0.

  /** Every coordinator lets a restore write as many siblings as a merge can leave. */
  RESTORED_SIBLINGS(8),

  /**
   * Heartbeats tell which partitions a member has fetched, whether its hints are full or all for
   * one node, which writes may be in transit, and how much a low disk can spare.
   */
  HEARTBEAT_HOLDINGS(8),

  /** Owners hold younger transactions off the keys of a plain read or write that waits. */
  REQUEST_RANKS(8),

  /** A gateway has a member wait for other sites. */
  GATEWAY_SITE_WAIT(8),

  /**
   * A commit record can ask the owners to sync its rows before it is deleted. An owner can merge
   * from its own copy of a record, and a {@code Sync} covers all partitions.
   */
  SYNCED_SLICES(8),

  /** A request to merge from a commit record says where each share begins in it. */
  SHARE_OFFSETS(8),

  /** A node whose disk is low stores the values that a removal writes beside its tombstones. */
  REMOVALS_ON_LOW_DISKS(8),

  /** A count of a channel's subscribers can include those of the patterns that match it. */
  RECEIVER_COUNTS(8),
  ;

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  /** The first cluster version that has this feature. */
  public int version() {
    return version;
  }

  public boolean isActiveAt(int clusterVersion) {
    return clusterVersion >= version;
  }
}
