package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Checks every swap of a pack at one shard: the new record must be what a merge of the swap's rows
 * would have made of the rows that the node really held. It also evicts records now and then, so
 * that swaps and read-checks have to rely on fingerprints.
 */
final class SwapOracle implements RowStore.Listener {
  /** Enough for a cache to take packs of the default size. */
  static final long CACHE_BYTES = 1 << 20;

  private static final int EVICTS_ONE_IN = 4;

  private final Machine machine;
  private final Node node;
  private final int shard;
  private final EventLoop loop;
  private final Machine.Surroundings around;
  private final SplittableRandom random;

  /** All that this process has staged, which the disk may not have yet. */
  private final Map<Key, Map<EntryId, Row>> staged = new HashMap<>();

  SwapOracle(Machine machine, int shard, EventLoop loop, Machine.Surroundings around) {
    this.machine = machine;
    this.node = machine.node;
    this.shard = shard;
    this.loop = loop;
    this.around = around;
    this.random = new SplittableRandom(31 * around.plan().seed() + machine.index);
  }

  /** The other seeds have caches so small that most reads go to the engine. */
  static boolean cachesPacks(long seed) {
    return new SplittableRandom(seed ^ CACHE_BYTES).nextBoolean();
  }

  void start() {
    NodeProbe.rows(node, shard).listen(this);
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (id instanceof Key key && !after.row().elements().isEmpty()) {
      PackSwap swap = NodeProbe.rows(node, shard).lookup().records().findSwap(key);
      if (swap != null) {
        check(swap);
      }
      if (random.nextInt(EVICTS_ONE_IN) == 0
          && around.plan().limits().rowCacheBytes() == CACHE_BYTES) {
        loop.schedule(random.nextInt(3), () -> NodeProbe.evictRecords(node, shard, CACHE_BYTES));
      }
    }
    staged.computeIfAbsent(Key.of(id), key -> new HashMap<>()).put(id, after.row());
  }

  private void check(PackSwap swap) {
    around.counts().add(Fault.SWAPPED);
    Key key = swap.key();
    Map<EntryId, Row> merged =
        rowsIn(
            machine.disk.rows(
                RowProbe.ROWS, RowProbe.rowKey(key), StorageKey.afterKeyOf(key).bytes()));
    merged.putAll(staged.getOrDefault(key, Map.of()));
    for (Draft.Made change : swap.changes()) {
      if (!change.before().row().equals(merged.getOrDefault(change.id(), Row.EMPTY))) {
        throw new Violation(
            machine + " swaps " + change + ", but holds " + merged.get(change.id()));
      }
    }
    // The head comes first, so a delete takes effect before a later write of the same swap.
    for (KeyedRow theirs : KeyedRow.of(swap)) {
      merged.merge(theirs.entry(), theirs.row(), Row::merge);
      ElementContext known = merged.get(key).elements();
      merged.replaceAll((id, row) -> id instanceof Key ? row : row.siftedBy(known));
    }
    merged.values().removeIf(Row::isEmpty);
    Map<EntryId, Row> swapped = rowsIn(Map.of(RowProbe.rowKey(key), swap.next().bytes()));
    if (!swapped.equals(merged)) {
      throw new Violation(machine + " swaps in " + swapped + ", but a merge gives " + merged);
    }
  }

  private static Map<EntryId, Row> rowsIn(Map<byte[], byte[]> records) {
    Map<EntryId, Row> rows = new TreeMap<>();
    records.forEach(
        (at, record) ->
            RowProbe.unpack(at, record)
                .forEach(
                    (place, row) ->
                        rows.put(RecordDecoder.entryAt(place), RowProbe.row(row).row())));
    return rows;
  }
}
