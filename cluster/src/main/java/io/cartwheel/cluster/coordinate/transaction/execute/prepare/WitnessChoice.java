package io.cartwheel.cluster.coordinate.transaction.execute.prepare;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Chooses the witnesses of an attempt. Its outcome stays known while at most one of the executor
 * and the two witnesses fails, so the three should be on different machines, and in different
 * racks.
 */
public final class WitnessChoice {
  static final int WITNESSES = 2;

  // What counts against a candidate. Each penalty outweighs all smaller ones together. Those for
  // machines count once for each sign, so they are the same for all nodes of a single machine.
  private static final int UNREACHABLE = 256;
  private static final int ON_EXECUTORS_MACHINE = 64;
  private static final int ON_WITNESS_MACHINE = 16;
  private static final int IN_EXECUTORS_RACK = 8;
  private static final int IN_WITNESS_RACK = 4;
  private static final int ABOUT_TO_GO = 2;
  private static final int LAGGING = 1;

  private WitnessChoice() {}

  /**
   * The peers with the lowest penalties. Among equals, those that follow this node in a preference
   * list come first, which spreads the records over all members.
   */
  static List<NodeName> of(RequestShard shard) {
    List<NodeName> all = shard.ring().owners(0).preferenceList();
    return following(shard, all, shard.role().witnessOrigin(all, shard.self()));
  }

  /**
   * The same, but the owners of a transactional first key come first: they merge their rows from
   * the record.
   */
  public static List<NodeName> of(RequestShard shard, List<Key> keys) {
    Ring ring = shard.ring();
    if (keys.isEmpty() || !ring.keyspaces().of(keys.get(0)).consistency().isTransactional()) {
      return of(shard);
    }
    List<NodeName> all = ring.ownersOf(keys.get(0)).preferenceList();
    // The list leaves out future owners, which may be the only peers that can be reached.
    return ring.ownersOf(keys.get(0)).isSettled()
        ? following(shard, all, all.size() - 1)
        : of(shard);
  }

  private static List<NodeName> following(RequestShard shard, List<NodeName> all, int own) {
    Ring ring = shard.ring();
    List<NodeName> chosen = new ArrayList<>(WITNESSES);
    while (chosen.size() < WITNESSES) {
      NodeName best = null;
      int lowest = Integer.MAX_VALUE;
      for (int i = 1; i <= all.size() && lowest > 0; i++) {
        NodeName node = all.get((own + i) % all.size());
        if (!node.equals(ring.self()) && mayAnswer(ring, node) && !chosen.contains(node)) {
          int penalty = penalty(ring, node, chosen);
          best = penalty < lowest ? node : best;
          lowest = Math.min(lowest, penalty);
        }
      }
      if (best == null) {
        break;
      }
      chosen.add(best);
    }
    return chosen.isEmpty() ? shard.role().lastResort(all.get(Math.max(0, own))) : chosen;
  }

  /**
   * A peer that may only be paused is better than none. It stores the record when it wakes, so that
   * the death of the other witness leaves nothing in doubt.
   */
  private static boolean mayAnswer(Ring ring, NodeName node) {
    return ring.health().isReachable(node)
        || (ring.health().mayBePaused(node)
            && ring.health().silentNanos(node) != Long.MAX_VALUE
            && !ring.health().reachable().isEmpty());
  }

  private static int penalty(Ring ring, NodeName node, List<NodeName> chosen) {
    Ownership ownership = Objects.requireNonNull(ring.ownership());
    boolean isFit =
        !ring.health().isStopping(node) && !ring.isToGo(node) && !ring.health().isImpaired(node);
    return ring.proximity(node, ring.self()) * ON_EXECUTORS_MACHINE
        + (chosen.isEmpty() ? 0 : ring.proximity(node, chosen.get(0)) * ON_WITNESS_MACHINE)
        + (ownership.isInRack(node, ring.rack()) ? IN_EXECUTORS_RACK : 0)
        + (!chosen.isEmpty() && ownership.shareRack(node, chosen.get(0)) ? IN_WITNESS_RACK : 0)
        + (ring.health().isReachable(node) ? 0 : UNREACHABLE)
        + (ring.health().isLagging(node) ? LAGGING : 0)
        + (isFit ? 0 : ABOUT_TO_GO);
  }
}
