package io.cartwheel.storage.bdb;

import com.sleepycat.je.Database;
import com.sleepycat.je.DatabaseEntry;
import io.cartwheel.storage.PagedWalk;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A walk over a table as it was. Whoever changes a row first tells all walks what was there, and a
 * walk that has yet to come there notes it, in a database of its own: there may be much of it. Some
 * entries are read at once, then what was noted of them; so a change in between is undone, too.
 */
final class BdbIterator extends PagedWalk {
  private static final long PAGE_BYTES = 256 << 10;

  /** Before what was there in the place of a row; alone if there was nothing. */
  private static final byte[] NOTHING = {0};

  private final Database database;
  private final Supplier<Database> notes;
  private final byte @Nullable [] to;
  private final boolean withValues;
  private final Consumer<BdbIterator> onClosed;

  /** What was there before changes; null while there was none. */
  private @Nullable Database before;

  /** The least key that has not been read yet; null at the end. */
  private byte @Nullable [] unread;

  private boolean closed;

  BdbIterator(
      Database database,
      Supplier<Database> notes,
      byte @Nullable [] from,
      byte @Nullable [] to,
      boolean withValues,
      Consumer<BdbIterator> onClosed) {
    this.withValues = withValues;
    this.database = database;
    this.notes = notes;
    this.unread = from == null ? new byte[0] : from;
    this.to = to;
    this.onClosed = onClosed;
  }

  /** A row is about to change. */
  synchronized void beforeChange(Database where, byte[] key) {
    if (closed
        || where != database
        || unread == null
        || Arrays.compareUnsigned(key, unread) < 0
        || (to != null && Arrays.compareUnsigned(key, to) >= 0)) {
      return;
    }
    if (before == null) {
      before = notes.get();
    }
    byte[] value = BdbEntries.get(database, key);
    byte[] noted = NOTHING;
    if (value != null) {
      noted = new byte[1 + value.length];
      noted[0] = 1;
      System.arraycopy(value, 0, noted, 1, value.length);
    }
    before.putNoOverwrite(null, new DatabaseEntry(key), new DatabaseEntry(noted));
  }

  @Override
  protected boolean hasMore() {
    return unread != null;
  }

  @Override
  protected NavigableMap<byte[], byte[]> readPage() {
    byte[] from = unread == null ? new byte[0] : unread;
    NavigableMap<byte[], byte[]> page = BdbEntries.read(database, from, to, PAGE_BYTES, withValues);
    long bytes = 0;
    for (Map.Entry<byte[], byte[]> row : page.entrySet()) {
      bytes += row.getKey().length + row.getValue().length;
    }
    // The next key after one is the same with a zero behind it.
    byte[] next =
        bytes < PAGE_BYTES ? null : Arrays.copyOf(page.lastKey(), page.lastKey().length + 1);
    if (before != null) {
      BdbEntries.read(before, from, next == null ? to : next, Long.MAX_VALUE, true)
          .forEach((key, noted) -> {
            if (noted[0] == 0) {
              page.remove(key);
            } else {
              page.put(key, Arrays.copyOfRange(noted, 1, noted.length));
            }
          });
    }
    unread = next;
    return page;
  }

  @Override
  public void close() {
    onClosed.accept(this);
    synchronized (this) {
      if (!closed) {
        closed = true;
        if (before != null) {
          before.close();
        }
      }
    }
  }
}
