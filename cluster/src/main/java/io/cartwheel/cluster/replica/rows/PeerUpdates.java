package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.replica.rows.commit.GroupCommit;
import io.cartwheel.cluster.replica.rows.load.ColdRows;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.StringPatch;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The updates of a {@link RowStore} that bring peers' rows. They are as durable as their keyspaces
 * ask. Each is refused, and nothing of it is called, if too many or too large ones are waiting
 * already, or the engine takes no writes. On the shard's loop only.
 */
public final class PeerUpdates {
  private static final Logger log = LoggerFactory.getLogger(PeerUpdates.class);

  /** Computes what a row becomes; returning the same object means no change. */
  public interface Step extends UnaryOperator<StoredRow> {
    /**
     * Whether it must have the values of a row with these versions. If not, they may have been left
     * out.
     */
    default boolean needsValues(StoredRow versions) {
      return true;
    }
  }

  private final RowStore rows;
  private final ColdRows cold;
  private final GroupCommit commit;

  private final ByteBudget budget;

  public PeerUpdates(RowStore rows) {
    this.rows = rows;
    this.cold = rows.cold;
    this.commit = rows.commit;
    this.budget = rows.merges;
  }

  /**
   * Like {@link RowStore#update} for one row; returns false if it is refused.
   *
   * @param bytes that {@code step} holds until it has been committed
   * @param toDisk whether the row must be on the disk, whatever its keyspace asks
   */
  public boolean tryUpdate(EntryId id, long bytes, Step step, boolean toDisk, Runnable stored) {
    if (!reserve(bytes)) {
      return false;
    }
    Durability durability = durabilityOf(id);
    Consumer<StoredRow> body =
        row -> {
          rows.stage(id, row, step.apply(row));
          if (toDisk && durability != Durability.SYNCED) {
            commit.thenOnDisk(stored);
          } else {
            commit.then(durability, stored);
          }
          commit.holdBudget(bytes);
        };
    if (!(id instanceof Key) && commit.putOff(() -> cold.submit(id, body, false))) {
      return true;
    }
    StoredRow known = rows.lookup().findToOverwrite(id);
    boolean isEnough = known != null && (known.row().isWhole() || !step.needsValues(known));
    return keepsReservation(
        bytes, isEnough ? cold.submit(id, known, body, true) : cold.submit(id, body, true));
  }

  /**
   * Like {@link RowStore#update} for the entries of a peer's rows; returns false if it is refused.
   *
   * @param merge gets a row without its values only if the peer's supersedes it, and is no patch
   */
  public boolean tryMerge(
      List<KeyedRow> theirs, UnaryOperator<List<StoredRow>> merge, Runnable stored) {
    List<EntryId> ids = new ArrayList<>(theirs.size());
    long sum = 0;
    boolean isAnySynced = false;
    for (KeyedRow row : theirs) {
      ids.add(row.entry());
      sum += row.sizeBytes();
      isAnySynced |= durabilityOf(row.entry()) == Durability.SYNCED;
    }
    long bytes = sum;
    if (!reserve(bytes)) {
      return false;
    }
    Durability durability = isAnySynced ? Durability.SYNCED : Durability.BUFFERED;
    Consumer<List<StoredRow>> body =
        ours -> {
          rows.apply(ids, ours, merge.apply(ours), durability, stored);
          commit.holdBudget(bytes);
        };
    if (commit.putOff(() -> cold.submit(ids, body, false))) {
      return true;
    }
    List<StoredRow> ours = enoughFor(theirs, ids);
    if (ours == null) {
      return keepsReservation(bytes, cold.submit(ids, body, true));
    }
    body.accept(ours);
    return true;
  }

  /** Stages a peer's swap; returns false if its rows have to be merged, or refused, instead. */
  public boolean trySwap(PackSwap swap, Runnable stored) {
    long bytes = swap.sizeBytes();
    PackChange change = isFull() ? null : accept(swap);
    if (change == null || !budget.take(bytes)) {
      return false;
    }
    stage(change, change.headBefore().mint());
    commit.then(durabilityOf(swap.key()), stored);
    commit.holdBudget(bytes);
    return true;
  }

  /** As {@link io.cartwheel.cluster.shard.TransactionStorage#trySwap}. */
  public boolean trySwap(
      TransactionMessages.Slice slice,
      BiFunction<List<KeyedRow>, List<StoredRow>, List<StoredRow>> merge,
      Runnable stored) {
    if (isFull() || commit.isPuttingOff()) {
      return false;
    }
    List<PackChange> changes = new ArrayList<>(slice.swaps().size());
    List<KeyedRow> theirs = new ArrayList<>(slice.rows());
    boolean isAnySynced = false;
    for (PackSwap swap : slice.swaps()) {
      PackChange change = accept(swap);
      if (change != null) {
        changes.add(change);
      } else {
        theirs.addAll(KeyedRow.of(swap));
      }
      isAnySynced |= durabilityOf(swap.key()) == Durability.SYNCED;
    }
    List<EntryId> ids = new ArrayList<>(theirs.size());
    for (KeyedRow row : theirs) {
      ids.add(row.entry());
      isAnySynced |= durabilityOf(row.entry()) == Durability.SYNCED;
    }
    List<StoredRow> ours = enoughFor(theirs, ids);
    long bytes = slice.sizeBytes();
    if (ours == null || !budget.take(bytes)) {
      return false;
    }
    for (PackChange change : changes) {
      KeyedRow head = new KeyedRow(change.key(), change.next().head().row());
      stage(change, merge.apply(List.of(head), List.of(change.headBefore())).get(0).mint());
    }
    rows.apply(
        ids,
        ours,
        merge.apply(theirs, ours),
        isAnySynced ? Durability.SYNCED : Durability.BUFFERED,
        stored);
    commit.holdBudget(bytes);
    return true;
  }

  private @Nullable PackChange accept(PackSwap swap) {
    ElementIndexes indexes = rows.stager().indexes;
    return indexes == null ? null : indexes.accept(swap);
  }

  private void stage(PackChange swapped, StoredRow.@Nullable Mint mint) {
    rows.stager().stage(swapped.withMints(swapped.headBefore().mint(), mint));
    rows.metrics.swappedPacks.inc();
  }

  /** Null if one of ours has to be waited for. */
  private @Nullable List<StoredRow> enoughFor(List<KeyedRow> theirs, List<EntryId> ids) {
    List<StoredRow> ours = new ArrayList<>(ids.size());
    for (int i = 0, expected = 0; i < ids.size(); i++) {
      expected = i == expected ? rows.expect(ids, i) : expected;
      EntryId id = ids.get(i);
      StoredRow row = rows.lookup().findToOverwrite(id);
      if (row == null || !(row.row().isWhole() || overwrites(theirs.get(i), row.row()))) {
        row = cold.isAwaited(id) ? null : rows.lookup().warm(id);
      }
      if (row == null) {
        return null;
      }
      ours.add(row);
    }
    return ours;
  }

  private static boolean overwrites(KeyedRow theirs, Row ours) {
    return theirs.patch() == null && RowNews.supersedes(theirs.row(), ours);
  }

  /**
   * Rebuilds a peer's row that has a patch; null if ours lacks the base, or the result is wrong.
   */
  public @Nullable Row applyPatch(NodeName from, KeyedRow theirs, Row ours) {
    StringPatch patch = Objects.requireNonNull(theirs.patch());
    Sibling base = patch.baseIn(ours);
    Row whole = base == null ? null : patch.apply(theirs.row(), base);
    if (whole != null) {
      rows.metrics.appliedPatches.inc();
    } else if (base == null) {
      rows.metrics.missedPatches.inc();
    } else {
      rows.metrics.corruptPatches.inc();
      log.error(
          "a patch from {} gives a wrong checksum, so the string is sent again whole; check the memory of both machines",
          from);
    }
    return whole;
  }

  /** How durable a peer's row of this key has to be before the peer is answered. */
  public Durability durabilityOf(EntryId id) {
    boolean isSynced = rows.stager().keyspaces.of(id).fsync() == Keyspace.Fsync.ALWAYS;
    return isSynced ? Durability.SYNCED : Durability.BUFFERED;
  }

  /** As {@link RowStore#isStalled}. */
  public boolean isStalled() {
    return rows.isStalled();
  }

  private boolean isFull() {
    return isStalled() || rows.stagedBytes() >= budget.maxBytes();
  }

  private boolean reserve(long bytes) {
    if (isFull() || !budget.take(bytes)) {
      rows.metrics.overloads.inc();
      return false;
    }
    return true;
  }

  private boolean keepsReservation(long bytes, boolean isAccepted) {
    if (!isAccepted) {
      budget.giveBack(bytes);
    }
    return isAccepted;
  }
}
