package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.shard.FallbackHints;
import io.cartwheel.cluster.shard.LeaseStatus;
import io.cartwheel.cluster.shard.LinkedSites;
import io.cartwheel.cluster.shard.OwnerChoice;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** The cluster as a test sets it, seen from one node. */
public class FakeRing implements Ring, PeerHealth, LeaseStatus {
  /** Null where there is none. */
  public PartitionTable table;

  /** Those that stand in for owners; none unless a test says so. */
  public List<NodeName> members = List.of();

  /** Peers that this node thinks it can reach. */
  public final TreeSet<NodeName> reachable = new TreeSet<>();

  /** Whether it thinks that nobody is missing; who is silent is then given more time. */
  public boolean isWhole;

  /** Whether this node's own disk is low on space. */
  public boolean isDiskLow;

  /** That of this node; all others are members. */
  public MemberState.Status ownStatus = MemberState.Status.MEMBER;

  public int clusterVersion = DataFormat.SUPPORTED.newest();

  /** Whom it has asked for a later table. */
  public final List<NodeName> asked = new ArrayList<>();

  private final NodeName self;
  private final OwnerChoice choice;
  private final Keyspaces keyspaces;

  @SuppressWarnings("this-escape") // OwnerChoice only keeps the reference.
  public FakeRing(NodeName self, PartitionTable table, Keyspaces keyspaces) {
    this.self = self;
    this.choice = new OwnerChoice(self, this);
    this.table = table;
    this.keyspaces = keyspaces;
  }

  /** One partition, owned by these in this order. */
  public static PartitionTable table(long epoch, List<NodeName> owners) {
    return new PartitionTable(
        List.of(new PartitionTable.Entry(epoch, owners.get(0), owners, owners)));
  }

  @Override
  public final NodeName self() {
    return self;
  }

  @Override
  public final Keyspaces keyspaces() {
    return keyspaces;
  }

  @Override
  public int clusterVersion() {
    return clusterVersion;
  }

  @Override
  public KeyspaceChange keyspaceChange() {
    return KeyspaceChange.initial(keyspaces);
  }

  @Override
  public final PartitionTable table() {
    return table;
  }

  @Override
  public final Ownership ownership() {
    return table == null
        ? null
        : new Ownership(self, table, members.stream().map(FakeRing::member).toList());
  }

  private static Member member(NodeName name) {
    return new Member(name, 1, name + ":1", name + ":2", name + ":3", "", 1);
  }

  @Override
  public final boolean isReachable(NodeName node) {
    return node.equals(self) || reachable.contains(node);
  }

  @Override
  public final TreeSet<NodeName> reachable() {
    return reachable;
  }

  @Override
  public final boolean isWhole() {
    return isWhole;
  }

  @Override
  public boolean isAboutToBeReachable(NodeName peer) {
    return false;
  }

  @Override
  public long metNanos() {
    return Long.MIN_VALUE;
  }

  @Override
  public boolean isDiskLow(NodeName node) {
    return isDiskLow && node.equals(self);
  }

  @Override
  public final void announce(int partition, PartitionTable.Entry entry) {
    learn(partition, entry);
  }

  @Override
  public final void change(int partition, PartitionTable.Entry entry) {
    learn(partition, entry);
  }

  @Override
  public final boolean isWaiting(NodeName node) {
    return node.equals(self) && ownStatus == MemberState.Status.WAITING;
  }

  @Override
  public final boolean isToGo(NodeName node) {
    return isGone(node) || (node.equals(self) && ownStatus == MemberState.Status.LEAVING);
  }

  @Override
  public final boolean isGone(NodeName node) {
    return isWaiting(node) || (node.equals(self) && ownStatus == MemberState.Status.GONE);
  }

  @Override
  public boolean isStopping(NodeName peer) {
    return false;
  }

  @Override
  public final void learn(int partition, PartitionTable.Entry entry) {
    table = table.merge(partition, entry);
  }

  @Override
  public final void ask(NodeName peer, int partition) {
    asked.add(peer);
  }

  @Override
  public final PeerHealth health() {
    return this;
  }

  @Override
  public final OwnerChoice choice() {
    return choice;
  }

  @Override
  public boolean isHealthy() {
    return isWhole();
  }

  @Override
  public boolean isSlow(NodeName member) {
    return false;
  }

  @Override
  public boolean isCold(NodeName member) {
    return false;
  }

  @Override
  public boolean isHintedBesides(NodeName owner, int partition) {
    return false;
  }

  @Override
  public boolean isOverdue(NodeName node) {
    return false;
  }

  @Override
  public long silentNanos(NodeName peer) {
    return Long.MAX_VALUE;
  }

  @Override
  public boolean isDeaf(NodeName peer) {
    return false;
  }

  @Override
  public boolean mayBePaused(NodeName member) {
    return false;
  }

  @Override
  public boolean isReachedByMembers(NodeName member) {
    return false;
  }

  @Override
  public SortedSet<NodeName> gateways() {
    return Collections.emptySortedSet();
  }

  @Override
  public boolean hasLease(NodeName node) {
    return false;
  }

  @Override
  public boolean isInSync(NodeName node) {
    return true;
  }

  @Override
  public boolean isRecovering(NodeName node) {
    return false;
  }

  @Override
  public boolean isStalled(NodeName node) {
    return false;
  }

  @Override
  public boolean isDrained(NodeName node) {
    return false;
  }

  @Override
  public LinkedSites sites() {
    return LinkedSites.NONE;
  }

  @Override
  public long directoryOf(NodeName node) {
    return 0;
  }

  @Override
  public boolean holdsWrites() {
    return false;
  }

  @Override
  public boolean isConverged() {
    return isWhole();
  }

  @Override
  public List<FallbackHints> hintsAtFallbacks(int partition) {
    return List.of();
  }

  @Override
  public Completeness completeness() {
    return Completeness.FULL;
  }

  @Override
  public int proximity(NodeName one, NodeName other) {
    return 0;
  }

  @Override
  public String rack() {
    return "";
  }

  @Override
  public LeaseStatus lease() {
    return this;
  }

  @Override
  public boolean isMissing() {
    return false;
  }

  @Override
  public boolean isAwaited() {
    return false;
  }

  @Override
  public long term() {
    return 0;
  }

  @Override
  public boolean hasHungUp(NodeName peer) {
    return false;
  }

  @Override
  public boolean hasFetched(NodeName owner, int partition) {
    return true;
  }

  @Override
  public boolean hasFullHints(NodeName node) {
    return false;
  }

  @Override
  public boolean hasReturnedWithoutData(NodeName member) {
    return false;
  }

  @Override
  public boolean isInMutualContact(NodeName peer) {
    return false;
  }

  @Override
  public long spareBytes(NodeName node) {
    return 0;
  }

  @Override
  public List<NodeName> members() {
    return List.of();
  }

  @Override
  public boolean isMember(NodeName node) {
    return members().contains(node);
  }
}
