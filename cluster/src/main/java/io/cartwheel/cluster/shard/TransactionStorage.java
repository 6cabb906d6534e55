package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What transactions need of a shard's storage besides {@link LocalRows}. On the shard's loop only.
 */
public interface TransactionStorage {
  /**
   * Merges rows in one step, as {@link LocalRows#update} would, and as durably as their keyspaces
   * ask of a peer's rows.
   *
   * @param merge gets a row without its values only if the new row replaces it
   * @return false if too much is waiting already; nothing is called then
   */
  boolean tryMerge(List<KeyedRow> rows, UnaryOperator<List<StoredRow>> merge, Runnable stored);

  /**
   * Like {@link #tryMerge}, for a slice with swaps. Of a swap whose base is here, {@code merge}
   * gets only the head, and may change only its mint.
   *
   * @param merge gets the transaction's rows and ours
   * @return false if the slice cannot be stored at once; nothing is called then
   */
  boolean trySwap(
      TransactionMessages.Slice slice,
      BiFunction<List<KeyedRow>, List<StoredRow>, List<StoredRow>> merge,
      Runnable stored);

  /** Rebuilds a row that has a patch; null if ours lacks the base, or the result is wrong. */
  @Nullable Row applyPatch(NodeName from, KeyedRow theirs, Row ours);

  /**
   * Whether this node is about to give the partition to another, and waits for its locks to end.
   */
  boolean isHandingOver(int partition);

  /**
   * Stages a chunk of a commit record for this turn's commit.
   *
   * @param value null to delete it
   */
  void stageChunk(byte[] name, byte @Nullable [] value);

  /** The shard's early merges; callable from any thread. */
  EarlyMerges earlyMerges();

  /** From any thread. */
  OptimisticReads reads();
}
