package io.cartwheel.cluster.ring;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who owns what, written down: an entry for each partition. Entries are merged one by one, so nodes
 * that learn them from different peers, in any order, end up with equal tables. Immutable.
 */
public final class PartitionTable {

  /**
   * Where a plan puts a partition. Only an administrator's word changes it.
   *
   * @param plan the higher one wins
   * @param holder the node whose virtual node the partition is; preference lists are walked over
   *     holders
   * @param wanted the owners that it is to have in the end, in order
   */
  public record Placing(long plan, NodeName holder, List<NodeName> wanted) {
    private static final Comparator<Placing> ORDER =
        Comparator.comparingLong(Placing::plan)
            .thenComparing(Placing::holder)
            .thenComparing(Placing::wanted, BY_NAMES);

    public Placing {
      wanted = List.copyOf(wanted);
      if (plan < 1 || !areOwners(wanted)) {
        throw new IllegalArgumentException("plan " + plan + ", owners to be " + wanted);
      }
    }
  }

  /**
   * One partition. Its owners change one at a time, and only an owner changes them; so a plan that
   * is made meanwhile, perhaps by somebody who sees nothing of that, is no other word on who owns
   * the partition now.
   *
   * @param epoch of the owners: the higher one wins
   * @param committed the owners in order; reads use these, and their acknowledgements count
   * @param target the next owners, in order; equal to {@code committed} if nothing moves
   * @param placing where all this leads
   */
  public record Entry(
      long epoch, List<NodeName> committed, List<NodeName> target, Placing placing) {

    public Entry {
      committed = List.copyOf(committed);
      target = List.copyOf(target);
      if (epoch < 1 || !areOwners(committed) || !areOwners(target)) {
        throw new IllegalArgumentException(
            "epoch " + epoch + ", owners " + committed + ", to be " + target);
      }
    }

    /** One that is to keep the owners of its target. */
    public Entry(long epoch, NodeName holder, List<NodeName> committed, List<NodeName> target) {
      this(epoch, committed, target, new Placing(1, holder, target));
    }

    public NodeName holder() {
      return placing.holder;
    }

    /** Whether the node has, or is to have, anything to do with it. */
    public boolean names(NodeName node) {
      return committed.contains(node) || target.contains(node) || placing.wanted.contains(node);
    }

    /** Whether the partition has the owners that it is to have next. */
    public boolean isSettled() {
      return committed.equals(target);
    }

    /** Whether both say the same on who owns the partition, now and next, wherever it is to go. */
    public boolean hasOwnersOf(Entry other) {
      return epoch == other.epoch
          && committed.equals(other.committed)
          && target.equals(other.target);
    }

    /** Whether the node is an owner. */
    public boolean isOwner(NodeName node) {
      return committed.contains(node);
    }

    /** Whether the node is an owner, or about to be one. */
    public boolean isKeeper(NodeName node) {
      return committed.contains(node) || target.contains(node);
    }

    /** The next entry, once the owners or the target have changed. */
    Entry next(List<NodeName> owners, List<NodeName> newTarget) {
      return new Entry(epoch + 1, owners, newTarget, placing);
    }

    /** The later word of both on the owners, and the later one on the place. */
    private Entry merge(Entry other) {
      Entry owners = ORDER.compare(this, other) >= 0 ? this : other;
      Placing place = Placing.ORDER.compare(placing, other.placing) >= 0 ? placing : other.placing;
      return owners.placing.equals(place)
          ? owners
          : new Entry(owners.epoch, owners.committed, owners.target, place);
    }

    private static final Comparator<Entry> ORDER =
        Comparator.comparingLong(Entry::epoch)
            .thenComparing(Entry::committed, BY_NAMES)
            .thenComparing(Entry::target, BY_NAMES);
  }

  private static final Comparator<List<NodeName>> BY_NAMES =
      (a, b) -> {
        for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
          int order = a.get(i).compareTo(b.get(i));
          if (order != 0) {
            return order;
          }
        }
        return Integer.compare(a.size(), b.size());
      };

  private static boolean areOwners(List<NodeName> names) {
    return !names.isEmpty() && names.stream().distinct().count() == names.size();
  }

  private final List<Entry> entries;
  private final List<NodeName> holders;

  /** Those of the entries, side by side: every request looks at one. */
  private final long[] epochs;

  /**
   * @param entries one for each partition; their number is a power of two up to 16384
   */
  public PartitionTable(List<Entry> entries) {
    if (Integer.bitCount(entries.size()) != 1 || entries.size() > Position.SLOTS) {
      throw new IllegalArgumentException(
          entries.size() + " partitions: a power of two up to 16384");
    }
    this.entries = List.copyOf(entries);
    this.holders = this.entries.stream().map(Entry::holder).toList();
    this.epochs = this.entries.stream().mapToLong(Entry::epoch).toArray();
  }

  public int partitions() {
    return epochs.length;
  }

  /** The cluster id of a ring that has no random one, made from the names of its founders. */
  public static long origin(Collection<NodeName> founders) {
    StringBuilder names = new StringBuilder();
    founders.stream().sorted().forEach(name -> names.append(name).append('\n'));
    return Position.of(names.toString().getBytes(StandardCharsets.UTF_8)) | 1;
  }

  public Entry entry(int partition) {
    return entries.get(partition);
  }

  /** That of a partition's entry. */
  public long epochOf(int partition) {
    return epochs[partition];
  }

  public int partitionOf(EntryId entry) {
    return entry.partition(partitions());
  }

  public List<Entry> entries() {
    return entries;
  }

  /** The holders of all partitions, in order. */
  List<NodeName> holders() {
    return holders;
  }

  /** The table with a peer's entry merged in; this very table if that brings nothing new. */
  public PartitionTable merge(int partition, Entry learned) {
    return merge(Map.of(partition, learned));
  }

  /**
   * The table with some of a peer's entries merged in; this very table if they bring nothing new.
   *
   * @param learned by partition; those that this table does not have are left out
   */
  public PartitionTable merge(Map<Integer, Entry> learned) {
    List<Entry> merged = null;
    for (Map.Entry<Integer, Entry> one : learned.entrySet()) {
      int partition = one.getKey();
      if (partition < partitions()) {
        Entry both = entries.get(partition).merge(one.getValue());
        if (!both.equals(entries.get(partition))) {
          merged = merged == null ? new ArrayList<>(entries) : merged;
          merged.set(partition, both);
        }
      }
    }
    return merged == null ? this : new PartitionTable(merged);
  }

  /**
   * The table with all of a peer's entries merged in; this very table if they bring nothing new.
   *
   * @throws IllegalArgumentException if the tables differ in their number of partitions
   */
  public PartitionTable merge(PartitionTable other) {
    if (other.partitions() != partitions()) {
      throw new IllegalArgumentException(
          "tables of " + partitions() + " and " + other.partitions() + " partitions");
    }
    List<Entry> merged = new ArrayList<>(entries);
    boolean changed = false;
    for (int p = 0; p < merged.size(); p++) {
      Entry both = merged.get(p).merge(other.entry(p));
      changed |= !both.equals(merged.get(p));
      merged.set(p, both);
    }
    return changed ? new PartitionTable(merged) : this;
  }

  /** How many copies of partitions are to go to nodes that do not own them yet. */
  public long copiesToMove() {
    long copies = 0;
    for (Entry entry : entries) {
      List<NodeName> wanted = entry.placing.wanted;
      if (!entry.committed.equals(wanted)) {
        copies += wanted.stream().filter(node -> !entry.committed.contains(node)).count();
      }
    }
    return copies;
  }

  /**
   * The partitions whose entries may differ from those of another table, of which this one has been
   * made by merging.
   *
   * @param other null for all partitions
   */
  // An entry stays the same object until something changes it.
  @SuppressWarnings("ReferenceEquality")
  public BitSet changedSince(@Nullable PartitionTable other) {
    BitSet changed = new BitSet(partitions());
    for (int p = 0; p < partitions(); p++) {
      changed.set(p, other == null || entries.get(p) != other.entries.get(p));
    }
    return changed;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PartitionTable that && entries.equals(that.entries);
  }

  @Override
  public int hashCode() {
    return entries.hashCode();
  }
}
