package io.cartwheel.cluster.replica.rows.load;

import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.replica.rows.disk.SplitRecords;
import io.cartwheel.cluster.replica.rows.disk.StorageMetrics;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings rows from the engine to a shard's loop. What a turn wants is spread over the threads that
 * may read it: many for {@linkplain ShortRows short rows}, so that the disk has many reads before
 * it, and a few for the others. Rows that were read but not yet taken are limited by their bytes: a
 * row without room is dropped on the I/O thread, and read again. On the loop only.
 */
public final class RowLoader {
  /** By then, some of the rows that fill the room will have been taken. */
  private static final long AGAIN_MILLIS = 5;

  /** So many threads read at once what one turn wants of rows that may be long. */
  private static final int AT_ONCE = 4;

  /** No row waits for more others than this to be read. */
  private static final int MAX_IN_PORTION = 32;

  /** So many elements are not wanted in their order by chance: they are a range. */
  private static final int LEAST_RUN = 12;

  private static final int MAX_IN_RUN = 256;

  /**
   * A row that was read.
   *
   * @param pack the whole record, if the row is the head of a pack
   */
  public record Found(StoredRow row, byte @Nullable [] pack) {
    private static Found in(byte @Nullable [] record) {
      boolean isPack = record != null && PackCodec.isPack(record, 0, record.length);
      return new Found(RecordDecoder.decode(record), isPack ? record : null);
    }
  }

  /** A row that was read, and the room taken for it; no row if there was no room. */
  private record Loaded(EntryId id, @Nullable Found row, long bytes) {}

  private final EventLoop loop;
  private final Disk disk;
  private final ByteBudget budget;
  private final BiConsumer<EntryId, Found> taken;
  private final CacheHitEstimator odds = new CacheHitEstimator();
  private int readsUntilSample = StorageMetrics.READS_PER_SAMPLE;
  private Predicate<EntryId> isShort = id -> false;
  private List<EntryId> wanted = new ArrayList<>();

  /**
   * @param budget for rows that wait for their loops
   * @param taken called on the loop
   */
  public RowLoader(EventLoop loop, Disk disk, ByteBudget budget, BiConsumer<EntryId, Found> taken) {
    this.loop = loop;
    this.disk = disk;
    this.budget = budget;
    this.taken = taken;
  }

  /** As {@code RowLookup.readManyAtOnce}. */
  public void readManyAtOnce(Predicate<EntryId> whoIsShort) {
    if (disk.readThreads() > 0) {
      isShort = whoIsShort;
    }
  }

  /** The row if the engine has it in memory, and that is likely enough to look; else null. */
  public @Nullable Found loadIfWarm(EntryId id) {
    if (!odds.isWorthALook()) {
      return null;
    }
    Found row = readIfWarm(id);
    odds.onLooked(row != null);
    return row;
  }

  private @Nullable Found readIfWarm(EntryId id) {
    readsUntilSample--;
    if (readsUntilSample > 0) {
      return disk.getIfWarm(id, Found::in);
    }
    readsUntilSample = StorageMetrics.READS_PER_SAMPLE;
    long begun = disk.nanos();
    Found row = disk.getIfWarm(id, Found::in);
    disk.metrics().readMicros.update(disk.microsSince(begun));
    return row;
  }

  /** Has a row read, from the end of this turn on; never finishes if the disk breaks. */
  public void load(EntryId id) {
    if (wanted.isEmpty()) {
      loop.atTurnEnd(Phase.SEND, this::loadAll);
    }
    wanted.add(id);
  }

  private void loadAll() {
    long begun = disk.nanos();
    Consumer<List<Loaded>> then = loaded -> onRead(loaded, begun);
    List<EntryId> shortOnes = new ArrayList<>();
    List<EntryId> others = new ArrayList<>();
    for (int from = 0, to; from < wanted.size(); from = to) {
      to = endOfRun(from);
      List<EntryId> ids = wanted.subList(from, to);
      if (ids.size() >= LEAST_RUN) {
        disk.onIo(() -> readRun(ids), loop, then);
      } else {
        (isShort.test(ids.get(0)) ? shortOnes : others).addAll(ids);
      }
    }
    wanted = new ArrayList<>();
    spread(others, AT_ONCE, ids -> disk.onIo(() -> read(ids, this::readOne), loop, then));
    spread(
        shortOnes,
        disk.readThreads(),
        ids -> disk.onReader(() -> read(ids, this::readOne), loop, then));
  }

  /** Begins one portion for each thread, or more if they would be too large. */
  private static void spread(List<EntryId> ids, int threads, Consumer<List<EntryId>> begin) {
    for (int from = 0, to; from < ids.size(); from = to) {
      int portion = Math.min(MAX_IN_PORTION, (ids.size() + threads - 1) / threads);
      to = Math.min(ids.size(), from + portion);
      begin.accept(ids.subList(from, to));
    }
  }

  private int endOfRun(int from) {
    int to = from + 1;
    while (to < Math.min(wanted.size(), from + MAX_IN_RUN)
        && ElementRun.follows(wanted.get(to), wanted.get(to - 1))) {
      to++;
    }
    return to;
  }

  private Found readOne(EntryId id) {
    byte[] record = disk.record(id);
    return SplitRecords.isHeader(record)
        ? new Found(disk.rowOf(id, record), null)
        : Found.in(record);
  }

  private List<Loaded> readRun(List<EntryId> ids) {
    try (ElementRun run = new ElementRun(disk, ids)) {
      return read(ids, id -> new Found(run.get(id), null));
    }
  }

  /** On an I/O thread. */
  private List<Loaded> read(List<EntryId> ids, Function<EntryId, Found> source) {
    List<Loaded> read = new ArrayList<>(ids.size());
    boolean isWhole = false;
    try {
      for (EntryId id : ids) {
        Found row = source.apply(id);
        long bytes = KeyedRow.sizeOf(id, row.row.row()) + (row.pack == null ? 0 : row.pack.length);
        boolean hasCapacity = budget.take(bytes);
        read.add(new Loaded(id, hasCapacity ? row : null, hasCapacity ? bytes : 0));
      }
      isWhole = true;
      return read;
    } finally {
      if (!isWhole) {
        // The engine cannot be reached; all of them are read again.
        read.forEach(loaded -> budget.giveBack(loaded.bytes));
      }
    }
  }

  private void onRead(List<Loaded> read, long begunNanos) {
    for (Loaded loaded : read) {
      disk.metrics().coldReadMicros.update(disk.microsSince(begunNanos));
      if (loaded.row == null) {
        loop.schedule(AGAIN_MILLIS, () -> load(loaded.id));
      } else {
        taken.accept(loaded.id, loaded.row);
        budget.giveBack(loaded.bytes);
      }
    }
  }
}
