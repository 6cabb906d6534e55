package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.inspect.ConflictsView;
import io.cartwheel.cluster.inspect.FlushesView;
import io.cartwheel.cluster.inspect.HotKeysView;
import io.cartwheel.cluster.inspect.UsageView;
import io.cartwheel.cluster.ring.ClientSettings;
import io.cartwheel.cluster.ring.DepartedGateway;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberProfile;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.shard.OwnerChoice;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ring as this node sees it now; an immutable snapshot behind every call. Safe for use by all
 * threads.
 */
public interface RingView {
  String clusterName();

  /** As {@link io.cartwheel.cluster.ring.ClusterIdentity#id}. */
  long clusterId();

  NodeName self();

  /**
   * Who owns what; null while there is no table, because the seeds have not yet met: {@link
   * #notReadyReason} says which are missing.
   */
  @Nullable Ownership ownership();

  /** Why there is no table, in one line, or null. */
  @Nullable String notReadyReason();

  /** What is wrong with this node, and why. It follows the node, unlike the other answers. */
  NodeState state();

  /** All members in order of their names, this node among them. */
  List<Peer> members();

  default boolean isMember() {
    return members().stream().anyMatch(peer -> peer.member().name().equals(self()));
  }

  /**
   * Whether this node can use fewer than half of the members, itself included if it is one, or
   * {@link #lacksLease}; cheap enough for every command.
   */
  boolean isInMinority();

  /**
   * Whether this member lacks a quorum that the unreachable ones may have, so that clients are
   * better off there.
   */
  default boolean isCutOff() {
    return isInMinority() && !isGateway() && (lacksLease() || state().has(Condition.NO_QUORUM));
  }

  /** Whether this node is a gateway, which is fixed while it runs. */
  boolean isGateway();

  /** The nodes to which this node's seeds lead. A gateway needs one of them for each start. */
  List<NodeName> seedNodes();

  /** The nodes that have lately called this one, and failed the handshake. */
  List<RefusedPeer> refusedPeers();

  /** The gateways that hold a lease from this node, in order of their names. */
  List<Gateway> gateways();

  /** The gateways that have lately held a lease from this member, in order of their names. */
  List<DepartedGateway> departedGateways();

  /** Has this member count a gateway, by name or address, as lost no more; false if it did not. */
  boolean dismissGateway(String gateway);

  /**
   * Whether {@link io.cartwheel.cluster.state.Condition#NO_LEASE} holds; cheap enough for every
   * command.
   */
  boolean lacksLease();

  /**
   * The partitions that this node answers for when exactly one node is to answer for each; none
   * while there is no table. Nodes that reach the same others agree on who answers for which
   * partition.
   */
  default PartitionSet headed() {
    Ownership now = ownership();
    if (now == null) {
      return PartitionSet.of(0, partition -> false);
    }
    Set<NodeName> reachable = new HashSet<>();
    for (Peer peer : members()) {
      if (peer.reachable()) {
        reachable.add(peer.member().name());
      }
    }
    DrainAdmin drain = admin().drain();
    return PartitionSet.of(
        now.partitions(),
        p -> OwnerChoice.master(now.of(p), reachable::contains, drain::isDrained).equals(self()));
  }

  /** Sets what this member's gateways inherit. They wait for the first offer before they serve. */
  void offerToGateways(ClientSettings settings);

  /** The settings of a gateway's members, in order of their names; empty at a member. */
  List<MemberProfile> memberProfiles();

  /** Tells the listener those profiles once there are any, and each change. It must not block. */
  void followMemberProfiles(Consumer<List<MemberProfile>> listener);

  /** Has each heartbeat of this node carry these few bytes, which the cluster does not read. */
  void setApplicationState(byte[] state);

  /** What a member has last set: empty for nothing, null if no heartbeat has come from it. */
  byte @Nullable [] applicationState(NodeName member);

  /** Who is to be in the ring. */
  RingAdmin admin();

  /** What this node keeps for others. */
  HintsView hints();

  /** How far this node's rows match those of its peers. */
  RepairView repair();

  /** The keys that have siblings. */
  ConflictsView conflicts();

  /** The keys that clients name most often. */
  HotKeysView hotKeys();

  /** The keys and channels that the clients of all nodes use. */
  UsageView usage();

  /** The FLUSHDB and FLUSHALL commands of all nodes. */
  FlushesView flushes();

  /** Begins a compaction of this node's storage, and returns at once. */
  void compact();

  /** Begins to read and check all that this node stores, and returns at once. */
  void scrub();

  /**
   * @param reachable whether this node can reach it now; true for itself
   * @param diskLow whether it accepts no more values because its disk is low on space
   * @param clockAheadMillis by how much its clock is ahead of the time by which expiry is judged;
   *     null if that is not known
   * @param load what it has last said that it has to carry
   */
  record Peer(
      Member member,
      boolean reachable,
      boolean diskLow,
      @Nullable Long clockAheadMillis,
      Load load) {}

  /**
   * @param address as {@link DepartedGateway#address}
   * @param reachable false while it is silent, until its lease ends
   * @param newestVersion the newest cluster version that its release supports
   */
  record Gateway(Member member, String address, boolean reachable, int newestVersion, Load load) {}
}
