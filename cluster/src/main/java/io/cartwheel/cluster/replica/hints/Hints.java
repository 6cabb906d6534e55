package io.cartwheel.cluster.replica.hints;

import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which rows of one shard this node keeps for which other nodes, and when it stops; the
 * {@link HintTable} records it.
 *
 * <p>A foreign row always has a hint: if one is staged without any, it gets one for each owner. On
 * the shard's loop only.
 */
public final class Hints implements RowListener {
  private final Shard shard;
  private final int partitions;
  private final HintBudget budget;
  private final HintTable table;

  private Consumer<NodeName> onAdded = target -> {};

  /** The partitions that this shard is giving away now. */
  private final SortedMap<Integer, OutgoingMove> moves = new TreeMap<>();

  public Hints(Shard shard, int partitions, RowStore rows, Disk disk, HintBudget budget) {
    this.shard = shard;
    this.partitions = partitions;
    this.budget = budget;
    this.table = new HintTable(shard, partitions, rows, disk, budget);
  }

  /** The hints that there are. */
  public HintTable table() {
    return table;
  }

  /** From now on each row of the partition that changes goes to the taker, too. */
  public OutgoingMove depart(int partition, NodeName taker) {
    OutgoingMove move =
        new OutgoingMove(
            taker,
            shard.loop(),
            new OutgoingMove.Pending() {
              @Override
              public Map<EntryId, Long> all() {
                return table.notBrought(taker, partition);
              }

              @Override
              public long of(EntryId id) {
                return table.additionToBring(taker, id);
              }

              @Override
              public void onEnded() {
                moves.remove(partition);
              }
            });
    moves.put(partition, move);
    return move;
  }

  private @Nullable OutgoingMove moveOf(int partition) {
    return moves.isEmpty() ? null : moves.get(partition);
  }

  private @Nullable OutgoingMove moveOf(EntryId id) {
    return moves.isEmpty() ? null : moves.get(id.partition(partitions));
  }

  /** Whether nothing more is to be stamped in a partition. */
  public boolean isSealed(int partition) {
    OutgoingMove move = moveOf(partition);
    return move != null && move.isSealed();
  }

  /** Whether the move of a partition from this node is about to end. */
  public boolean isClosing(int partition) {
    OutgoingMove move = moveOf(partition);
    return move != null && move.isClosing();
  }

  /** Runs the task at once, or when the taker of a closing departure has these rows. */
  public void whenTaken(List<? extends EntryId> ids, Runnable task) {
    OutgoingMove move = moves.isEmpty() ? null : moveOf(ids.get(0));
    if (move == null) {
      task.run();
    } else {
      move.whenTaken(ids, task);
    }
  }

  /** Whether this node is giving the entry's partition away. */
  public boolean isDeparting(EntryId id) {
    return moveOf(id) != null;
  }

  /** Whether this node is giving this partition to this taker. */
  public boolean isDeparting(int partition, NodeName taker) {
    OutgoingMove move = moveOf(partition);
    return move != null && move.taker().equals(taker);
  }

  /** Whether a partition is being given to this node. */
  public boolean isDepartingTo(NodeName target) {
    return !moves.isEmpty() && moves.values().stream().anyMatch(one -> one.taker().equals(target));
  }

  /** Keeps a row that others own, and that nobody would hand on, for each of them. */
  public void keepForOwners(EntryId id, Row row) {
    addForOwners(id, row, null);
  }

  /** Calls the listener with the target of every hint that is made. */
  public void listen(Consumer<NodeName> listener) {
    onAdded = listener;
  }

  /** Whether this node may take in another row that it would keep only for others. */
  public boolean hasCapacity() {
    return !budget.isFull();
  }

  /** A foreign row has come, and there is no room for it. */
  public void onRefused() {
    budget.onRefused();
  }

  /**
   * Notes, with what this turn commits, that a row is kept for a node. The caller stores the row
   * itself. A row that others own is kept whatever the limits, because {@link #hasCapacity} is
   * asked before it is taken in.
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
    if (!budget.hasCapacity(table.sizeOf(id, row))
        && !shard.ring().isForeign(id)
        && !table.contains(target, id)) {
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
    table.add(target, id, row);
    onAdded.accept(target);
  }

  /** Drops a hint, with what this turn commits. */
  public void drop(NodeName target, EntryId id) {
    table.drop(target, id);
    onTaken(target, id, Long.MAX_VALUE);
  }

  private void onTaken(NodeName target, EntryId id, long addition) {
    OutgoingMove move = moveOf(id);
    if (move != null && move.taker().equals(target)) {
      move.onTaken(id, addition);
    }
  }

  /**
   * The target has all that was to be kept for it under this hint until the row was read. The hint
   * stays while the row changes, but no longer means that the target has missed something: what is
   * new goes to it directly.
   *
   * @param addition as {@link HintTable#addition} was then
   */
  public void onBrought(NodeName target, EntryId id, long addition) {
    table.onBrought(target, id, addition);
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
    if (!row.isAbsent() && isDeparting(id.partition(partitions), target)) {
      // This node is about to let go of the row, because the target has it.
      return row;
    }
    drop(target, id);
    if (row.isAbsent() || !shard.ring().isForeign(id) || table.isHeld(id)) {
      return row;
    }
    return addForOwners(id, row.row(), besides) ? row : StoredRow.ABSENT;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    OutgoingMove move = moveOf(id);
    if (move != null && !after.isAbsent()) {
      move.onChanged();
      addAnyway(move.taker(), id, after.row());
    }
    if (!after.isAbsent() && shard.ring().isForeign(id) && !table.isHeld(id)) {
      addForOwners(id, after.row(), null);
    }
  }

  @Override
  public boolean needsElements(Key key) {
    return moveOf(key) != null || shard.ring().isForeign(key);
  }
}
