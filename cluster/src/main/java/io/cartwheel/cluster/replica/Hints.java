package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.replica.rows.Disk;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.SecondaryIndex;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Which rows of one shard this node keeps for which other nodes. A hint is an index entry beside
 * the row, and is committed in the batch of the turn that makes or drops it. All entries are held
 * in memory; at startup they are read from the disk in the background.
 *
 * <p>A foreign row always has a hint: if one is staged without any, it gets one for each owner. On
 * the shard's loop only, except for {@link #mark}.
 */
public final class Hints implements RowStore.Listener {
  /** About what an index entry costs besides its key and row, in memory and on the disk. */
  private static final int ENTRY_BYTES = 128;

  private final Shard shard;
  private final Share share;
  private final int partitions;
  private final RowStore rows;
  private final Disk disk;
  private final HintBudget budget;

  /** Replaced by a larger map when there is a new target, because other threads read it. */
  private volatile SortedMap<NodeName, HintIndex> targets = Collections.emptySortedMap();

  private final HintChanges changes = new HintChanges();

  private Consumer<NodeName> onAdded = target -> {};

  /** How many times a hint was asked for. */
  private long additions;

  /** The partition that this shard is giving away now, or null. */
  private @Nullable Departure departure;

  private volatile boolean loaded;

  Hints(Shard shard, int partitions, RowStore rows, Disk disk, HintBudget budget) {
    this.shard = shard;
    this.share = shard.share();
    this.partitions = partitions;
    this.rows = rows;
    this.disk = disk;
    this.budget = budget;
  }

  /** From now on each row of the partition that changes goes to the taker, too. */
  public Departure depart(int partition, NodeName taker) {
    departure =
        new Departure(
            partition,
            taker,
            shard.loop(),
            new Departure.Pending() {
              @Override
              public Map<EntryId, Long> all() {
                return notBrought(taker, partition);
              }

              @Override
              public long of(EntryId id) {
                return additionToBring(taker, id);
              }

              @Override
              public void onEnded() {
                departure = null;
              }
            });
    return departure;
  }

  /** Whether nothing more is to be stamped in a partition. */
  boolean isSealed(int partition) {
    return departure != null && departure.isSealed() && departure.partition() == partition;
  }

  /** Runs the task at once, or when the taker of a closing departure has these rows. */
  public void whenTaken(List<? extends EntryId> ids, Runnable task) {
    if (departure == null || !isDeparting(ids.get(0))) {
      task.run();
    } else {
      departure.whenTaken(ids, task);
    }
  }

  /** Whether this node is giving the entry's partition away. */
  public boolean isDeparting(EntryId id) {
    return departure != null && id.partition(partitions) == departure.partition();
  }

  /**
   * What of a partition is to be brought to a node yet, with numbers as {@link #addition}; changes
   * with the index.
   */
  private Map<EntryId, Long> notBrought(NodeName target, int partition) {
    Map<EntryId, Long> pending = new LinkedHashMap<>();
    HintIndex index = targets.get(target);
    if (index != null) {
      index.hints.forEach(
          (id, kept) -> {
            if (id.partition(partitions) == partition && !kept.isBrought()) {
              pending.put(id, kept.addition());
            }
          });
    }
    return pending;
  }

  /** As {@link #addition}, but 0 if the target has all that was to be kept for it. */
  private long additionToBring(NodeName target, EntryId id) {
    HintIndex index = targets.get(target);
    HintIndex.Kept kept = index == null ? null : index.hints.get(id);
    return kept == null || kept.isBrought() ? 0 : kept.addition();
  }

  /** Whether a partition is being given to this node. */
  public boolean isDepartingTo(NodeName target) {
    return departure != null && departure.taker().equals(target);
  }

  /** Keeps a row that others own, and that nobody would hand on, for each of them. */
  public void keepForOwners(EntryId id, Row row) {
    addForOwners(id, row, null);
  }

  /** How many rows of a partition are to be brought to a node yet. */
  public int missed(NodeName target, int partition) {
    HintIndex index = targets.get(target);
    return index == null ? 0 : index.missed(partition);
  }

  /** Calls the listener with the target of every hint that is made. */
  public void listen(Consumer<NodeName> listener) {
    onAdded = listener;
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
    if (!index.hints.containsKey(id)) {
      additions++;
      put(index, id, hint);
    }
  }

  /** Whether all hints that an earlier process has left are known. */
  public boolean isLoaded() {
    return loaded;
  }

  /** Whether this node may take in another row that it would keep only for others. */
  boolean hasRoom() {
    return budget.hasRoom(ENTRY_BYTES);
  }

  /** A foreign row has come, and there is no room for it. */
  void onRefused() {
    budget.onRefused();
  }

  /**
   * Notes, with what this turn commits, that a row is kept for a node. The caller stores the row
   * itself. A row that others own is kept whatever the limits, because {@link #hasRoom} is asked
   * before it is taken in.
   *
   * @return false if there is no room
   */
  public boolean add(NodeName target, EntryId id, Row row) {
    if (target.equals(shard.self())) {
      return true;
    }
    if (!shard.ring().ownersOf(id).isKeeper(target)) {
      // It has had a successor since the caller looked.
      addForOwners(id, row, null);
      return true;
    }
    HintIndex index = targets.get(target);
    boolean isThere = index != null && index.hints.containsKey(id);
    if (!isThere && !shard.ring().isForeign(id) && !budget.hasRoom(sizeOf(id, row))) {
      budget.onRefused();
      return false;
    }
    addAnyway(target, id, row);
    return true;
  }

  /**
   * As {@link #add}, whatever the limits: for a row that this node has already, and that nobody
   * else would hand on.
   */
  public void keep(NodeName target, EntryId id, Row row) {
    if (!target.equals(shard.self())) {
      addAnyway(target, id, row);
    }
  }

  /**
   * Gives a row that nobody else would hand on a hint for each owner, whatever the limits.
   *
   * @param besides an owner that gets none, or null
   * @return whether there is any other
   */
  private boolean addForOwners(EntryId id, Row row, @Nullable NodeName besides) {
    boolean isWanted = false;
    for (NodeName owner : shard.ring().ownersOf(id).keepers()) {
      if (!owner.equals(besides)) {
        isWanted = true;
        keep(owner, id, row);
      }
    }
    return isWanted;
  }

  private void addAnyway(NodeName target, EntryId id, Row row) {
    HintIndex index = indexOf(target);
    additions++;
    HintIndex.Kept kept = index.hints.get(id);
    int bytes = sizeOf(id, row);
    if (kept != null && kept.hint.bytes() == bytes) {
      // A row that changes all the time while its owner is away has the same hint all the time.
      index.addTo(id, kept, additions);
    } else {
      long createdMillis = kept == null ? shard.hybrid().nowMillis() : kept.hint.createdMillis();
      HintKey.Hint hint = new HintKey.Hint(createdMillis, bytes);
      remove(index, id);
      put(index, id, hint);
      stage(target, id, hint);
    }
    onAdded.accept(target);
  }

  /** Drops a hint, with what this turn commits. */
  public void drop(NodeName target, EntryId id) {
    HintIndex index = targets.get(target);
    if (index != null && remove(index, id)) {
      stage(target, id, null);
    }
    onTaken(target, id, Long.MAX_VALUE);
  }

  private void onTaken(NodeName target, EntryId id, long addition) {
    if (departure != null && departure.taker().equals(target)) {
      departure.onTaken(id, addition);
    }
  }

  /**
   * The target has all that was to be kept for it under this hint until the row was read. The hint
   * stays while the row changes, but no longer means that the target has missed something: what is
   * new goes to it directly.
   *
   * @param addition as {@link #addition} was then
   */
  public void onBrought(NodeName target, EntryId id, long addition) {
    HintIndex index = targets.get(target);
    if (index != null) {
      index.onBrought(id, addition);
    }
    onTaken(target, id, addition);
  }

  /**
   * The target is no owner any more, and may not have brought its successor what it had missed: the
   * row is kept for those who are owners now.
   *
   * @return what becomes of the row: absent if nobody is left to keep it for
   */
  public StoredRow passOn(NodeName target, EntryId id, StoredRow row) {
    drop(target, id);
    boolean isWanted = !row.isAbsent() && addForOwners(id, row.row(), null);
    return isWanted || !shard.ring().isForeign(id) ? row : StoredRow.ABSENT;
  }

  /**
   * Drops a hint whose row will not go to its target any more. If the row is kept for nobody else
   * and this node is not an owner, it is kept for all owners instead.
   *
   * @param besides an owner that gets no hint, or null
   * @return what becomes of the row: absent if nobody is left to keep it for
   */
  public StoredRow giveUp(NodeName target, EntryId id, StoredRow row, @Nullable NodeName besides) {
    if (!row.isAbsent() && isDepartingTo(target) && isDeparting(id)) {
      // This node is about to let go of the row, because the target has it.
      return row;
    }
    drop(target, id);
    if (row.isAbsent() || !shard.ring().isForeign(id) || isHeld(id)) {
      return row;
    }
    return addForOwners(id, row.row(), besides) ? row : StoredRow.ABSENT;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (departure != null && !after.isAbsent() && isDeparting(id)) {
      addAnyway(departure.taker(), id, after.row());
    }
    if (!after.isAbsent() && shard.ring().isForeign(id) && !isHeld(id)) {
      addForOwners(id, after.row(), null);
    }
  }

  /**
   * The owners that may lack the row: those for which it is kept, or all others if it is kept for a
   * node that was an owner and has had a successor since.
   */
  List<NodeName> lacking(EntryId id) {
    List<NodeName> names = List.of();
    for (Map.Entry<NodeName, HintIndex> target : targets.entrySet()) {
      if (target.getValue().hints.containsKey(id)) {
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

  /** Whether the row is kept for anybody. */
  public boolean isHeld(EntryId id) {
    for (HintIndex index : targets.values()) {
      if (index.hints.containsKey(id)) {
        return true;
      }
    }
    return false;
  }

  public boolean contains(NodeName target, EntryId id) {
    HintIndex index = targets.get(target);
    return index != null && index.hints.containsKey(id);
  }

  /** The nodes for which something of a partition is kept, in order of their names. */
  public List<NodeName> targetsIn(int partition) {
    List<NodeName> names = new ArrayList<>();
    targets.forEach(
        (name, index) -> {
          if (index.has(partition)) {
            names.add(name);
          }
        });
    return names;
  }

  /** The nodes for which something is kept, in order of their names. */
  public List<NodeName> targets() {
    List<NodeName> names = new ArrayList<>();
    targets.forEach(
        (name, index) -> {
          if (!index.hints.isEmpty()) {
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
    if (index == null || index.hints.isEmpty()) {
      return null;
    }
    return last == null ? index.hints.firstKey() : index.hints.higherKey(last);
  }

  /** When the hint was made; the hint must exist. */
  @SuppressWarnings("NullAway")
  public long createdMillis(NodeName target, EntryId id) {
    return targets.get(target).hints.get(id).hint.createdMillis();
  }

  /**
   * A number that changes whenever something more is kept for the node under this hint; 0 without a
   * hint.
   */
  public long addition(NodeName target, EntryId id) {
    HintIndex index = targets.get(target);
    HintIndex.Kept kept = index == null ? null : index.hints.get(id);
    return kept == null ? 0 : kept.addition();
  }

  /** How many rows are kept for a node. */
  public int count(NodeName target) {
    HintIndex index = targets.get(target);
    return index == null ? 0 : index.hints.size();
  }

  /** About how much is kept for a node, rows included. */
  public long bytes(NodeName target) {
    HintIndex index = targets.get(target);
    return index == null ? 0 : index.bytes();
  }

  /** When the oldest hint for a node was made; there must be one. Looks at every hint. */
  @SuppressWarnings("NullAway")
  public long oldestMillis(NodeName target) {
    long oldest = Long.MAX_VALUE;
    for (HintIndex.Kept kept : targets.get(target).hints.values()) {
      oldest = Math.min(oldest, kept.hint.createdMillis());
    }
    return oldest;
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
    targets.forEach(
        (name, index) -> {
          if (target == null || name.equals(target)) {
            index.mark(target == null, bitmap);
          }
        });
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

  private void put(HintIndex index, EntryId id, HintKey.Hint hint) {
    index.put(id, hint, additions);
    budget.onAdded(hint.bytes());
  }

  private boolean remove(HintIndex index, EntryId id) {
    HintKey.Hint hint = index.remove(id);
    if (hint == null) {
      return false;
    }
    budget.onRemoved(hint.bytes());
    return true;
  }

  private void stage(NodeName target, EntryId id, HintKey.@Nullable Hint hint) {
    changes.add(target, id, hint);
    rows.onIndexChanged();
  }

  /** What each commit of this shard is to write besides rows. */
  SecondaryIndex changes() {
    return changes;
  }

  private static int sizeOf(EntryId id, Row row) {
    return (int) Math.min(Integer.MAX_VALUE, ENTRY_BYTES + KeyedRow.sizeOf(id, row));
  }
}
