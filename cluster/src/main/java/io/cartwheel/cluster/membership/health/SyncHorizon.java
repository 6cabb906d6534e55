package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.collection.PartitionLag;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.message.Transit;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.HybridClock;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the {@link Completeness} of each partition, by the members' heartbeats. A reachable
 * member that does not own a partition counts only through its commit records: the owners are not
 * in sync while it holds hints for them.
 */
public final class SyncHorizon {
  /** For so long after a change, the owners may not have reported what they lack. */
  private static final long SETTLE_NANOS = 500_000_000;

  /** Far longer than it takes to notice that a member is cut off or has missed a write. */
  private static final long NOTICE_MILLIS = 30_000;

  private record Judged(MembershipView view, Completeness completeness) {}

  /** These partitions have got other owners, or have lost contact with one. */
  private record Change(BitSet partitions, long nanos) {}

  private final NodeName self;
  private final Heartbeats heartbeats;
  private final ArrayDeque<Change> changes = new ArrayDeque<>();

  /** The reachable members, each with the time since when it has been. */
  private Map<NodeName, Long> present = new TreeMap<>();

  private @Nullable PartitionTable table;
  private volatile long syncedTime;
  private volatile long receivedTime;
  private volatile @Nullable Judged judged;

  public SyncHorizon(NodeName self, Heartbeats heartbeats) {
    this.self = self;
    this.heartbeats = heartbeats;
  }

  /** On the control loop. */
  public void onTick(MembershipView view, long nowNanos, long clusterMillis) {
    follow(view, nowNanos);
    int absent = view.members().size() - present.size();
    PartitionLag lag = table == null ? PartitionLag.UNKNOWN : lagIn(view, table, nowNanos);
    if (absent == 0 && lag.equals(PartitionLag.NONE)) {
      syncedTime = HybridClock.ofMillis(Math.max(0, clusterMillis - NOTICE_MILLIS));
    }
    judged = new Judged(view, completeness(view, absent, lag));
  }

  // A table is immutable, and costly to compare.
  @SuppressWarnings("ReferenceEquality")
  private void follow(MembershipView view, long nowNanos) {
    Map<NodeName, Long> before = present;
    present = new TreeMap<>();
    for (Member member : view.members()) {
      NodeName name = member.name();
      if (name.equals(self) || view.reachable().contains(name)) {
        present.put(name, before.getOrDefault(name, nowNanos));
      }
    }
    PartitionTable now = view.table();
    if (now != null && now != table) {
      changes.add(new Change(now.changedSince(table), nowNanos));
    }
    table = now;
    for (NodeName member : before.keySet()) {
      if (now != null && !present.containsKey(member)) {
        changes.add(new Change(ownedBy(member, now), nowNanos));
      }
    }
    changes.removeIf(change -> nowNanos - change.nanos >= SETTLE_NANOS);
  }

  private PartitionLag lagIn(MembershipView view, PartitionTable owners, long nowNanos) {
    byte[] lagging = new byte[owners.partitions()];
    BitSet undelivered = new BitSet();
    present.forEach((member, sinceNanos) -> {
      Transit transit = heartbeats.transitOf(member);
      if (transit != null) {
        undelivered.or(transit.undelivered());
        receivedTime = Math.max(receivedTime, transit.receivedTime());
      }
      if (nowNanos - sinceNanos < SETTLE_NANOS) {
        // The owners may not have acted on its reports of hints yet.
        BitSet all = new BitSet();
        all.set(0, lagging.length);
        count(all, lagging);
      } else if (transit != null && !transit.behind().isEmpty()) {
        count(transit.behind(), lagging);
      } else if (!heartbeats.isInSync(member)) {
        count(ownedBy(member, owners), lagging);
      }
    });
    countRemovedOwners(view, owners, lagging);
    for (Change change : changes) {
      change.partitions.stream().forEach(partition -> lagging[partition] = PartitionLag.ALL_NODES);
    }
    boolean hasLag = !undelivered.isEmpty() || !Arrays.equals(lagging, new byte[lagging.length]);
    return hasLag ? new PartitionLag(lagging, undelivered) : PartitionLag.NONE;
  }

  /** A member that was removed by force stays an owner until the table has followed. */
  private static void countRemovedOwners(
      MembershipView view, PartitionTable owners, byte[] lagging) {
    for (MemberState seat : view.seats()) {
      if (!view.hasMember(seat.name())) {
        count(ownedBy(seat.name(), owners), lagging);
      }
    }
  }

  private static BitSet ownedBy(NodeName node, PartitionTable owners) {
    BitSet owned = new BitSet();
    for (int partition = 0; partition < owners.partitions(); partition++) {
      owned.set(partition, owners.entry(partition).isOwner(node));
    }
    return owned;
  }

  private static void count(BitSet partitions, byte[] lagging) {
    partitions.stream()
        .filter(partition -> partition < lagging.length)
        .filter(partition -> lagging[partition] < PartitionLag.ALL_NODES)
        .forEach(partition -> lagging[partition]++);
  }

  /** From any thread. */
  public Completeness in(MembershipView view) {
    Judged last = judged;
    return last != null && areAlike(last.view, view)
        ? last.completeness
        : completeness(view, 0, PartitionLag.UNKNOWN);
  }

  /**
   * The latest {@link Transit#receivedTime} of any member, which a gateway has no other way to
   * learn; from any thread.
   */
  public long receivedTime() {
    return receivedTime;
  }

  // A table is immutable, and costly to compare.
  @SuppressWarnings("ReferenceEquality")
  private static boolean areAlike(MembershipView one, MembershipView other) {
    return one == other
        || (one.table() == other.table()
            && one.members().equals(other.members())
            && one.reachable().inOrder().equals(other.reachable().inOrder()));
  }

  private Completeness completeness(MembershipView view, int absent, PartitionLag lag) {
    return new Completeness(view.members().size(), absent, lag, syncedTime, Long.MAX_VALUE);
  }
}
