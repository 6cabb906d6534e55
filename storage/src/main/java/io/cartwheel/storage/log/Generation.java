package io.cartwheel.storage.log;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.WriteBatch.Operation;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The rows that came between two moments, of all tables, and what the log took for them. It is
 * filled, then handed to the engine as a whole, and emptied for the next ones. Who may call what
 * when is as in {@link TableBuffer}.
 */
final class Generation {
  /** How many operations to look at before the first of them is applied. */
  private static final int AHEAD = 64;

  private final List<Table> tables;
  private final Records records = new Records();
  private final TableBuffer[] rows;

  /** How many walks over it are not closed yet. */
  private final AtomicInteger walks = new AtomicInteger();

  /** What {@link #apply} works with. */
  private final int[] hashes = new int[AHEAD];

  private final int[] tablesAhead = new int[AHEAD];
  private final int[] places = new int[AHEAD];

  /** Of no use, but without it the compiler would leave out the looking. */
  @SuppressWarnings("UnusedVariable")
  private int seen;

  private long sizeBytes;
  private long logBytes;

  /** Of keys and values that the engine has been given so far. */
  private volatile long handedOverBytes;

  Generation(List<Table> tables) {
    this.tables = tables;
    this.rows = new TableBuffer[tables.size()];
    for (int i = 0; i < rows.length; i++) {
      rows[i] = new TableBuffer(records);
    }
  }

  TableBuffer rows(Table table) {
    return rows[tables.indexOf(table)];
  }

  /**
   * Applies a batch. Most rows are not in the processor's cache. So it looks at those of several
   * operations first, which it need not do one after the other, and then changes them.
   */
  void apply(WriteBatch batch) {
    TableBuffer[] buffers = buffersOf(batch.tables());
    boolean isWalked = isWalked();
    WriteBatch.Cursor ahead = batch.cursor();
    WriteBatch.Cursor row = batch.cursor();
    for (int left = batch.size(); left > 0; left -= AHEAD) {
      int count = Math.min(left, AHEAD);
      for (int i = 0; i < count && ahead.next(); i++) {
        hashes[i] = TableBuffer.hash(ahead);
        tablesAhead[i] = ahead.table();
      }
      // Loops that do nothing but load: the processor then has the most loads under way at once.
      for (int i = 0; i < count; i++) {
        places[i] = buffers[tablesAhead[i]].guess(hashes[i]);
      }
      for (int i = 0; i < count; i++) {
        seen += records.look(places[i]);
      }
      for (int i = 0; i < count && row.next(); i++) {
        sizeBytes += buffers[row.table()].put(row, hashes[i], isWalked);
      }
    }
    logBytes += RecordFormat.HEADER_BYTES + batch.end();
  }

  /** The buffers in the order of a batch's tables: a log may have been written with others. */
  private TableBuffer[] buffersOf(List<Table> theirs) {
    return theirs.equals(tables)
        ? rows
        : theirs.stream().map(this::rows).toArray(TableBuffer[]::new);
  }

  /** Gives all rows to the engine; they are on its disk when this returns. */
  void loadInto(BackingStore engine) {
    handedOverBytes = 0;
    for (Table table : tables) {
      engine.load(table, () -> sorted(table));
    }
  }

  private Iterator<Operation> sorted(Table table) {
    TableBuffer.Walk walk = rows(table).snapshot(null, null);
    return new Iterator<>() {
      private boolean present = walk.next();

      @Override
      public boolean hasNext() {
        return present;
      }

      @Override
      public Operation next() {
        if (!present) {
          throw new NoSuchElementException();
        }
        byte[] value = walk.value();
        Operation row = new Operation(table, walk.key(), value == Records.DELETED ? null : value);
        handOver(row.key().length + value.length);
        present = walk.next();
        return row;
      }
    };
  }

  // One thread at a time hands rows over.
  @SuppressWarnings("NonAtomicVolatileUpdate")
  private void handOver(int bytes) {
    handedOverBytes += bytes;
  }

  /**
   * About how much of it the engine has been given, from 0 to 1; less than 1 before it has it on
   * its disk. From any thread.
   */
  double handedOver() {
    return sizeBytes == 0 ? 1 : Math.min(1, (double) handedOverBytes / sizeBytes);
  }

  /** The same in bytes of keys and values. */
  long handedOverBytes() {
    return handedOverBytes;
  }

  /** A walk over a snapshot begins; {@link #endWalk} follows. Under the lock of those who write. */
  TableBuffer.Walk beginWalk(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    walks.incrementAndGet();
    return rows(table).snapshot(from, to);
  }

  void endWalk() {
    walks.decrementAndGet();
  }

  /** Whether there is a walk over it that has not ended. */
  boolean isWalked() {
    return walks.get() > 0;
  }

  /** Forgets everything, and keeps the memory for other rows; nobody may be reading. */
  void clear() {
    records.clear();
    for (TableBuffer buffer : rows) {
      buffer.clear();
    }
    sizeBytes = 0;
    logBytes = 0;
    handedOverBytes = 0;
  }

  /** What the rows take in memory. */
  long sizeBytes() {
    return sizeBytes;
  }

  /** What the rows, and those that they replaced, take in the log. */
  long logBytes() {
    return logBytes;
  }
}
