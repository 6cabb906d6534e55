package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The hints of one shard, by their targets; only {@link Hints} makes and drops them. A hint is an
 * index entry beside the row, and is committed in the batch of the turn that makes or drops it. All
 * entries are held in memory; at startup they are read from the disk in the background.
 *
 * <p>On the shard's loop only, except for {@link #mark} and {@link #addTargetsTo}.
 */
public final class HintTable {
  /** About what an index entry costs besides its key and row, in memory and on the disk. */
  static final int ENTRY_BYTES = 128;

  private final Shard shard;
  private final Share share;
  private final int partitions;
  private final RowStore rows;
  private final Disk disk;
  private final HintBudget budget;

  /** Replaced by a larger map when there is a new target, because other threads read it. */
  private volatile SortedMap<NodeName, HintIndex> targets = Collections.emptySortedMap();

  private final HintChanges changes = new HintChanges();

  /** How many times a hint was asked for. */
  private long additions;

  private volatile boolean loaded;

  HintTable(Shard shard, int partitions, RowStore rows, Disk disk, HintBudget budget) {
    this.shard = shard;
    this.share = shard.share();
    this.partitions = partitions;
    this.rows = rows;
    this.disk = disk;
    this.budget = budget;
  }

  /**
   * Reads the hints that an earlier process has left; call once.
   *
   * @param then called when all of them are known
   */
  public void load(Runnable then) {
    StoredHints stored = new StoredHints(disk, shard.loop(), share, partitions);
    Runnable onAll =
        () -> {
          loaded = true;
          then.run();
        };
    rows.atBoundary(() -> stored.read(this::onLoaded, onAll));
  }

  private void onLoaded(NodeName target, EntryId id, HintKey.Hint hint) {
    HintIndex index = indexOf(target);
    // A hint made since the snapshot is newer. One dropped since then is delivered once more.
    if (index.get(id) == null) {
      put(index, id, null, hint);
    }
  }

  /** Whether all hints that an earlier process has left are known. */
  public boolean isLoaded() {
    return loaded;
  }

  /**
   * Makes a hint, or notes that more is kept under it; it counts against the budget, whatever is
   * left of that.
   */
  void add(NodeName target, EntryId id, Row row) {
    HintIndex index = indexOf(target);
    HintIndex.Kept kept = index.get(id);
    long createdMillis = kept == null ? shard.hybrid().nowMillis() : kept.hint().createdMillis();
    HintKey.Hint hint = new HintKey.Hint(createdMillis, sizeOf(id, row));
    put(index, id, kept, hint);
    // A row that changes all the time while its owner is away has the same hint all the time.
    if (kept == null || kept.hint().bytes() != hint.bytes()) {
      stage(target, id, hint);
    }
  }

  /** Drops a hint, if there is one. */
  void drop(NodeName target, EntryId id) {
    HintIndex index = targets.get(target);
    HintKey.Hint hint = index == null ? null : index.remove(id);
    if (hint != null) {
      budget.onRemoved(id, hint.bytes());
      stage(target, id, null);
    }
  }

  /** As {@link HintIndex#onBrought}. */
  void onBrought(NodeName target, EntryId id, long addition) {
    HintIndex index = targets.get(target);
    if (index != null) {
      index.onBrought(id, addition);
    }
  }

  /** Whether the row is kept for anybody. */
  public boolean isHeld(EntryId id) {
    for (HintIndex index : targets.values()) {
      if (index.get(id) != null) {
        return true;
      }
    }
    return false;
  }

  public boolean contains(NodeName target, EntryId id) {
    return kept(target, id) != null;
  }

  private HintIndex.@Nullable Kept kept(NodeName target, EntryId id) {
    HintIndex index = targets.get(target);
    return index == null ? null : index.get(id);
  }

  /** The nodes for which something of a partition is kept, in order of their names. */
  public List<NodeName> targetsIn(int partition) {
    List<NodeName> names = new ArrayList<>();
    targets.forEach((name, index) -> {
      if (index.has(partition)) {
        names.add(name);
      }
    });
    return names;
  }

  /** The nodes for which something is kept, in order of their names. */
  public List<NodeName> targets() {
    List<NodeName> names = new ArrayList<>();
    targets.forEach((name, index) -> {
      if (index.size() > 0) {
        names.add(name);
      }
    });
    return names;
  }

  /**
   * The next entry that is kept for a node after {@code last}, the first if that is null; null at
   * the end.
   */
  public @Nullable EntryId next(NodeName target, @Nullable EntryId last) {
    HintIndex index = targets.get(target);
    return index == null ? null : index.next(last);
  }

  /** When the hint was made; the hint must exist. */
  @SuppressWarnings("NullAway")
  public long createdMillis(NodeName target, EntryId id) {
    return kept(target, id).hint().createdMillis();
  }

  /**
   * A number that changes whenever something more is kept for the node under this hint; 0 without a
   * hint.
   */
  public long addition(NodeName target, EntryId id) {
    HintIndex.Kept kept = kept(target, id);
    return kept == null ? 0 : kept.addition();
  }

  /** As {@link #addition}, but 0 if the target has all that was to be kept for it. */
  long additionToBring(NodeName target, EntryId id) {
    HintIndex.Kept kept = kept(target, id);
    return kept == null || kept.isBrought() ? 0 : kept.addition();
  }

  /**
   * What of a partition is to be brought to a node yet, with numbers as {@link #addition}; changes
   * with the index.
   */
  Map<EntryId, Long> notBrought(NodeName target, int partition) {
    Map<EntryId, Long> pending = new LinkedHashMap<>();
    HintIndex index = targets.get(target);
    if (index != null) {
      index.forEachIn(
          partition,
          (id, kept) -> {
            if (!kept.isBrought()) {
              pending.put(id, kept.addition());
            }
          });
    }
    return pending;
  }

  /** How many rows of a partition are to be brought to a node yet. */
  public int missed(NodeName target, int partition) {
    HintIndex index = targets.get(target);
    return index == null ? 0 : index.missed(partition);
  }

  /** How many rows are kept for a node. */
  public int count(NodeName target) {
    HintIndex index = targets.get(target);
    return index == null ? 0 : index.size();
  }

  /** About how much is kept for a node, foreign rows included. */
  public long bytes(NodeName target) {
    HintIndex index = targets.get(target);
    return index == null ? 0 : index.bytes();
  }

  /** When the oldest hint for a node was made; there must be one. Looks at every hint. */
  @SuppressWarnings("NullAway")
  public long oldestMillis(NodeName target) {
    return targets.get(target).oldestMillis();
  }

  /**
   * The owners that may lack the row: those for which it is kept, or all others if it is kept for a
   * node that was an owner and has had a successor since.
   */
  public List<NodeName> lacking(EntryId id) {
    List<NodeName> names = List.of();
    for (Map.Entry<NodeName, HintIndex> target : targets.entrySet()) {
      if (target.getValue().get(id) != null) {
        Owners owners = shard.ring().ownersOf(id);
        if (!owners.isKeeper(target.getKey())) {
          return owners.keepers();
        }
        names = names.isEmpty() ? new ArrayList<>(2) : names;
        names.add(target.getKey());
      }
    }
    return names;
  }

  /**
   * Sets the bits of the partitions that have hints; until the hints are loaded, the bits of all
   * this shard's partitions. From any thread.
   *
   * @param target whose hints count, if it has missed what they are for; null for all hints
   * @param bitmap partition 0 is the lowest bit of the first byte
   */
  public void mark(@Nullable NodeName target, byte[] bitmap) {
    if (!loaded) {
      for (int place = 0; place < share.size(partitions); place++) {
        int partition = share.partitionAt(place);
        bitmap[partition >> 3] |= (byte) (1 << (partition & 7));
      }
      return;
    }
    targets.forEach((name, index) -> {
      if (target == null || name.equals(target)) {
        index.mark(target == null, bitmap);
      }
    });
  }

  /**
   * Adds the nodes for which there are hints; from any thread.
   *
   * @return false if the hints are not loaded yet, so that there may be more
   */
  public boolean addTargetsTo(Set<NodeName> names) {
    boolean areKnown = loaded;
    targets.forEach((name, index) -> {
      if (index.hasAny()) {
        names.add(name);
      }
    });
    return areKnown;
  }

  /** What each commit of this shard is to write besides rows. */
  public SecondaryIndex changes() {
    return changes;
  }

  private HintIndex indexOf(NodeName target) {
    HintIndex known = targets.get(target);
    if (known != null) {
      return known;
    }
    HintIndex fresh = new HintIndex(share, partitions);
    SortedMap<NodeName, HintIndex> more = new TreeMap<>(targets);
    more.put(target, fresh);
    targets = Collections.unmodifiableSortedMap(more);
    return fresh;
  }

  private void put(
      HintIndex index, EntryId id, HintIndex.@Nullable Kept before, HintKey.Hint hint) {
    additions++;
    index.put(id, before, new HintIndex.Kept(hint, additions, false));
    if (before == null) {
      budget.onAdded(id, hint.bytes());
    } else {
      budget.onResized(hint.bytes() - before.hint().bytes());
    }
  }

  private void stage(NodeName target, EntryId id, HintKey.@Nullable Hint hint) {
    changes.add(target, id, hint);
    rows.onIndexChanged();
  }

  /**
   * What a hint counts for in the budget. An owner stores the row anyway, so only its key counts.
   */
  int sizeOf(EntryId id, Row row) {
    if (!shard.ring().isForeign(id)) {
      return ENTRY_BYTES + StorageKey.bytesOf(id).length;
    }
    // A write that was sent as a patch may have let go of its value.
    long omitted = row.isWhole() ? 0 : row.sibling(0).storedBytes();
    return (int) Math.min(Integer.MAX_VALUE, ENTRY_BYTES + KeyedRow.sizeOf(id, row) + omitted);
  }
}
