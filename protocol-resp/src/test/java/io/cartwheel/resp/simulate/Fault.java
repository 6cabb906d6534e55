package io.cartwheel.resp.simulate;

/** The faults that a seed can choose from. */
enum Fault {
  /** Messages between nodes are lost. */
  LOST,
  /** Messages arrive a second time, up to half a second later. */
  DOUBLED,
  /** Messages are delayed, and with them all later ones on their connection. */
  LATE,
  /** Two groups of nodes lose their connections. */
  CUT,
  /**
   * One direction of a link silently drops everything, or all links to a node that commits; or that
   * node gets {@linkplain LostConfirmations no confirmations}.
   */
  ONE_WAY,
  /** One node at a time is killed, and restarted. */
  KILL,
  /** Any number of nodes are killed at once, and restarted. */
  KILL_MANY,
  /** A node's process is suspended. */
  PAUSE,
  /** A client's connection breaks. */
  DISCONNECT,

  // These are only for runs on linearizable keys.

  /** All messages of one step of the transaction protocol to some nodes are lost. */
  LOST_STEP,
  /** Any number of nodes lose their power, and with it what they have not synced. */
  POWER_LOSS,
  /** A node restarts on an empty disk, once the last such loss has been made up for. */
  LOST_DISK,
  /** A node's disk is low on space. */
  LOW_DISK,
  /** Some nodes have to read all rows from their disks. */
  COLD_DISK,
  /** A node's clock jumps ahead, and back. */
  CLOCK,
  /** A node leaves the ring, or dies and is removed; then it joins again, empty. */
  MOVE,
  /** The level is lowered and raised. */
  LEVEL,
  /** One node fails for many seconds; the others must serve every key. Never with another fault. */
  OUTAGE,

  // These are only for the setups of Setup.stalling.

  /** Several nodes are suspended, too briefly to count as failed. */
  BRIEF_STALLS,
  /** Several nodes are suspended for up to two seconds. */
  LONG_STALLS,

  /** One {@link PartialFailure}, which lasts for many seconds. Never with another fault. */
  PARTIAL,

  /**
   * The {@link MachineOutages} of a {@link MachineRun}, which times them. Never with another fault.
   */
  MACHINE,

  /** The third form of {@link #ONE_WAY} by itself, which makes batches retry their overwrites. */
  LOST_CONFIRMATIONS,

  // The rest is only for a Combination, in which one node of each site is faulty at a time.

  /** A node restarts on a salvaged disk, or on an empty one. */
  DAMAGE,
  /** A node leaves the ring, is stopped, and joins again with an empty disk. */
  LEAVE,
  /** A keyspace is added, deleted, or gets other quorums or another level. */
  KEYSPACES,
  /** The sites lose their connections to each other. */
  SITE_CUT
}
