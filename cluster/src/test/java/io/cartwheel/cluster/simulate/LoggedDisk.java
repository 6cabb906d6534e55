package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.FakeEngine;
import io.cartwheel.cluster.kit.Salvages;
import io.cartwheel.cluster.kit.SimulatedDisk;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.replica.RowProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.replica.salvage.SalvageRecovery;
import io.cartwheel.storage.Damage;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * A disk whose writes the oracles observe, and which all go through the production's log too. That
 * {@link SimulatedLog} decides what a power loss leaves. Each process has an {@link Engine} of its
 * own over the disk.
 */
final class LoggedDisk extends SimulatedDisk {
  private static final int READ_THREADS = 8;

  /** Told of every row before it is stored. */
  interface Observer {
    /** What follows is of one batch. */
    void onBatch();

    /**
     * @param before null where there was none
     * @param after null where it is deleted
     */
    void onWrite(Table table, byte[] key, byte[] before, byte[] after);

    /** The batch is whole. */
    void onApplied();

    /** Rows may have gone without a batch. */
    void onLost(DiskLoss loss);
  }

  /** How the disk behaves now. */
  static final class Mood {
    /** How long a commit holds up its loop. */
    long commitNanos;

    /** How much longer a sync takes, which a commit may have to wait for. */
    long syncNanos;

    /** Of a hundred reads so many find a row that is not in memory. */
    int coldPercent;

    /** Whether the next write fails. */
    boolean fails;
  }

  private final SimulatedTime time;
  private final SplittableRandom random;
  private final Observer observer;
  private final Fault.Counts counts;
  private final SimulatedLog log;
  final Mood mood = new Mood();
  private final FakeEngine tables;

  /** What cannot be read; null if the disk is sound. */
  private Damage.Loss damage;

  /** Set during a salvage, whose writes the observer sees as one loss. */
  private boolean isSalvaging;

  LoggedDisk(SimulatedTime time, String engine, Observer observer, Fault.Counts counts) {
    this(new FakeEngine(), time, engine, observer, counts);
  }

  private LoggedDisk(
      FakeEngine tables,
      SimulatedTime time,
      String engine,
      Observer observer,
      Fault.Counts counts) {
    super(tables);
    makeVolatile();
    this.tables = tables;
    this.time = time;
    this.random = time.newRandom();
    this.observer = observer;
    this.counts = counts;
    this.log = new SimulatedLog(time, engine);
  }

  /** All tables by their names; no copies. */
  private SortedMap<String, TreeMap<byte[], byte[]>> contents() {
    SortedMap<String, TreeMap<byte[], byte[]>> contents = new TreeMap<>();
    NodeStore.TABLES.forEach(table -> contents.put(table.name(), table(table)));
    return contents;
  }

  private TreeMap<byte[], byte[]> table(Table table) {
    return tables.table(table);
  }

  /** What is stored, for those who look from outside. They see a split string as one record. */
  Map<byte[], byte[]> rows(Table table) {
    return table.equals(NodeStore.ROWS) ? SplitStrings.joined(table(table)) : table(table);
  }

  SortedMap<byte[], byte[]> rows(Table table, byte[] from, byte[] to) {
    SortedMap<byte[], byte[]> range = table(table).subMap(from, to);
    return table.equals(NodeStore.ROWS) ? SplitStrings.joined(range) : range;
  }

  byte[] row(Table table, byte[] key) {
    return joined(table, key, place -> record(table, place));
  }

  private static byte[] joined(Table table, byte[] key, UnaryOperator<byte[]> records) {
    byte[] record = records.apply(key);
    return table.equals(NodeStore.ROWS) ? RowProbe.joined(key, record, records) : record;
  }

  private byte[] record(Table table, byte[] key) {
    return table(table).get(key);
  }

  /** As a crash would leave it that takes all that was not synced. */
  byte[] syncedRow(Table table, byte[] key) {
    return joined(table, key, place -> getSynced(table, place));
  }

  /** Of the batches that were not synced all are gone, or some of the last, as its log has it. */
  @Override
  public void losePower() {
    Copy before = copy();
    int unsynced = unsyncedBytes().size();
    int kept = log.crash(random.split(), unsynced);
    losePowerKeeping(kept);
    if (kept < unsynced) {
      reportLoss(before, Excuse.LOST_TAIL);
      counts.add(Fault.LOST_TAIL);
    }
  }

  private void reportLoss(Copy before, Excuse how) {
    observer.onLost(DiskLoss.between(how, time.monotonicNanos(), before.contents, contents()));
  }

  /** Nobody needs it any more. */
  void discard() {
    log.discard();
  }

  /** Makes the range between two stored keys unreadable, mostly of rows or of indexes. */
  void damage() {
    List<Table> tables =
        List.of(
            NodeStore.ROWS,
            NodeStore.ROWS,
            NodeStore.ROWS,
            NodeStore.PAGES,
            NodeStore.HINTS,
            NodeStore.EXPIRIES);
    Table table = tables.get(random.nextInt(tables.size()));
    List<byte[]> keys = List.copyOf(table(table).keySet());
    KeyRange range = KeyRange.ALL;
    if (!keys.isEmpty() && random.nextInt(5) > 0) {
      int first = random.nextInt(keys.size());
      int last = Math.min(keys.size() - 1, first + random.nextInt(1 + keys.size() / 3));
      range = KeyRange.closed(keys.get(first), keys.get(last));
    }
    damage = new Damage.Loss(table, range);
  }

  boolean isDamaged() {
    return damage != null;
  }

  /** Removes the unreadable range; no process may be running. */
  void salvage() {
    Copy before = copy();
    Damage.Loss lost = damage;
    damage = null;
    isSalvaging = true;
    try (Engine engine = open(nanos -> {})) {
      Salvages.lose(engine, lost.table(), lost.range());
      SalvageRecovery.run(engine);
    }
    isSalvaging = false;
    SplitStrings.check(table(NodeStore.ROWS));
    reportLoss(before, Excuse.LOST_DISK);
  }

  private void requireReadable(Table table, byte[] key) {
    if (damage != null && damage.table().equals(table) && damage.range().contains(key)) {
      throw new StorageException("block checksum mismatch");
    }
  }

  @Override
  public void erase() {
    restore(new Copy(new TreeMap<>(), time.monotonicNanos()));
  }

  /** A copy as somebody might keep in a cupboard. */
  Copy copy() {
    SortedMap<String, TreeMap<byte[], byte[]>> copy = contents();
    copy.replaceAll((name, table) -> new TreeMap<>(table));
    return new Copy(copy, time.monotonicNanos());
  }

  void restore(Copy copy) {
    Copy before = copy();
    damage = null;
    super.erase();
    copy.contents.forEach((name, rows) -> table(new Table(name)).putAll(rows));
    reportLoss(before, Excuse.LOST_DISK);
    log.replace(contents());
  }

  record Copy(SortedMap<String, TreeMap<byte[], byte[]>> contents, long madeNanos) {}

  /**
   * The disk as one process has it open.
   *
   * @param hold makes the calling loop wait this many nanoseconds
   */
  Engine open(LongConsumer hold) {
    log.open(contents());
    return new Engine(hold);
  }

  /** What a process sees of the disk; refuses everything once that process is gone. */
  final class Engine implements StorageEngine {
    private final LongConsumer hold;
    private boolean closed;
    private boolean broken;

    private Engine(LongConsumer hold) {
      this.hold = hold;
    }

    private void requireOpen() {
      if (closed) {
        throw new IllegalStateException("this engine is closed");
      }
      if (broken) {
        throw new StorageException("the disk has failed");
      }
    }

    @Override
    public byte[] get(Table table, byte[] key) {
      requireOpen();
      requireReadable(table, key);
      byte[] found = log.get(table, key);
      if (!Arrays.equals(found, record(table, key))) {
        throw new Violation("the log has another row in " + table + " than was written");
      }
      return found;
    }

    @Override
    public byte[] getIfWarm(Table table, byte[] key) {
      requireOpen();
      if (mood.coldPercent > 0 && random.nextInt(100) < mood.coldPercent) {
        counts.add(Fault.COLD_READ);
        return COLD;
      }
      requireReadable(table, key);
      return record(table, key);
    }

    @Override
    public int readThreads() {
      return READ_THREADS;
    }

    @Override
    public StorageIterator iterate(Table table, byte[] from, byte[] to) {
      requireOpen();
      SortedMap<byte[], byte[]> range = table(table);
      range = from == null ? range : range.tailMap(from);
      range = to == null ? range : range.headMap(to);
      return new Walk(table, new TreeMap<>(range).entrySet().iterator());
    }

    @Override
    public WriteBatch newBatch() {
      return new WriteBatch();
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      requireOpen();
      boolean fails = mood.fails && !isSalvaging;
      if (!fails || random.nextBoolean()) {
        apply(batch);
        log.write(batch.operations(), fails ? Durability.BUFFERED : durability);
      }
      if (fails) {
        mood.fails = false;
        broken = true;
        counts.add(Fault.FAILED_DISK);
        throw new StorageException("input/output error");
      }
      if (durability == Durability.SYNCED) {
        onSynced();
      }
      hold.accept(mood.commitNanos + (durability == Durability.SYNCED ? mood.syncNanos : 0));
    }

    @Override
    public boolean tryWrite(WriteBatch batch, Durability durability) {
      requireOpen();
      if (isStalled) {
        counts.add(Fault.REFUSED_COMMIT);
        return false;
      }
      write(batch, durability);
      return true;
    }

    private void apply(WriteBatch batch) {
      List<WriteBatch.Operation> operations = batch.operations();
      if (!isSalvaging) {
        observer.onBatch();
      }
      // A salvage leaves strings without their blocks for a moment.
      List<WriteBatch.Operation> observed = isSalvaging ? List.of() : operations;
      PackedChanges packed = new PackedChanges(LoggedDisk.this, observed);
      SplitStrings split = new SplitStrings(table(NodeStore.ROWS), observed);
      beforeWrite(batch);
      for (WriteBatch.Operation operation : operations) {
        byte[] key = operation.key();
        TreeMap<byte[], byte[]> table = table(operation.table());
        byte[] before = table.get(key);
        if (!isSalvaging && !packed.hides(operation)) {
          split.report(observer, operation, before, counts);
        }
        if (operation.value() == null) {
          table.remove(key);
        } else {
          table.put(key, operation.value());
        }
      }
      if (!isSalvaging) {
        packed.report(observer, counts);
        OrphanMarks.check(LoggedDisk.this, operations);
        observer.onApplied();
      }
    }

    @Override
    public void sync() {
      requireOpen();
      log.sync();
      onSynced();
      hold.accept(mood.syncNanos);
    }

    @Override
    public void checkpoint(Path target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long approximateSizeBytes(Table table, byte[] from, byte[] to) {
      return 0;
    }

    /** The process is gone. */
    void abandon() {
      if (!closed) {
        log.abandon();
      }
      closed = true;
    }

    @Override
    public void close() {
      if (!closed) {
        log.close();
        onSynced();
        closed = true;
      }
    }
  }

  private final class Walk implements StorageIterator {
    private final Table table;
    private final Iterator<Map.Entry<byte[], byte[]>> entries;
    private Map.Entry<byte[], byte[]> present;

    Walk(Table table, Iterator<Map.Entry<byte[], byte[]>> entries) {
      this.table = table;
      this.entries = entries;
    }

    @Override
    public boolean next() {
      present = entries.hasNext() ? entries.next() : null;
      if (present != null) {
        requireReadable(table, present.getKey());
      }
      return present != null;
    }

    @Override
    public byte[] key() {
      return present.getKey();
    }

    @Override
    public byte[] value() {
      return present.getValue();
    }

    @Override
    public void close() {
      present = null;
    }
  }
}
