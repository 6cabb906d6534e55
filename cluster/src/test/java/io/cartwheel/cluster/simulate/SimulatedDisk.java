package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.Salvages;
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
import java.util.ArrayList;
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
 * A disk that outlives the processes on it, and knows what of it would survive a crash of the
 * machine: batches that were only buffered are kept in a list until a sync. Each process has an
 * {@link Engine} of its own over it. All that is written also goes through the production's log,
 * see {@link SimulatedLog}.
 */
final class SimulatedDisk {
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

    /** Whether who does not want to wait cannot write. */
    boolean stalls;

    /** Whether the next write fails. */
    boolean fails;
  }

  private final SimulatedTime time;
  private final SplittableRandom random;
  private final Observer observer;
  private final Fault.Counts counts;
  private final SimulatedLog log;
  final Mood mood = new Mood();
  private SortedMap<String, TreeMap<byte[], byte[]>> contents = empty();

  /** The state before each batch that has not been synced, oldest first. */
  private final List<List<Undo>> unsynced = new ArrayList<>();

  /** What cannot be read; null if the disk is sound. */
  private Damage.Loss damage;

  /** Set during a salvage, whose writes the observer sees as one loss. */
  private boolean isSalvaging;

  private record Undo(String table, byte[] key, byte[] before) {}

  SimulatedDisk(SimulatedTime time, String engine, Observer observer, Fault.Counts counts) {
    this.time = time;
    this.random = time.newRandom();
    this.observer = observer;
    this.counts = counts;
    this.log = new SimulatedLog(time, engine);
  }

  private static SortedMap<String, TreeMap<byte[], byte[]>> empty() {
    return new TreeMap<>();
  }

  private TreeMap<byte[], byte[]> table(Table table) {
    return contents.computeIfAbsent(table.name(), t -> new TreeMap<>(Arrays::compareUnsigned));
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
    return joined(table, key, place -> syncedRecord(table, place));
  }

  private byte[] syncedRecord(Table table, byte[] key) {
    for (List<Undo> batch : unsynced) {
      for (Undo undo : batch) {
        if (undo.table.equals(table.name()) && Arrays.equals(undo.key, key)) {
          return undo.before;
        }
      }
    }
    return record(table, key);
  }

  /**
   * The machine crashes: of the batches that were not synced all are gone, or some of the last, as
   * its log has it.
   *
   * @return whether anything is
   */
  boolean crash() {
    Copy before = copy();
    int kept = log.crash(random.split(), unsynced.size());
    boolean lost = kept < unsynced.size();
    for (int i = unsynced.size() - 1; i >= kept; i--) {
      List<Undo> batch = unsynced.get(i);
      for (int j = batch.size() - 1; j >= 0; j--) {
        Undo undo = batch.get(j);
        TreeMap<byte[], byte[]> table = contents.get(undo.table);
        if (undo.before == null) {
          table.remove(undo.key);
        } else {
          table.put(undo.key, undo.before);
        }
      }
    }
    unsynced.clear();
    if (lost) {
      reportLoss(before, Excuse.LOST_TAIL);
    }
    return lost;
  }

  private void reportLoss(Copy before, Excuse how) {
    observer.onLost(DiskLoss.between(how, time.monotonicNanos(), before.contents, contents));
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

  void lose() {
    Copy before = copy();
    damage = null;
    contents = empty();
    unsynced.clear();
    reportLoss(before, Excuse.LOST_DISK);
    log.replace(contents);
  }

  /** A copy as somebody might keep in a cupboard. */
  Copy copy() {
    return new Copy(copyOf(contents), time.monotonicNanos());
  }

  void restore(Copy copy) {
    Copy before = copy();
    damage = null;
    contents = copyOf(copy.contents);
    unsynced.clear();
    reportLoss(before, Excuse.LOST_DISK);
    log.replace(contents);
  }

  record Copy(SortedMap<String, TreeMap<byte[], byte[]>> contents, long madeNanos) {}

  private static SortedMap<String, TreeMap<byte[], byte[]>> copyOf(
      SortedMap<String, TreeMap<byte[], byte[]>> from) {
    SortedMap<String, TreeMap<byte[], byte[]>> copy = empty();
    from.forEach((name, table) -> copy.put(name, new TreeMap<>(table)));
    return copy;
  }

  /**
   * The disk as one process has it open.
   *
   * @param hold makes the calling loop wait this many nanoseconds
   */
  Engine open(LongConsumer hold) {
    log.open(contents);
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
        apply(batch.operations());
        log.write(batch.operations(), fails ? Durability.BUFFERED : durability);
      }
      if (fails) {
        mood.fails = false;
        broken = true;
        counts.add(Fault.FAILED_DISK);
        throw new StorageException("input/output error");
      }
      if (durability == Durability.SYNCED) {
        unsynced.clear();
      }
      hold.accept(mood.commitNanos + (durability == Durability.SYNCED ? mood.syncNanos : 0));
    }

    @Override
    public boolean tryWrite(WriteBatch batch, Durability durability) {
      requireOpen();
      if (mood.stalls) {
        counts.add(Fault.REFUSED_COMMIT);
        return false;
      }
      write(batch, durability);
      return true;
    }

    private void apply(List<WriteBatch.Operation> operations) {
      List<Undo> undo = new ArrayList<>(operations.size());
      if (!isSalvaging) {
        observer.onBatch();
      }
      // A salvage leaves strings without their blocks for a moment.
      List<WriteBatch.Operation> observed = isSalvaging ? List.of() : operations;
      PackedChanges packed = new PackedChanges(SimulatedDisk.this, observed);
      SplitStrings split = new SplitStrings(table(NodeStore.ROWS), observed);
      for (WriteBatch.Operation operation : operations) {
        byte[] key = operation.key();
        TreeMap<byte[], byte[]> table = table(operation.table());
        byte[] before = table.get(key);
        if (!isSalvaging && !packed.hides(operation)) {
          split.report(observer, operation, before, counts);
        }
        undo.add(new Undo(operation.table().name(), key, before));
        if (operation.value() == null) {
          table.remove(key);
        } else {
          table.put(key, operation.value());
        }
      }
      unsynced.add(undo);
      if (!isSalvaging) {
        packed.report(observer, counts);
        OrphanMarks.check(SimulatedDisk.this, operations);
        observer.onApplied();
      }
    }

    @Override
    public void sync() {
      requireOpen();
      log.sync();
      unsynced.clear();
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
        unsynced.clear();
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
