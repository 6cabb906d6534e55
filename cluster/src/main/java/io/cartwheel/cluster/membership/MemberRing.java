package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.collection.Completeness;
import io.cartwheel.cluster.membership.gossip.MembershipView;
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
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What membership knows, in the form that the shards need. */
public final class MemberRing implements Ring {
  private final NodeName self;

  private final Membership membership;
  private final LinkedSites sites;
  private final PeerHealth health;
  private final OwnerChoice choice;

  private volatile @Nullable Learned learned;

  /** Who owns what by the table that was current at the last call; null before the first. */
  private volatile @Nullable Ownership known;

  public MemberRing(NodeName self, Membership membership, LinkedSites sites) {
    this.sites = sites;
    this.self = self;
    this.membership = membership;
    this.health = new MemberHealth(self, membership, this::isGone);
    this.choice = new OwnerChoice(self, health);
  }

  @Override
  public PeerHealth health() {
    return health;
  }

  @Override
  public OwnerChoice choice() {
    return choice;
  }

  @Override
  public NodeName self() {
    return self;
  }

  @Override
  public String rack() {
    return membership.rack();
  }

  @Override
  public int proximity(NodeName one, NodeName other) {
    return membership.machines().proximity(one, other);
  }

  @Override
  public LeaseStatus lease() {
    return membership.leases();
  }

  @Override
  public LinkedSites sites() {
    return sites;
  }

  @Override
  public Keyspaces keyspaces() {
    return membership.view().keyspaces();
  }

  @Override
  public KeyspaceChange keyspaceChange() {
    return membership.view().keyspaceChange();
  }

  @Override
  public @Nullable PartitionTable table() {
    PartitionTable stored = membership.view().table();
    Learned ahead = learned;
    return ahead == null || stored == null ? stored : with(ahead, stored);
  }

  @Override
  public @Nullable Ownership ownership() {
    MembershipView now = membership.view();
    PartitionTable table = table();
    if (table == null) {
      return null;
    }
    Ownership ownership = known;
    // Who is leaving stands in for nobody: it would have to hand that on before it can go.
    if (ownership == null || !ownership.isBy(table, now.lasting())) {
      ownership =
          ownership == null
              ? new Ownership(self, table, now.lasting())
              : ownership.next(table, now.lasting());
      known = ownership;
    }
    return ownership;
  }

  @Override
  public List<NodeName> members() {
    return membership.view().members().stream().map(Member::name).toList();
  }

  @Override
  public boolean isMember(NodeName node) {
    return membership.view().hasMember(node);
  }

  @Override
  public List<FallbackHints> hintsAtFallbacks(int partition) {
    return owners(partition).fallbacks().stream()
        .filter(node -> membership.liveness().holdsHints(node, partition))
        .map(node -> new FallbackHints(node, membership.liveness().soleHintTargetOf(node)))
        .toList();
  }

  @Override
  public boolean isConverged() {
    return membership.isConverged();
  }

  @Override
  public Completeness completeness() {
    return membership
        .completeness()
        .receivedUpTo(Math.max(sites().receivedTime(), membership.reportedReceivedTime()));
  }

  @Override
  public boolean isGone(NodeName node) {
    MemberState.Status status = statusOf(node);
    return status == MemberState.Status.GONE || status == MemberState.Status.WAITING;
  }

  @Override
  public boolean isWaiting(NodeName node) {
    return statusOf(node) == MemberState.Status.WAITING;
  }

  @Override
  public boolean isToGo(NodeName node) {
    return isGone(node) || statusOf(node) == MemberState.Status.LEAVING;
  }

  private MemberState.@Nullable Status statusOf(NodeName node) {
    for (MemberState state : membership.view().seats()) {
      if (state.name().equals(node)) {
        return state.status();
      }
    }
    return null;
  }

  @Override
  public int clusterVersion() {
    return membership.versions().own().stored().active();
  }

  @Override
  public boolean holdsWrites() {
    return membership.heartbeats().holdsWrites();
  }

  @Override
  public void learn(int partition, PartitionTable.Entry entry) {
    onEntry(partition, entry, false);
  }

  @Override
  public void announce(int partition, PartitionTable.Entry entry) {
    onEntry(partition, entry, true);
  }

  private void onEntry(int partition, PartitionTable.Entry entry, boolean isNews) {
    synchronized (this) {
      PartitionTable known = table();
      PartitionTable more = known == null ? null : known.merge(partition, entry);
      if (more == null || more == known) {
        return;
      }
      learned = new Learned(membership.view().table(), more);
    }
    membership.gossip().onEntry(partition, entry, isNews);
  }

  @Override
  public void change(int partition, PartitionTable.Entry entry) {
    membership.gossip().decide(partition, entry);
  }

  /**
   * What shards have learned and membership does not show yet. Whoever asks again need not wait for
   * that.
   *
   * @param stored the table when this was last compared with it
   */
  private record Learned(@Nullable PartitionTable stored, PartitionTable table) {}

  /** The later entries of both, until membership knows them all. */
  private PartitionTable with(Learned ahead, PartitionTable stored) {
    if (ahead.stored == stored) {
      return ahead.table;
    }
    synchronized (this) {
      PartitionTable both = stored.merge(ahead.table);
      if (learned == ahead) {
        learned = both == stored ? null : new Learned(stored, both);
      }
      return both;
    }
  }

  @Override
  public void ask(NodeName peer, int partition) {
    membership.gossip().ask(peer, partition);
  }

  @Override
  public long directoryOf(NodeName node) {
    return membership.directoryOf(node);
  }
}
