package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.message.Control.Heartbeat;
import io.cartwheel.cluster.message.Control.Holdings;
import io.cartwheel.cluster.message.Control.KeyspaceReport;
import io.cartwheel.cluster.message.Transit;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the peers' heartbeats report, apart from being alive: the partitions of which they hold rows
 * to hand on, and whether they take writes. A peer's last report stands until the next one, even
 * while the peer cannot be reached. Written on membership's loop, read from any thread.
 */
public final class PeerReports {
  private volatile SortedMap<NodeName, Heartbeat> last = Collections.emptySortedMap();

  /** The partitions of which any peer holds rows for this node, as a bitmap. Every write looks. */
  private volatile byte[] hintsForUs = {};

  /** The peers whose disks are low on space: usually none. Every write looks at it. */
  private volatile NodeNames diskLow = NodeNames.NONE;

  private volatile NodeNames stalled = NodeNames.NONE;

  /** The peers that have said that they are about to end, and have not come back since. */
  private volatile NodeNames stopping = NodeNames.NONE;

  /**
   * The peers that have said since they connected that they are drained, and that they are in sync.
   */
  private volatile NodeNames drained = NodeNames.NONE;

  private volatile NodeNames inSync = NodeNames.NONE;

  /** The peers that have been in sync at some time since they connected, or lost a lock. */
  private volatile NodeNames recovered = NodeNames.NONE;

  /**
   * A heartbeat has come.
   *
   * @return whether its sender has found this node unreachable since its last one
   */
  boolean onHeartbeat(Heartbeat heartbeat) {
    Heartbeat before = last.get(heartbeat.from());
    SortedMap<NodeName, Heartbeat> changed = new TreeMap<>(last);
    changed.put(heartbeat.from(), heartbeat);
    remember(changed);
    diskLow = with(diskLow, heartbeat.from(), heartbeat.diskLow());
    stalled = with(stalled, heartbeat.from(), heartbeat.isStalled());
    stopping = with(stopping, heartbeat.from(), heartbeat.stopping());
    drained = with(drained, heartbeat.from(), heartbeat.isDrained());
    inSync = with(inSync, heartbeat.from(), heartbeat.isInSync());
    recovered = heartbeat.isInSync() ? with(recovered, heartbeat.from(), true) : recovered;
    return before != null && before.losses() != heartbeat.losses();
  }

  /** A peer has connected: most likely it is not the process that has said that it stops. */
  public void onConnected(NodeName peer) {
    stopping = with(stopping, peer, false);
    stalled = with(stalled, peer, false);
    drained = with(drained, peer, false);
    inSync = with(inSync, peer, false);
    recovered = with(recovered, peer, false);
  }

  /** A peer has lost a lock, so it counts like one that has restarted. */
  public void onLostLocks(NodeName peer) {
    recovered = with(recovered, peer, false);
  }

  /** The names with this peer among them, or without it. */
  private static NodeNames with(NodeNames names, NodeName peer, boolean isIn) {
    if (names.contains(peer) == isIn) {
      return names;
    }
    SortedSet<NodeName> changed = new TreeSet<>(names.inOrder());
    if (isIn) {
      changed.add(peer);
    } else {
      changed.remove(peer);
    }
    return new NodeNames(changed);
  }

  /** The peer has lost its disk, and all that was on it. */
  public void forget(NodeName peer) {
    SortedMap<NodeName, Heartbeat> changed = new TreeMap<>(last);
    changed.remove(peer);
    remember(changed);
  }

  private void remember(SortedMap<NodeName, Heartbeat> reports) {
    last = Collections.unmodifiableSortedMap(reports);
    byte[] all = {};
    for (Heartbeat heartbeat : reports.values()) {
      byte[] some = heartbeat.hintsForYou();
      all = all.length < some.length ? Arrays.copyOf(all, some.length) : all;
      for (int i = 0; i < some.length; i++) {
        all[i] |= some[i];
      }
    }
    hintsForUs = all;
  }

  /** Whether a heartbeat of this peer has come since this process started. */
  public boolean hasReported(NodeName peer) {
    return last.containsKey(peer);
  }

  /** Whether any peer holds rows of this partition for this node. */
  public boolean areHintsForUs(int partition) {
    return contains(hintsForUs, partition);
  }

  /** Whether this peer holds rows of this partition for this node. */
  public boolean areHintsForUsAt(NodeName peer, int partition) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat != null && contains(heartbeat.hintsForYou(), partition);
  }

  /** Whether this peer has yet to scan its rows of the partition, after a start. */
  public boolean isScanning(NodeName peer, int partition) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat != null && contains(heartbeat.unscanned(), partition);
  }

  /** How many partitions this peer has yet to scan. */
  int unscannedOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null ? 0 : BitSet.valueOf(heartbeat.unscanned()).cardinality();
  }

  /** Whether this peer holds a hint of this partition for anybody, or rows that others own. */
  public boolean isHandingOn(NodeName peer, int partition) {
    Heartbeat heartbeat = last.get(peer);
    // A peer that has reported nothing may hold anything.
    return heartbeat == null || contains(heartbeat.handingOn(), partition);
  }

  /** Whether this peer has last said that it holds hints for this node. */
  public boolean holdsHintsForUs(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat != null && heartbeat.hintsForYou().length > 0;
  }

  /** As {@link #isHandingOn}, for any partition. */
  public boolean isHandingOnAny(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null || !BitSet.valueOf(heartbeat.handingOn()).isEmpty();
  }

  @Nullable Transit transitOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null ? null : heartbeat.transit();
  }

  long spareBytesOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null ? 0 : heartbeat.spareBytes();
  }

  Intake intakeOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null ? Intake.NONE : heartbeat.intake();
  }

  /** A peer without holdings only tells whether it is fetching anything. */
  boolean hasFetched(NodeName peer, int partition) {
    Heartbeat heartbeat = last.get(peer);
    if (heartbeat == null) {
      return false;
    }
    Holdings holdings = heartbeat.holdings();
    return holdings == null
        ? heartbeat.intake().partitionsLeft() == 0
        : contains(holdings.fetched(), partition);
  }

  boolean hasFullHints(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    Holdings holdings = heartbeat == null ? null : heartbeat.holdings();
    return holdings != null && holdings.hasFullHints();
  }

  /** As {@link HeldForOthers#soleTarget}. */
  public @Nullable NodeName soleHintTargetOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    Holdings holdings = heartbeat == null ? null : heartbeat.holdings();
    return holdings == null ? null : holdings.soleHintTarget();
  }

  /** What this peer has to carry. */
  Load loadOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null ? Load.NONE : heartbeat.load();
  }

  /** Null until the peer has a table, and has said so. */
  public @Nullable KeyspaceReport keyspacesOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null ? null : heartbeat.keyspaces();
  }

  /** Null before the peer's first heartbeat. */
  byte @Nullable [] applicationStateOf(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat == null ? null : heartbeat.applicationState();
  }

  /** Whether this peer accepts no more values because its disk is low on space. */
  boolean isDiskLow(NodeName peer) {
    return diskLow.contains(peer);
  }

  boolean isStalled(NodeName peer) {
    return stalled.contains(peer);
  }

  /** The peers whose storage engines have stalled; the same object until they change. */
  public NodeNames stalled() {
    return stalled;
  }

  boolean isDrained(NodeName peer) {
    return drained.contains(peer);
  }

  /** Unlike {@link #isDrained}, this stays true while the peer reconnects. */
  public boolean wasLastSeenDrained(NodeName peer) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat != null && heartbeat.isDrained();
  }

  boolean hasBeenInSync(NodeName peer) {
    return recovered.contains(peer);
  }

  boolean isInSync(NodeName peer) {
    return inSync.contains(peer);
  }

  /** Whether this peer has got a heartbeat that this node sent at or after this time. */
  public boolean hasHeard(NodeName peer, long sentNanos) {
    Heartbeat heartbeat = last.get(peer);
    return heartbeat != null
        && heartbeat.clock().answersNanos() != 0
        && heartbeat.clock().answersNanos() - sentNanos >= 0;
  }

  /** Whether this peer is about to end. */
  public boolean isStopping(NodeName peer) {
    return stopping.contains(peer);
  }

  /** Whether the bitmap of a heartbeat names this partition. */
  static boolean contains(byte[] bitmap, int partition) {
    return partition >> 3 < bitmap.length && (bitmap[partition >> 3] & 1 << (partition & 7)) != 0;
  }
}
