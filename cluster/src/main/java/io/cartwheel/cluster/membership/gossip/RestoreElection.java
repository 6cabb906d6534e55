package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.membership.stored.PersistedRingState;
import io.cartwheel.cluster.message.Control.TellRestore;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How copies of a cluster agree on the one that draws the new cluster's id. A copy waits until it
 * has met all its seeds, and then votes for the first by name of itself and the copies there. The
 * founder is a copy that has its own vote and that of every copy at its seeds. So copies that share
 * a seed cannot found two clusters, even if their lists of seeds differ.
 *
 * <p>The id cannot be computed from the checkpoints: two restores of the same ones must be two
 * clusters. Not safe for use by several threads at once.
 */
public final class RestoreElection {
  private final NodeName self;
  private final Seeds seeds;
  private final PersistedRingState copied;

  /** What each connected copy has said last. */
  private final Map<NodeName, TellRestore> copies = new TreeMap<>();

  /** Connected nodes with empty directories, which have no vote. */
  private final Set<NodeName> empty = new TreeSet<>();

  /**
   * @param copied the ring in the checkpoint
   */
  RestoreElection(NodeName self, Seeds seeds, PersistedRingState copied) {
    this.self = self;
    this.seeds = seeds;
    this.copied = copied;
  }

  /**
   * The seeds of a copy. The addresses in its ring lead to the original cluster, unless the copy
   * has taken its original's place; then they serve where no seeds are configured.
   */
  public static List<String> seedsOf(
      Member self, List<String> configured, PersistedRingState copied) {
    List<Member> members = copied.members();
    boolean isInPlace =
        members.stream()
            .anyMatch(
                m -> m.name().equals(self.name()) && m.peerAddress().equals(self.peerAddress()));
    return configured.isEmpty() && isInPlace
        ? members.stream().filter(Member::hasAddresses).map(Member::peerAddress).toList()
        : configured;
  }

  void onTold(NodeName from, TellRestore told) {
    copies.put(from, told);
  }

  void onEmpty(NodeName peer) {
    empty.add(peer);
  }

  void onDisconnected(NodeName peer) {
    copies.remove(peer);
    empty.remove(peer);
  }

  /** What this copy tells its peers. */
  TellRestore vote() {
    return new TellRestore(
        new ClusterIdentity(0, copied.origin()), unmetSeeds() == null ? candidate() : null);
  }

  /** Why this copy does not found the cluster now, in one line; null if it does. */
  @Nullable String obstacle() {
    String unmet = unmetSeeds();
    String reason = unmet != null ? unmet : missingVotes();
    return reason == null
        ? null
        : "this node runs on a checkpoint, and forms a new cluster with the other copies unless cluster.rejoin is set: "
            + reason;
  }

  /** The copied ring as that of the new cluster, without anything that leads to the original. */
  PersistedRingState ringOf(long clusterId) {
    List<MemberState> seats =
        copied.seats().stream().map(seat -> seat.meet(seat.member().withoutAddresses())).toList();
    return new PersistedRingState(
        seeds.configured(), new TreeMap<>(), clusterId, seats, copied.table(), copied.keyspaces());
  }

  private @Nullable String unmetSeeds() {
    String obstacle = seeds.obstacle();
    if (obstacle != null) {
      return obstacle;
    }
    return seeds.members().keySet().stream()
        .filter(name -> !name.equals(self) && !copies.containsKey(name) && !empty.contains(name))
        .findFirst()
        .map(name -> "waiting for node " + name)
        .orElse(null);
  }

  private @Nullable String missingVotes() {
    if (!candidate().equals(self)) {
      return "waiting for node " + candidate() + " to form it";
    }
    for (NodeName name : seeds.members().keySet()) {
      TellRestore told = copies.get(name);
      if (told != null && !self.equals(told.founder())) {
        return "waiting for node "
            + name
            + " to agree; all copies should have the same cluster.seeds";
      }
    }
    return null;
  }

  private NodeName candidate() {
    return seeds.members().keySet().stream()
        .filter(name -> name.equals(self) || copies.containsKey(name))
        .findFirst()
        .orElseThrow();
  }
}
