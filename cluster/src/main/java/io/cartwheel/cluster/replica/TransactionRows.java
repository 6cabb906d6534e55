package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.replica.hints.Hints;
import io.cartwheel.cluster.replica.rows.PeerUpdates;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.EarlyMerges;
import io.cartwheel.cluster.shard.OptimisticReads;
import io.cartwheel.cluster.shard.TransactionStorage;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A shard's storage as transactions use it. On the shard's loop only. */
final class TransactionRows implements TransactionStorage, SecondaryIndex {
  private record Chunk(byte[] name, byte @Nullable [] value) {}

  private final RowStore rows;
  private final PeerUpdates updates;
  private final Hints hints;
  private final OptimisticReads reads;
  private final List<Chunk> staged = new ArrayList<>();

  TransactionRows(RowStore rows, Hints hints, OptimisticReads reads) {
    this.rows = rows;
    this.updates = new PeerUpdates(rows);
    this.hints = hints;
    this.reads = reads;
  }

  @Override
  public EarlyMerges earlyMerges() {
    return rows.earlyMerges();
  }

  @Override
  public OptimisticReads reads() {
    return reads;
  }

  @Override
  public boolean tryMerge(
      List<KeyedRow> theirs, UnaryOperator<List<StoredRow>> merge, Runnable stored) {
    return updates.tryMerge(
        theirs,
        merge,
        () -> hints.whenTaken(theirs.stream().map(KeyedRow::entry).toList(), stored));
  }

  @Override
  public boolean trySwap(
      TransactionMessages.Slice slice,
      BiFunction<List<KeyedRow>, List<StoredRow>, List<StoredRow>> merge,
      Runnable stored) {
    return updates.trySwap(
        slice,
        merge,
        () -> {
          if (hints.isDeparting(slice.swaps().get(0).key())) {
            hints.whenTaken(slice.allRows().stream().map(KeyedRow::entry).toList(), stored);
          } else {
            stored.run();
          }
        });
  }

  @Override
  public @Nullable Row applyPatch(NodeName from, KeyedRow theirs, Row ours) {
    return updates.applyPatch(from, theirs, ours);
  }

  @Override
  public boolean isHandingOver(int partition) {
    return hints.isClosing(partition);
  }

  @Override
  public void stageChunk(byte[] name, byte @Nullable [] value) {
    staged.add(new Chunk(name, value));
    rows.onIndexChanged();
  }

  @Override
  public boolean hasChanged() {
    return !staged.isEmpty();
  }

  @Override
  public void addChangesTo(WriteBatch batch) {
    for (Chunk chunk : staged) {
      if (chunk.value == null) {
        batch.delete(NodeStore.RECORDS, chunk.name);
      } else {
        batch.put(NodeStore.RECORDS, chunk.name, chunk.value);
      }
    }
  }

  @Override
  public void onCommitted() {
    staged.clear();
  }
}
