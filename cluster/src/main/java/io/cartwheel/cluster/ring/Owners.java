package io.cartwheel.cluster.ring;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Who keeps the keys of one keyspace in one partition, as one node sees it by the table of one
 * moment. Reads, writes, repair and reaping all go by this answer. Immutable.
 *
 * <p>Reads ask the <em>committed</em> owners, and only their acknowledgements count toward W. While
 * a partition moves, its future owners count as {@linkplain #isKeeper keepers} too: they hold the
 * rows for themselves. Any other node holds a row only to hand it on. The <em>fallbacks</em> are
 * all other nodes, in the order in which they stand in for an owner.
 */
public final class Owners {
  private final NodeName self;
  private final int partition;
  private final long epoch;
  private final NodeName holder;
  private final List<NodeName> preferenceList;
  private final List<NodeName> committed;
  private final List<NodeName> target;
  private final List<NodeName> wanted;
  private final List<NodeName> keepers;
  private final List<NodeName> fallbacks;
  private final List<NodeName> selfFirst;
  private final List<NodeName> standIns;
  private final boolean settled;
  private final boolean selfKeeps;
  private final int copies;
  private final int ownPlace;

  /**
   * @param self the node that asks
   * @param entry of the partition
   * @param copies that the keyspace keeps; a smaller cluster keeps fewer
   * @param preferenceList of the partition: every member, the committed owners first
   * @param shared returns an equal list, the same one for all that are equal
   */
  Owners(
      NodeName self,
      int partition,
      PartitionTable.Entry entry,
      int copies,
      List<NodeName> preferenceList,
      UnaryOperator<List<NodeName>> shared) {
    this.self = self;
    this.partition = partition;
    this.epoch = entry.epoch();
    this.holder = entry.holder();
    this.committed = shared.apply(first(copies, entry.committed()));
    this.target = shared.apply(first(copies, entry.target()));
    this.preferenceList = shared.apply(withoutComing(preferenceList));
    this.wanted = shared.apply(first(copies, entry.placing().wanted()));
    this.settled = entry.target().equals(entry.committed());
    this.keepers = settled ? committed : shared.apply(union(committed, target));
    this.selfKeeps = keepers.contains(self);
    this.copies = committed.size();
    this.ownPlace = committed.indexOf(self);
    List<NodeName> all = this.preferenceList;
    this.fallbacks = shared.apply(all.subList(committed.size(), all.size()));
    this.selfFirst = shared.apply(committed.contains(self) ? toFront(self, all) : all);
    this.standIns = shared.apply(fallbacks.contains(self) ? toFront(self, fallbacks) : fallbacks);
  }

  /**
   * The list without those who are about to be owners: what they hold is for themselves. Standing
   * in for an owner they would count for two once they are one.
   */
  private List<NodeName> withoutComing(List<NodeName> all) {
    return all.stream().filter(node -> committed.contains(node) || !target.contains(node)).toList();
  }

  private static List<NodeName> first(int count, List<NodeName> names) {
    return names.size() <= count ? names : names.subList(0, count);
  }

  private static List<NodeName> union(List<NodeName> names, List<NodeName> more) {
    List<NodeName> all = new ArrayList<>(names);
    more.stream().filter(name -> !all.contains(name)).forEach(all::add);
    return all;
  }

  private static List<NodeName> toFront(NodeName name, List<NodeName> names) {
    List<NodeName> all = new ArrayList<>(names);
    all.remove(name);
    all.add(0, name);
    return all;
  }

  public int partition() {
    return partition;
  }

  /** The epoch of the partition's entry. */
  public long epoch() {
    return epoch;
  }

  /** The node whose virtual node the partition is. */
  public NodeName holder() {
    return holder;
  }

  /** The owners in order, as many as the keyspace keeps copies. */
  public List<NodeName> committed() {
    return committed;
  }

  /** The owners that the partition is to have; the same unless it moves. */
  public List<NodeName> target() {
    return target;
  }

  /** The owners that it is to have in the end. */
  public List<NodeName> wanted() {
    return wanted;
  }

  /** How many copies of a row there should be: one at each committed owner. */
  public int copies() {
    return copies;
  }

  /** The first owner, who coordinates while it can be reached. */
  public NodeName first() {
    return committed.get(0);
  }

  /** The present and the future owners of the partition. */
  public List<NodeName> keepers() {
    return keepers;
  }

  /** All other nodes, in the order in which they stand in for an owner. */
  public List<NodeName> fallbacks() {
    return fallbacks;
  }

  /** The first reachable fallbacks: one for each owner that cannot be reached. */
  public List<NodeName> fallbacksInUse(Predicate<NodeName> reachable) {
    int missing = 0;
    for (int i = 0; i < copies; i++) {
      missing += reachable.test(committed.get(i)) ? 0 : 1;
    }
    return missing == 0 ? List.of() : fallbacks.stream().filter(reachable).limit(missing).toList();
  }

  /** The fallbacks as the asking node would use them: itself first, if it is one. */
  public List<NodeName> standIns() {
    return standIns;
  }

  /** Owners, then fallbacks: every member but future owners, once. */
  public List<NodeName> preferenceList() {
    return preferenceList;
  }

  /** The preference list as the asking node reads: itself first, if it is an owner. */
  public List<NodeName> selfFirst() {
    return selfFirst;
  }

  /** Whether the partition already has the owners that it is to have. */
  public boolean isSettled() {
    return settled;
  }

  /** Whether a node is a committed owner. */
  public boolean include(NodeName node) {
    return committed.contains(node);
  }

  /** Whether a node holds the keys for itself, and not only to hand them on. */
  public boolean isKeeper(NodeName node) {
    return keepers.contains(node);
  }

  /** The same of the asking node. */
  public boolean isSelfKeeper() {
    return selfKeeps;
  }

  /** Whether a move is bringing the keys to a node that does not own them yet. */
  public boolean isToGet(NodeName node) {
    return isKeeper(node) && !include(node);
  }

  /** The asking node's place among the committed owners, from 0; -1 if it is not one of them. */
  public int ownPlace() {
    return ownPlace;
  }

  /**
   * Rows that are kept in at least this many copies should be both on the asking node and on this
   * one; 0 unless both are committed owners.
   */
  public int leastCopiesWith(NodeName node) {
    int own = ownPlace();
    int other = committed.indexOf(node);
    return own < 0 || other < 0 ? 0 : Math.max(own, other) + 1;
  }

  /** Whether a node is an owner or stands in for one. */
  public boolean prefer(NodeName node) {
    return preferenceList.contains(node);
  }

  /** Whether {@code a} comes before {@code b} in the preference list. */
  public boolean precedes(NodeName a, NodeName b) {
    return preferenceList.indexOf(a) < preferenceList.indexOf(b);
  }

  /** How many nodes the preference list has. */
  public int size() {
    return preferenceList.size();
  }

  /** How many nodes of the preference list meet the condition. */
  public int count(Predicate<NodeName> such) {
    int count = 0;
    for (int i = 0; i < size(); i++) {
      count += such.test(preferenceList.get(i)) ? 1 : 0;
    }
    return count;
  }

  /**
   * Who coordinates the next attempt at a write: the first reachable node after {@code last} in the
   * preference list, starting over at its end; the first of all if {@code last} is null.
   *
   * @return null if none is reachable
   */
  public @Nullable NodeName coordinatorAfter(
      @Nullable NodeName last, Predicate<NodeName> reachable) {
    int start = last == null ? 0 : preferenceList.indexOf(last) + 1;
    for (int i = 0; i < size(); i++) {
      NodeName candidate = preferenceList.get((start + i) % size());
      if (reachable.test(candidate)) {
        return candidate;
      }
    }
    return null;
  }

  /** A reachable node that comes before the asking one in the preference list, or null. */
  public @Nullable NodeName reachableBefore(Predicate<NodeName> reachable) {
    for (NodeName node : preferenceList) {
      if (node.equals(self)) {
        return null;
      }
      if (reachable.test(node)) {
        return node;
      }
    }
    return null;
  }
}
