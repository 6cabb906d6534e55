package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackSummary;
import io.cartwheel.cluster.collection.PackSwap;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.RowListener;
import io.cartwheel.cluster.replica.rows.SwapProbe;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.ElementContext;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.TreeHash;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Checks every change of a pack at one shard against the rows that the node really held. A swap's
 * record must be what a merge of its rows would give, and each summary must describe that step. The
 * oracle also evicts records now and then, so that swaps and read-checks have to rely on
 * fingerprints. It does not ask for elements, which would make the node decode every swap.
 */
final class SwapOracle implements RowListener {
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
    SwapProbe.observe(NodeProbe.rows(node, shard), this::checkSwap);
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (id instanceof Key && !after.row().elements().isEmpty()) {

      if (random.nextInt(EVICTS_ONE_IN) == 0
          && around.plan().limits().rowCacheBytes() == CACHE_BYTES) {
        loop.schedule(random.nextInt(3), () -> NodeProbe.evictRecords(node, shard, CACHE_BYTES));
      }
    }
    staged.computeIfAbsent(Key.of(id), key -> new HashMap<>()).put(id, after.row());
  }

  @Override
  public void onPackStaged(Key key, PackSummary summary) {
    byte[] record = NodeProbe.rows(node, shard).lookup().records().findStaged(key).bytes();
    Map<EntryId, Row> before = heldRows(key);
    Map<EntryId, Row> after = rowsIn(Map.of(RowProbe.rowKey(key), record));
    if (!after.remove(key).equals(before.remove(key))) {
      throw new Violation(machine + " has not reported the new head of " + key);
    }
    Pack pack = RecordDecoder.decodePack(record);
    PackSummary expected =
        new PackSummary(
            treeHash(before) ^ treeHash(after),
            after.keySet().stream()
                .filter(id -> !before.containsKey(id))
                .map(EntryId::hash)
                .toList(),
            (int) before.keySet().stream().filter(id -> !after.containsKey(id)).count(),
            deadRows(after) - deadRows(before),
            after.size(),
            pack.contentBytes(),
            pack.nextExpiryMillis());
    if (!summary.equals(expected)) {
      throw new Violation(machine + " is told " + summary + ", but its rows give " + expected);
    }
    Map<EntryId, Row> ofKey = staged.computeIfAbsent(key, any -> new HashMap<>());
    before.keySet().forEach(id -> ofKey.put(id, Row.EMPTY));
    ofKey.putAll(after);
  }

  private static long treeHash(Map<EntryId, Row> rows) {
    return rows.entrySet().stream()
        .mapToLong(row -> TreeHash.of(row.getKey().hash(), row.getValue()))
        .reduce(0, (a, b) -> a ^ b);
  }

  private static int deadRows(Map<EntryId, Row> rows) {
    return (int)
        rows.values().stream()
            .filter(row -> row.siblings().stream().noneMatch(Sibling::hasValue))
            .count();
  }

  private Map<EntryId, Row> heldRows(Key key) {
    Map<EntryId, Row> held =
        rowsIn(
            machine.disk.rows(
                RowProbe.ROWS, RowProbe.rowKey(key), StorageKey.afterKeyOf(key).bytes()));
    held.putAll(staged.getOrDefault(key, Map.of()));
    held.values().removeIf(Row::isEmpty);
    return held;
  }

  private void checkSwap(PackSwap swap) {
    around.counts().add(Fault.SWAPPED);
    Key key = swap.key();
    Map<EntryId, Row> merged = heldRows(key);
    if (!swap.change().headBefore().row().equals(merged.getOrDefault(key, Row.EMPTY))) {
      throw new Violation(machine + " takes " + swap + " over another head: " + merged.get(key));
    }
    // The head comes first, so a delete takes effect before a later write of the same swap.
    for (KeyedRow theirs : KeyedRow.of(swap)) {
      merged.merge(theirs.entry(), theirs.row(), Row::merge);
      ElementContext known = merged.get(key).elements();
      merged.replaceAll((id, row) -> id instanceof Key ? row : ElementSieve.sift(row, known));
    }
    merged.values().removeIf(Row::isEmpty);
    Map<EntryId, Row> swapped = rowsIn(Map.of(RowProbe.rowKey(key), swap.change().next().bytes()));
    if (!swapped.equals(merged)) {
      throw new Violation(machine + " swaps in " + swapped + ", but a merge gives " + merged);
    }
  }

  private static Map<EntryId, Row> rowsIn(Map<byte[], byte[]> records) {
    Map<EntryId, Row> rows = new TreeMap<>();
    records.forEach((at, record) ->
        RowProbe.unpack(at, record)
            .forEach(
                (place, row) -> rows.put(RecordDecoder.entryAt(place), RowProbe.row(row).row())));
    return rows;
  }
}
