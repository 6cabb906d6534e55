package io.cartwheel.resp.simulate;

/** What a {@link Combination} draws from. Each comment says when a run counts as having had it. */
enum Feature {
  /** The workloads' keys were transactional or linearizable to the end. */
  LEVELS,
  /** A cache has evicted keys. */
  CACHES,
  /** Rows have crossed to a second site. */
  SITES,
  /** Two databases hold keys of the same names. */
  DATABASES,
  /** More than three nodes are in three racks, and each partition has an owner in every rack. */
  RACKS,
  /** Nodes have removed expired values. */
  EXPIRY,
  /** A pipeline of writes and reads was acknowledged as a whole. */
  PIPELINES,
  /** A node has left, joined again with an empty disk, and got rows. */
  MOVES,
  /** A change of quorums or of a level has begun under load. */
  KEYSPACE_CHANGES,
  /** A running node was killed, and started on its disk as it was. */
  RESTARTS,
  /** A salvage has lost rows. */
  DAMAGED_DISKS,
  /** The first site has five to seven members, or up to nine if it has gateways. */
  MANY_MEMBERS,
  /** Machines are up to 30 ms apart, and have competed for a hot key. */
  DISTANCE,
  /** Hints were dropped for lack of room while a member was impaired. */
  FULL_HINTS,
  /** A key beyond a transaction's memory was changed while a member was impaired. */
  LARGE_KEYS,
  /** All machines have lost power, and some disk a part of its log. */
  POWER_LOSS,
  /** Gateways have served clients. With restarts, they are killed too. */
  GATEWAYS,
  /** Nodes have stalled, too briefly to count as failed. */
  STALLS
}
