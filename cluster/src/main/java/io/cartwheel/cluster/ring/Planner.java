package io.cartwheel.cluster.ring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Turns a {@link Placement} into a partition table: who holds each partition, and which owners it
 * is to have by its {@link PreferenceList}. Pure functions, so that all nodes come to the same
 * result.
 */
public final class Planner {
  private Planner() {}

  /**
   * The table of a new cluster: epoch 1, the first {@code n} of each preference list are owners,
   * nothing moves. Every member computes the same table.
   */
  public static PartitionTable firstTable(List<Member> members, int n, int partitions) {
    List<NodeName> holders = Placement.holders(members, n, partitions, List.of());
    List<PartitionTable.Entry> entries = new ArrayList<>(partitions);
    List<List<NodeName>> owners = owners(holders, members, n);
    for (int p = 0; p < partitions; p++) {
      entries.add(new PartitionTable.Entry(1, holders.get(p), owners.get(p), owners.get(p)));
    }
    return new PartitionTable(entries);
  }

  /**
   * A plan for the members as they are now: each partition's place and the owners that it is to
   * have. Nothing has moved yet.
   *
   * @return the very table if nothing is to move
   */
  public static PartitionTable plan(List<Member> members, int n, PartitionTable table) {
    int partitions = table.partitions();
    List<NodeName> holders = Placement.holders(members, n, partitions, table.holders());
    long plan = 1 + table.entries().stream().mapToLong(e -> e.placing().plan()).max().orElse(0);
    List<List<NodeName>> owners = owners(holders, members, n);
    Map<Integer, PartitionTable.Entry> changed = new TreeMap<>();
    for (int p = 0; p < partitions; p++) {
      List<NodeName> wanted = owners.get(p);
      PartitionTable.Entry entry = table.entry(p);
      PartitionTable.Placing before = entry.placing();
      if (!before.holder().equals(holders.get(p)) || !before.wanted().equals(wanted)) {
        PartitionTable.Placing place = new PartitionTable.Placing(plan, holders.get(p), wanted);
        changed.put(
            p, new PartitionTable.Entry(entry.epoch(), entry.committed(), entry.target(), place));
      }
    }
    return table.merge(changed);
  }

  /**
   * Whether a table's plan is one for these members: it names nobody else, and each has its share.
   *
   * @param n copies of a key, as for {@link #plan}
   */
  public static boolean isPlanFor(List<Member> members, int n, PartitionTable table) {
    Map<NodeName, Integer> held = new TreeMap<>();
    members.forEach(member -> held.put(member.name(), 0));
    int copies = Math.min(n, members.size());
    for (PartitionTable.Entry entry : table.entries()) {
      PartitionTable.Placing placing = entry.placing();
      if (!held.keySet().containsAll(placing.wanted())
          || placing.wanted().size() != copies
          || held.computeIfPresent(placing.holder(), (name, count) -> count + 1) == null) {
        return false;
      }
    }
    long weights = members.stream().mapToLong(Member::weight).sum();
    for (Member member : members) {
      long exact = (long) table.partitions() * member.weight();
      long count = held.getOrDefault(member.name(), 0);
      if (count < exact / weights || count > (exact + weights - 1) / weights) {
        return false;
      }
    }
    return true;
  }

  /** How many partitions have, or are to have, fewer owners than this, or have one that is gone. */
  public static int lackingOwners(PartitionTable table, int owners, Set<NodeName> gone) {
    int count = 0;
    for (PartitionTable.Entry entry : table.entries()) {
      if (Math.min(entry.committed().size(), entry.placing().wanted().size()) < owners
          || !Collections.disjoint(gone, entry.committed())) {
        count++;
      }
    }
    return count;
  }

  /** The first {@code n} of the preference list of each partition. */
  private static List<List<NodeName>> owners(List<NodeName> holders, List<Member> members, int n) {
    int copies = Math.min(n, members.size());
    boolean doAllHold = new TreeSet<>(holders).size() == members.size();
    Map<NodeName, String> racks = PreferenceList.racks(members);
    List<List<NodeName>> owners = new ArrayList<>(holders.size());
    for (int p = 0; p < holders.size(); p++) {
      owners.add(
          doAllHold
              ? PreferenceList.first(holders, racks, p, copies)
              : List.copyOf(PreferenceList.walk(holders, members, p).subList(0, copies)));
    }
    return owners;
  }
}
