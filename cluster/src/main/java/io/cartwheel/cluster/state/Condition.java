package io.cartwheel.cluster.state;

import java.util.Locale;

/**
 * What can be wrong with a node. Where only one reason is shown, it is that of the first condition
 * that holds. The names are public, in lower case: INFO shows them, and tools read them.
 */
public enum Condition {
  STOPPING(
      Severity.MAINTENANCE, "Stopping", "stopping", "Start it again, unless it has left the ring."),
  STARTING(Severity.MAINTENANCE, "Starting", "starting", "Wait: it is opening its ports."),
  STUCK(
      Severity.UNAVAILABLE,
      "Stuck",
      "stuck in an event loop",
      "Take a thread dump, and restart it."),
  WARMING_UP(
      Severity.MAINTENANCE,
      "Warming up",
      "warming up after a start",
      "Wait: it is ready within a minute, or after a crash once it has scanned its rows."),
  DRAINED(
      Severity.MAINTENANCE,
      "Drained",
      "drained for maintenance",
      "When its maintenance is over, restart it or run cartwheel ring undrain there."),
  NO_RING(
      Severity.UNAVAILABLE,
      "No ring",
      "outside a ring",
      "Start all its seeds, join it to the ring, or finish the upgrade; its log has the details."),
  NO_LEASE(
      Severity.UNAVAILABLE,
      "No lease",
      "outside the ring, and without a lease from its members",
      "Start or reconnect a member; its log has the details."),
  FOUNDING(
      Severity.UNAVAILABLE,
      "Founding",
      "setting up the new cluster",
      "Keep all members up until that has ended."),
  NO_QUORUM(
      Severity.UNAVAILABLE,
      "No quorum",
      "cut off from a quorum",
      "Start or reconnect the nodes that it needs; its log has the details."),
  NO_USERS(
      Severity.UNAVAILABLE,
      "Loading",
      "waiting for the cluster's users",
      "Start or reconnect another member."),
  SITE_FILLING(
      Severity.UNAVAILABLE,
      "Filling",
      "waiting for the data of the other sites",
      "Wait: RING SITE STATUS counts to-receive down."),
  SITE_INCOMPLETE(
      Severity.UNAVAILABLE,
      "Incomplete",
      "in a site that was removed before it was filled",
      "Stop its nodes. To link it again, start a new, empty cluster."),
  SITE_REMOVED(
      Severity.UNAVAILABLE,
      "Site removed",
      "in a site that has been removed",
      "Send its clients to another site. It can still be backed up and exported."),
  SITE_OUTDATED(
      Severity.UNAVAILABLE,
      "Site outdated",
      "in a site that runs on old copies of its disks",
      "Start it on its latest disks. Or remove it with FORCE at another site, and link a new, empty cluster."),
  KEYS_WITHOUT_QUORUM(
      Severity.DEGRADED,
      "Degraded",
      "without the quorum that some keys' consistency level needs",
      "Start or reconnect the missing members."),
  KEYS_BLOCKED(
      Severity.DEGRADED,
      "Keys blocked",
      "holding blocked keys",
      "Bring those nodes back. If they are lost for good, remove them, and send RING UNBLOCK to any node."),
  STORAGE_STALLED(
      Severity.DEGRADED,
      "Stalled",
      "unable to write to storage",
      "Check the disk for errors and saturation (dmesg, iostat)."),
  STORAGE_UNREACHABLE(
      Severity.DEGRADED,
      "No database",
      "cut off from the JDBC database",
      "Restore the database before the node's log fills."),
  DISK_LOW(
      Severity.DEGRADED,
      "Disk low",
      "low on disk space, and refusing new values",
      "Enlarge the disk, delete keys or an old checkpoint, or add a node."),
  TIME_DISPUTED(
      Severity.DEGRADED,
      "Time disputed",
      "in disagreement with all peers on the time",
      "Set the clocks right, or start a third member, whose clock decides."),
  REFILLING(
      Severity.WARNING,
      "Refilling",
      "filling an empty data directory",
      "Keep the other nodes up until that has ended; RING SYNC shows the progress."),
  SCANNING(
      Severity.WARNING,
      "Scanning",
      "scanning stored rows after a start",
      "Keep the other nodes up until that has ended."),
  SALVAGED(
      Severity.WARNING,
      "Salvaged",
      "replacing the rows of damaged files",
      "Keep all nodes up until that has ended, and check the disk (dmesg, smartctl)."),
  WITHOUT_VOTE(
      Severity.WARNING,
      "No vote",
      "not yet counted for transactional keys",
      "It is comparing its data with all other owners. Keep all nodes up until that has ended."),
  SETTINGS_DIFFER(
      Severity.WARNING,
      "Settings differ",
      "configured differently from another member",
      "It must be the same on all nodes: change it and restart them."),
  CLOCKS_DIFFER(
      Severity.WARNING,
      "Clocks differ",
      "reporting a wrong clock; RING NODES says whose",
      "Run NTP on all machines, and check it with timedatectl or chronyc tracking."),
  SITE_UNREACHABLE(
      Severity.WARNING,
      "No site route",
      "cut off from nodes of another site",
      "Check its routes and firewall rules to the site ports. Other members replicate in its place."),
  SITE_LAGGING(
      Severity.WARNING,
      "Site lags",
      "holding writes that another site lacks; see RING SITE STATUS",
      "RING SITE STATUS shows which, and why. Tombstones are kept until it is back or removed."),
  SITE_DIFFERS(
      Severity.WARNING,
      "Sites differ",
      "in a site whose keys have another consistency level than at a linked one",
      "Give all sites the same keyspaces; RING SITE STATUS lists the differences."),
  PURGE_WAITING(
      Severity.WARNING,
      "Purge waits",
      "unable to purge deleted data",
      "Repair or remove what it waits for. Until then, deleted data keeps its disk space."),
  HINTS_WAITING(
      Severity.WARNING,
      "Hints wait",
      "unable to deliver hints",
      "Repair or remove the node that it waits for, or send RING HINTS RESUME if paused."),
  REPAIR_WAITING(
      Severity.WARNING,
      "Repair waits",
      "unable to catch up with the other owners",
      "Repair or remove the node that it waits for; RING SYNC shows the exchanges."),
  MOVES_WAITING(
      Severity.WARNING,
      "Moves wait",
      "unable to finish a change of members",
      "Repair or remove the node that it waits for; RING TRANSFERS lists the partitions."),
  KEYSPACES_WAITING(
      Severity.WARNING,
      "Change waits",
      "unable to finish a change of keyspaces",
      "Repair or remove the node that it waits for; RING KEYSPACE STATUS shows the step."),
  UPGRADE_WAITING(
      Severity.WARNING,
      "Upgrade waits",
      "unable to finalize an upgrade",
      "Start the node that it waits for with the new release, or remove it."),
  SITES_WAITING(
      Severity.WARNING,
      "Sites wait",
      "unable to finish a change of sites or homes",
      "RING SITE STATUS shows the link. Run the doctor at that site too."),
  SCRUB_FINDINGS(
      Severity.WARNING,
      "Scrub findings",
      "reporting findings of the scrub",
      "Check its log, disk and memory. A RING SCRUB without findings clears this."),
  SCRUB_OVERDUE(
      Severity.WARNING,
      "Scrub overdue",
      "behind with the scrub",
      "It is catching up. If that lasts, relieve its disk, or raise scrub.interval."),
  RECOVERY_POINT_OVERDUE(
      Severity.WARNING,
      "No recovery point",
      "without a recent recovery point",
      "Remove the reason, raise recovery-points.max-pause, or turn recovery-points.enabled off at all members.");

  private final Severity severity;
  private final String label;
  private final String summary;
  private final String advice;

  Condition(Severity severity, String label, String summary, String advice) {
    this.severity = severity;
    this.label = label;
    this.summary = summary;
    this.advice = advice;
  }

  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  public Severity severity() {
    return severity;
  }

  /** Whether the cluster lacks keys that it should have, so that a copy of it would mislead. */
  public boolean meansIncompleteData() {
    return this == SITE_FILLING || this == SITE_INCOMPLETE;
  }

  /** A word or two, for a table of nodes. */
  public String label() {
    return label;
  }

  /** Completes "the node is" and "the nodes are". */
  public String summary() {
    return summary;
  }

  /** What the operator should do. */
  public String advice() {
    return advice;
  }
}
