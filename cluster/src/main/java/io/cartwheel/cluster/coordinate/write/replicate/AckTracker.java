package io.cartwheel.cluster.coordinate.write.replicate;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which owners have a write's rows, or have a fallback that keeps them as a hint. Pure.
 *
 * <p>Owners count, not answers: an owner counts once, by itself or by its stand-in, and a fallback
 * stands in for one owner only. So as many distinct nodes hold the rows as are counted, and no
 * fewer once the fallbacks have handed them off.
 */
final class AckTracker implements IntPredicate {
  private List<NodeName> owners;
  private List<NodeName> fallbacks;
  private final List<NodeName> stored;

  /** For each owner, the fallbacks that were asked in its place, the latest last; seldom any. */
  private Map<NodeName, List<NodeName>> standIns = Map.of();

  /**
   * @param fallbacks in the order in which they stand in
   */
  AckTracker(List<NodeName> owners, List<NodeName> fallbacks) {
    this.owners = owners;
    this.fallbacks = fallbacks;
    this.stored = new ArrayList<>(owners.size());
  }

  /** Notes who has stored the rows; returns whether that is news. */
  boolean onStored(NodeName node) {
    return !stored.contains(node) && stored.add(node);
  }

  /** The partition has other owners now; what the former ones have stored no longer counts. */
  void onMoved(List<NodeName> newOwners, List<NodeName> newFallbacks) {
    owners = newOwners;
    fallbacks = newFallbacks;
    stored.retainAll(newOwners);
    standIns = Map.of();
  }

  boolean meets(Quorum quorum) {
    return quorum.isMetBy(owners, this);
  }

  /** As {@link #isKeptFor}, for the owner at an index. */
  @Override
  public boolean test(int owner) {
    return isKeptFor(owners.get(owner));
  }

  /** How many owners have the rows, or a fallback in their place. */
  int count() {
    return (int) owners.stream().filter(this::isKeptFor).count();
  }

  /** How many owners have stored the rows themselves. */
  int countOwners() {
    int count = 0;
    for (int i = 0; i < owners.size(); i++) {
      count += stored.contains(owners.get(i)) ? 1 : 0;
    }
    return count;
  }

  /** Whether the owner has it, or a fallback in its place. */
  boolean isKeptFor(NodeName owner) {
    if (stored.contains(owner)) {
      return true;
    }
    if (standIns.isEmpty()) {
      return false;
    }
    for (NodeName standIn : standIns.getOrDefault(owner, List.of())) {
      if (stored.contains(standIn)) {
        return true;
      }
    }
    return false;
  }

  /** Whether this node has stored it. */
  boolean hasStored(NodeName node) {
    return stored.contains(node);
  }

  /** Owners that have not stored it themselves, in order. */
  List<NodeName> missing() {
    List<NodeName> missing = new ArrayList<>(owners);
    missing.removeAll(stored);
    return missing;
  }

  /** The fallback that was last asked in place of this owner, or null. */
  @Nullable NodeName standInFor(NodeName owner) {
    List<NodeName> asked = standIns.get(owner);
    return asked == null ? null : asked.get(asked.size() - 1);
  }

  /** The owner that this fallback was asked to stand in for, or null. */
  @Nullable NodeName ownerBehind(NodeName standIn) {
    for (Map.Entry<NodeName, List<NodeName>> entry : standIns.entrySet()) {
      if (entry.getValue().contains(standIn)) {
        return entry.getKey();
      }
    }
    return null;
  }

  /**
   * Picks the next reachable fallback that stands in for nobody yet, to be asked in place of this
   * owner.
   *
   * @return null if none is left
   */
  @Nullable NodeName replace(NodeName owner, Predicate<NodeName> reachable) {
    NodeName fallback = nextFallback(reachable);
    if (fallback != null) {
      standIns = standIns.isEmpty() ? new TreeMap<>() : standIns;
      standIns.computeIfAbsent(owner, o -> new ArrayList<>(1)).add(fallback);
    }
    return fallback;
  }

  /** The fallback that {@link #replace} would pick, or null. */
  @Nullable NodeName nextFallback(Predicate<NodeName> reachable) {
    for (NodeName fallback : fallbacks) {
      if (ownerBehind(fallback) == null && reachable.test(fallback)) {
        return fallback;
      }
    }
    return null;
  }
}
