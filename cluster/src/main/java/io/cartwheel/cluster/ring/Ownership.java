package io.cartwheel.cluster.ring;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Who owns what by one table and one list of members, as one node sees it. Each answer is worked
 * out when it is first asked for, and then kept, because requests ask all the time. Safe for use by
 * all threads.
 */
public final class Ownership {
  private final NodeName self;
  private final PartitionTable table;
  private final List<Member> members;
  private final Map<NodeName, String> racks;

  /** No partition has more owners than this, present or future. */
  private final int mostOwners;

  /**
   * Each name and each list of names once: partitions have the same few lists, which then stay in
   * the processor's cache.
   */
  private final SharedLists lists;

  /** By partition, then by copies. */
  private final AtomicReferenceArray<Owners> known;

  public Ownership(NodeName self, PartitionTable table, List<Member> members) {
    this(self, table, members, new SharedLists(self));
  }

  private Ownership(NodeName self, PartitionTable table, List<Member> members, SharedLists lists) {
    this.self = self;
    this.table = table;
    this.members = members;
    this.racks = PreferenceList.racks(members);
    int most = 1;
    for (PartitionTable.Entry entry : table.entries()) {
      most = Math.max(most, Math.max(entry.committed().size(), entry.target().size()));
    }
    this.mostOwners = most;
    this.lists = lists;
    this.known = new AtomicReferenceArray<>(table.partitions() * most);
  }

  /**
   * Who owns what by a later table or list of members. Where partitions move, the table changes all
   * the time, and little of it: what has been worked out for the rest is taken over.
   */
  // The same objects are passed until something has changed.
  @SuppressWarnings("ReferenceEquality")
  public Ownership next(PartitionTable laterTable, List<Member> laterMembers) {
    if (members != laterMembers || !table.holders().equals(laterTable.holders())) {
      return new Ownership(self, laterTable, laterMembers);
    }
    Ownership next = new Ownership(self, laterTable, laterMembers, lists);
    BitSet changed = laterTable.changedSince(table);
    for (int place = 0; place < known.length() && next.mostOwners == mostOwners; place++) {
      if (!changed.get(place / mostOwners)) {
        next.known.set(place, known.get(place));
      }
    }
    return next;
  }

  /** Whether this is based on this very table and this very list of members. */
  // The same objects are passed until something has changed.
  @SuppressWarnings("ReferenceEquality")
  public boolean isBy(PartitionTable otherTable, List<Member> otherMembers) {
    return table == otherTable && members == otherMembers;
  }

  /** Whether two members are in one rack. A member without a rack is alone in its own. */
  public boolean shareRack(NodeName one, NodeName other) {
    String rack = racks.get(one);
    return rack != null && rack.equals(racks.get(other));
  }

  /** Whether a member is in this rack; the empty name stands for none. */
  public boolean isInRack(NodeName member, String rack) {
    return !rack.isEmpty() && rack.equals(racks.get(member));
  }

  public int memberCount() {
    return members.size();
  }

  public int partitions() {
    return table.partitions();
  }

  public int partitionOf(EntryId entry) {
    return table.partitionOf(entry);
  }

  /** The owners of every partition in turn, whatever the keyspace. */
  public Stream<Owners> all() {
    return IntStream.range(0, partitions()).mapToObj(this::of);
  }

  /** All owners of a partition, whatever the keyspace. */
  public Owners of(int partition) {
    return of(partition, Integer.MAX_VALUE);
  }

  /**
   * The owners of a partition for a keyspace.
   *
   * @param copies how many the keyspace keeps, 1 or more
   */
  public Owners of(int partition, int copies) {
    int kept = Math.min(copies, mostOwners);
    int place = partition * mostOwners + kept - 1;
    Owners owners = known.get(place);
    if (owners == null) {
      List<NodeName> all = PreferenceList.of(table, members, partition);
      owners = new Owners(self, partition, table.entry(partition), kept, all, lists::same);
      known.set(place, owners);
    }
    return owners;
  }

  /** Each name and each list of names that was ever asked for, once. */
  private static final class SharedLists {
    private final Map<NodeName, NodeName> names = new HashMap<>();
    private final Map<List<NodeName>, List<NodeName>> lists = new HashMap<>();

    SharedLists(NodeName self) {
      names.put(self, self);
    }

    synchronized List<NodeName> same(List<NodeName> list) {
      return lists.computeIfAbsent(
          list,
          wanted -> wanted.stream().map(name -> names.computeIfAbsent(name, n -> n)).toList());
    }
  }

  public boolean isMember(NodeName node) {
    return members.stream().anyMatch(member -> member.name().equals(node));
  }
}
