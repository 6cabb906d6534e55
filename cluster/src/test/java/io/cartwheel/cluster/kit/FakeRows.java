package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages;
import io.cartwheel.cluster.message.ScanMessages;
import io.cartwheel.cluster.message.ScanMessages.Scanned;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.LocalRows;
import io.cartwheel.cluster.shard.RowBound;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The rows of one test node, in a map that outlives the node, and its answers to its peers. */
public final class FakeRows implements LocalRows {
  private final CoordinatorNode node;
  private final Map<EntryId, StoredRow> disk;

  /** Rows of this turn, before the commit. */
  private final Map<EntryId, StoredRow> staged = new HashMap<>();

  private boolean commitIsDue;

  /** Every row takes this long to read; 0 where all are warm. */
  public long coldMillis;

  /** How long after the end of its turn a commit is on the disk. */
  public long syncMillis;

  /** Whether the engine takes no writes. */
  public boolean stalled;

  /** Whether it takes in what others own. */
  boolean hasSpaceForOthers = true;

  /** Its pages have no more, whatever it is asked for. */
  public int rowsPerPage = Integer.MAX_VALUE;

  /** Whether counts are known. */
  public boolean hasCounted = true;

  FakeRows(CoordinatorNode node, Map<EntryId, StoredRow> disk) {
    this.node = node;
    this.disk = disk;
  }

  public StoredRow get(EntryId key) {
    StoredRow row = staged.get(key);
    return row != null ? row : disk.getOrDefault(key, StoredRow.ABSENT);
  }

  /** Puts a row there as if it had always been. */
  public void plant(EntryId key, Row row) {
    disk.put(key, new StoredRow(row, null));
  }

  @Override
  public void read(EntryId key, Consumer<StoredRow> reader) {
    whenWarm(() -> reader.accept(get(key)));
  }

  @Override
  public StoredRow ifResident(EntryId key) {
    return coldMillis > 0 || staged.containsKey(key) ? null : get(key);
  }

  @Override
  public StoredRow tryLocalRead(EntryId key) {
    return ifResident(key);
  }

  @Override
  public int expect(List<? extends EntryId> keys, int from) {
    return keys.size();
  }

  @Override
  public StoredRow latestVersions(EntryId key) {
    StoredRow row = get(key);
    return coldMillis > 0 ? null : new StoredRow(row.row().versionsOnly(), row.mint());
  }

  @Override
  public boolean isCommitted(EntryId key) {
    return !staged.containsKey(key);
  }

  @Override
  public void replace(EntryId key, StoredRow before, StoredRow after) {
    stage(key, after);
  }

  @Override
  public void whenNodeOnDisk(Runnable task) {
    whenOnDisk(task);
  }

  @Override
  public void whenWritten(Consumer<Executor> written) {
    node.loop.atTurnEnd(Phase.RELEASE, () -> written.accept(this::whenOnDisk));
  }

  @Override
  public void whenOnDisk(Runnable task) {
    whenStored(Durability.SYNCED, task);
  }

  @Override
  public void whenStored(Durability durability, Runnable stored) {
    node.loop.atTurnEnd(
        Phase.RELEASE,
        () -> {
          if (syncMillis == 0) {
            stored.run();
          } else {
            node.loop.schedule(syncMillis, stored);
          }
        });
  }

  @Override
  public boolean isSealed(int partition) {
    return false;
  }

  @Override
  public boolean isStalled() {
    return stalled;
  }

  @Override
  public boolean isStalledForLong() {
    return stalled;
  }

  @Override
  public boolean isDiskSlow() {
    return syncMillis > 100;
  }

  @Override
  public void update(
      List<? extends EntryId> keys,
      UnaryOperator<List<StoredRow>> step,
      Durability durability,
      Runnable stored,
      RowBound bound) {
    whenWarm(() -> {
      List<StoredRow> before = keys.stream().<StoredRow>map(this::get).toList();
      List<StoredRow> after = step.apply(before);
      for (int i = 0; i < keys.size(); i++) {
        if (!after.get(i).equals(before.get(i))) {
          stage(keys.get(i), after.get(i));
        }
      }
      whenStored(durability, stored);
    });
  }

  @Override
  public void keepFor(NodeName owner, EntryId key, Row row) {
    node.cluster.kept.add(node.name + " keeps " + key + " for " + owner);
  }

  @Override
  public boolean hasSpaceForOthers() {
    return hasSpaceForOthers;
  }

  @Override
  public void expectReads(List<? extends EntryId> ids) {}

  private void stage(EntryId key, StoredRow row) {
    if (!row.row().isWhole()) {
      throw new AssertionError("a row without its values is to be stored: " + row);
    }
    staged.put(key, row);
    if (!commitIsDue) {
      commitIsDue = true;
      node.loop.atTurnEnd(
          Phase.COMMIT,
          () -> {
            commitIsDue = false;
            disk.putAll(staged);
            staged.clear();
          });
    }
  }

  private void whenWarm(Runnable action) {
    if (coldMillis == 0) {
      action.run();
    } else {
      node.loop.schedule(coldMillis, action);
    }
  }

  /** What the replica of this node does with a request of a peer; answers by {@code reply}. */
  void onRequest(Message.Request request, Consumer<Message> reply) {
    PartitionTable table = node.table;
    if (table == null || request.epoch() > table.entry(request.partition()).epoch()) {
      reply.accept(new Message.NotServing(request.id(), request.partition()));
      return;
    }
    PartitionTable.Entry entry = table.entry(request.partition());
    if (request.epoch() < entry.epoch()) {
      reply.accept(new Message.StaleEpoch(request.id(), request.partition(), entry));
      return;
    }
    boolean current = node.freshness.current;
    if (request instanceof ReadMessages.ReadRow read) {
      Row row = get(read.entry()).row();
      reply.accept(
          new ReadMessages.RowRead(
              read.id(), current, read.versionsOnly() ? row.versionsOnly() : row));
    } else if (request instanceof ReadMessages.ReadSlices read) {
      // As a replica answers if no value is large.
      reply.accept(new ReadMessages.RowRead(read.id(), current, get(read.entry()).row()));
    } else if (request instanceof ReadMessages.CheckRow check) {
      boolean same = get(check.entry()).row().holdsOnly(check.actor(), check.counter());
      reply.accept(new ReadMessages.RowChecked(check.id(), current, same));
    } else if (request instanceof MergeMessages.Merge merge && merge.rows().size() == 1) {
      merge(merge, entry, reply);
    } else if (request instanceof MergeMessages.Merge merge) {
      update(
          merge.rows().stream().map(KeyedRow::entry).toList(),
          own ->
              IntStream.range(0, own.size())
                  .mapToObj(i -> own.get(i).merge(merge.rows().get(i).row()))
                  .toList(),
          Durability.BUFFERED,
          () ->
              reply.accept(
                  new MergeMessages.Merged(
                      merge.id(), current, true, List.of(), false, Row.EMPTY)));
    } else if (request instanceof ScanMessages.ScanIfLive asked) {
      if (hasCounted && !hasLiveKey(asked.partition(), asked.nowMillis())) {
        reply.accept(new ScanMessages.NoLiveKeys(asked.id(), current));
      } else {
        onRequest(asked.scan(), reply);
      }
    } else if (request instanceof ScanMessages.ScanLive asked) {
      Scanned page = page(asked.scan(), row -> row.liveCount(asked.nowMillis()) > 0);
      reply.accept(new Scanned(asked.id(), current, page.rows(), page.until()));
    } else if (request instanceof ScanMessages.Scan scan) {
      Scanned page = page(scan, row -> true);
      reply.accept(new Scanned(scan.id(), current, page.rows(), page.until()));
    }
  }

  private void merge(
      MergeMessages.Merge merge, PartitionTable.Entry entry, Consumer<Message> reply) {
    Row[] held = {Row.EMPTY};
    update(
        List.of(merge.entry()),
        rows -> {
          Row own = rows.get(0).row();
          boolean uncovered =
              own.siblings().stream()
                  .anyMatch(s ->
                      s.isLive(node.hybrid.nowMillis()) && !merge.row().context().covers(s.dot()));
          held[0] = uncovered ? own : Row.EMPTY;
          return List.of(rows.get(0).merge(merge.row()));
        },
        Durability.BUFFERED,
        () ->
            reply.accept(
                new MergeMessages.Merged(
                    merge.id(),
                    node.freshness.current,
                    entry.committed().contains(node.name),
                    List.of(),
                    !held[0].isEmpty(),
                    held[0])));
  }

  private boolean hasLiveKey(int partition, long nowMillis) {
    return disk.entrySet().stream()
        .anyMatch(entry ->
            entry.getKey().partition(node.table.partitions()) == partition
                && entry.getValue().row().liveCount(nowMillis) > 0);
  }

  private Scanned page(ScanMessages.Scan scan, Predicate<Row> shown) {
    List<KeyedRow> rows = new ArrayList<>();
    for (Map.Entry<EntryId, StoredRow> entry : disk.entrySet()) {
      EntryId key = entry.getKey();
      if (key.partition(node.table.partitions()) != scan.partition()
          || scan.from().isAfter(key)
          || !scan.to().isAfter(key)
          || !shown.test(entry.getValue().row())) {
        continue;
      }
      if (rows.size() >= Math.min(scan.limit(), rowsPerPage)) {
        return new Scanned(0, node.freshness.current, rows, StorageKey.of(key));
      }
      rows.add(new KeyedRow(key, entry.getValue().row().versionsOnly()));
    }
    return new Scanned(0, node.freshness.current, rows, scan.to());
  }

  void count(List<Integer> partitions, LongConsumer done) {
    long live =
        disk.entrySet().stream()
            .filter(e -> partitions.contains(e.getKey().partition(node.table.partitions())))
            .filter(e -> e.getValue().row().liveCount(node.hybrid.nowMillis()) > 0)
            .count();
    done.accept(hasCounted ? live : -1);
  }

  void randomKey(List<Integer> partitions, Consumer<byte[]> done) {
    done.accept(
        disk.keySet().stream()
            .filter(key -> partitions.contains(key.partition(node.table.partitions())))
            .findFirst()
            .map(EntryId::key)
            .orElse(null));
  }
}
