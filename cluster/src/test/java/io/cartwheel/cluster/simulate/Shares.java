package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import java.util.List;
import java.util.TreeMap;

/** Judges where a plan puts partitions, by the members alone. */
final class Shares {
  private Shares() {}

  /**
   * Whether each partition is to have all its copies, at members that are to stay, and each of
   * those the share of partitions that its weight gives it.
   */
  static boolean areFair(Ownership ownership, List<MemberState> seats, int copies) {
    TreeMap<NodeName, Integer> weights = new TreeMap<>();
    for (MemberState state : seats) {
      if (state.status() == MemberState.Status.MEMBER) {
        weights.put(state.name(), state.member().weight());
      }
    }
    int wanted = Math.min(copies, weights.size());
    TreeMap<NodeName, Integer> held = new TreeMap<>();
    for (Owners owners : ownership.all().toList()) {
      held.merge(owners.holder(), 1, Integer::sum);
      if (owners.wanted().size() != wanted || !weights.keySet().containsAll(owners.wanted())) {
        return false;
      }
    }
    double each =
        (double) ownership.partitions() / weights.values().stream().mapToInt(w -> w).sum();
    return weights.keySet().containsAll(held.keySet())
        && weights.entrySet().stream()
            .allMatch(
                one -> Math.abs(held.getOrDefault(one.getKey(), 0) - each * one.getValue()) < 1);
  }
}
