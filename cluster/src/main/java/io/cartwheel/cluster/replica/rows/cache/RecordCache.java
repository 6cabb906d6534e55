package io.cartwheel.cluster.replica.rows.cache;

import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.ring.EntryId;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of rows, by their ids, one after another in a few large arrays. As objects they would
 * cost the garbage collector more than all work on them: it would look at them, and move them,
 * again and again.
 *
 * <p>The arrays, or pages, are filled in turn. When a page's turn comes again, the rows in it that
 * were read since the last time close up at its beginning, and the others are dropped: the clock
 * algorithm of paging systems (Corbato, "A Paging Experiment with the Multics System", 1968). A row
 * that changes stays where it is if it fits there.
 *
 * <p>A row is found by a table of buckets. One that finds its bucket full takes the place of
 * another, preferably of one that has not been read lately.
 *
 * <p>For one thread, except for {@link #tryLocalRead}: whoever glances at a row learns from a
 * counter whether something was changed meanwhile, and the thread that changes rows never waits
 * (Boehm, "Can Seqlocks Get Along with Programming Language Memory Models?", 2012).
 */
public final class RecordCache implements CacheStats {
  /** Makes something of the bytes of a row, which may change afterwards. */
  public interface Reader<T> {
    @Nullable T read(byte[] bytes, int from, int length);
  }

  /** Is told of each record that has to make room. */
  interface Heir {
    /** The record begins here, see {@link CachedRecord}. */
    void onDropped(byte[] page, int at);
  }

  /** There are no places for more. */
  private static final long MAX_BYTES = 16L << 30;

  /** Shrinking pauses after so many rows, for the other work of the event loop. */
  private static final int EVICTED_AT_ONCE = 16_384;

  /** The table is halved when it has so many slots for each row. */
  private static final int SPARSE = 16;

  /**
   * One part in this many of the whole is for the table; with rows below 100 bytes it takes more.
   */
  private static final int TABLE_SHARE = 4;

  /**
   * Rows fill a bucket from its beginning, and are seldom further than a line of the processor's
   * cache. But with only so many slots, one row in some hundreds would find none: and one row that
   * has to come from the disk holds up all those of its batch.
   */
  private static final int BUCKET = 16;

  /** As many as a line of the processor's cache holds. */
  private static final int LINE_SLOTS = 8;

  /** Of the processor's cache. */
  private static final int LINE_BYTES = 64;

  private static final int LEAST_SLOTS = 16 * BUCKET;
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private final RecordPages pages;
  private LongSupplier limitBytes = () -> Long.MAX_VALUE;

  /** The upper half of the mixed hash, then the place of the record; 0 for none. */
  private long[] slots = new long[LEAST_SLOTS];

  private int count;

  /** Odd while something is being changed. */
  private final AtomicInteger changes = new AtomicInteger();

  private final Heir heir;

  private long hits;
  private long misses;

  /** A miss on another thread is not counted: the owning thread looks again. */
  private final LongAdder localReadHits = new LongAdder();

  /** Of no use, but without it the compiler would leave out the looking. */
  @SuppressWarnings("UnusedVariable")
  private int seen;

  /**
   * @param maxBytes that it may take, of which it uses 16 GiB at most; 0 to keep nothing
   */
  public RecordCache(long maxBytes) {
    this(maxBytes, (page, at) -> {});
  }

  RecordCache(long maxBytes, Heir heir) {
    this.heir = heir;
    long bytes = Math.min(maxBytes, MAX_BYTES);
    this.pages = new RecordPages(bytes - bytes / TABLE_SHARE);
  }

  /** Sets a further limit, which may change at any time. It is read once for each page filled. */
  public void limitTo(LongSupplier bytes) {
    limitBytes = bytes;
  }

  private boolean exceedsLimit() {
    return pages.count() > 1 && sizeBytes() > limitBytes.getAsLong();
  }

  /** Releases some of the oldest pages if the cache exceeds that limit; returns whether it did. */
  public boolean shrink() {
    if (!exceedsLimit()) {
      return false;
    }
    int before = beginChange();
    for (int least = count - EVICTED_AT_ONCE; count > least && exceedsLimit(); ) {
      evictOldest(0);
      pages.releaseOldest();
    }
    if (slots.length > LEAST_SLOTS && count < slots.length / SPARSE) {
      rehash(slots.length / 2);
    }
    changes.setRelease(before + 2);
    return true;
  }

  @Override
  public long hits() {
    return hits + localReadHits.sum();
  }

  @Override
  public long misses() {
    return misses;
  }

  /** How many rows are here. */
  int size() {
    return count;
  }

  @Override
  public long sizeBytes() {
    return pages.sizeBytes() + (long) Long.BYTES * (slots.length - LEAST_SLOTS);
  }

  /** Whether the row of this id is kept, if it is so long. */
  boolean takes(EntryId id, int rowBytes) {
    return takes((long) id.key().length + id.element().length + rowBytes);
  }

  /** Whether a row of this many bytes is kept: a larger one would push out too many others. */
  boolean takes(long bytes) {
    return CachedRecord.sizeBytes(bytes, 0) <= pages.pageBytes / 2;
  }

  /**
   * Some rows are about to be asked for one after the other. Most are not in the processor's cache:
   * this has it fetch them all at the same time. From any thread; what it sees may be out of date.
   *
   * @param from the first of {@code ids}
   * @param to after the last; no more than {@code RowStore.EXPECTED} at once
   */
  void expect(List<? extends EntryId> ids, int from, int to) {
    long[] all = slots;
    long[] found = new long[to - from];
    for (int i = 0; i < found.length; i++) {
      found[i] = mix(ids.get(from + i).hash());
    }
    // No branch depends on what these loops load, so the processor need not wait for any of it.
    long sum = 0;
    for (long hash : found) {
      int first = bucketOf(hash, all.length);
      sum += all[first] + all[first + LINE_SLOTS - 1];
    }
    for (int i = 0; i < found.length; i++) {
      found[i] = guess(found[i], all);
    }
    for (long place : found) {
      byte[] page = place == 0 ? null : pageOf((int) place);
      if (page != null) {
        int at = offsetOf((int) place);
        int last = page.length - 1;
        sum +=
            page[at]
                + page[Math.min(last, at + LINE_BYTES)]
                + page[Math.min(last, at + 2 * LINE_BYTES)]
                + page[Math.min(last, at + 3 * LINE_BYTES)];
      }
    }
    if (sum == GOLDEN) {
      // Hardly ever, so that threads do not take the line of this field from each other.
      seen++;
    }
  }

  /** Where the row with this hash probably is, 0 for nowhere. */
  private static int guess(long hash, long[] all) {
    int first = bucketOf(hash, all.length);
    for (int slot = first; slot < first + BUCKET; slot++) {
      if ((all[slot] ^ hash) >>> Integer.SIZE == 0) {
        return (int) all[slot];
      }
    }
    return 0;
  }

  /** What the reader makes of a row; null if it is not here. */
  public <T> @Nullable T get(EntryId id, Reader<T> reader) {
    int slot = find(id, mix(id.hash()));
    if (slot < 0) {
      misses++;
      return null;
    }
    hits++;

    int place = (int) slots[slot];
    byte[] page = pageOf(place);
    int at = offsetOf(place);
    CachedRecord.setRead(page, at, true);
    return reader.read(page, CachedRecord.rowAt(page, at), CachedRecord.rowBytes(page, at));
  }

  /**
   * A copy of the row, from any thread; null if it is not here, not to be shown yet, or just being
   * changed.
   *
   * @param shown the last turn whose rows may be shown
   */
  byte @Nullable [] tryLocalRead(EntryId id, long shown) {
    int before = changes.getAcquire();
    if ((before & 1) != 0) {
      return null;
    }
    byte[] row = copy(id, shown);
    VarHandle.acquireFence();
    if (row == null || changes.getOpaque() != before) {
      return null;
    }
    localReadHits.increment();
    return row;
  }

  /** The bytes of a row; of no use if something was changed meanwhile. */
  private byte @Nullable [] copy(EntryId id, long shown) {
    long hash = mix(id.hash());
    long[] all = slots;
    int first = bucketOf(hash, all.length);
    for (int slot = first; slot < first + BUCKET; slot++) {
      int place = (int) all[slot];
      byte[] page =
          place == 0 || all[slot] >>> Integer.SIZE != hash >>> Integer.SIZE ? null : pageOf(place);
      if (page != null) {
        int at = offsetOf(place);
        int from = CachedRecord.keyAt(at) + id.key().length + id.element().length;
        int length = CachedRecord.rowBytes(page, at);
        if (length >= 0
            && length <= page.length - from
            && CachedRecord.turn(page, at) <= shown
            && CachedRecord.isOf(id, hash, page, at)) {
          return Arrays.copyOfRange(page, from, from + length);
        }
      }
    }
    return null;
  }

  /**
   * Keeps a row in place of what was here under its id. A row that this does not {@link #takes} is
   * not kept.
   *
   * @param turn after which it may be shown
   * @param from has the row
   * @param at where it begins there
   * @param length how long it is
   */
  public void put(EntryId id, long turn, byte[] from, int at, int length) {
    int before = beginChange();
    change(id, turn, from, at, length);
    changes.setRelease(before + 2);
  }

  /** Drops a row, if it is here; nobody inherits it. */
  public void remove(EntryId id) {
    int slot = find(id, mix(id.hash()));
    if (slot >= 0) {
      int before = beginChange();
      forget(slot);
      changes.setRelease(before + 2);
    }
  }

  private int beginChange() {
    int before = changes.getPlain();
    changes.setOpaque(before + 1);
    VarHandle.storeStoreFence();
    return before;
  }

  private void change(EntryId id, long turn, byte[] from, int at, int length) {
    long hash = mix(id.hash());
    int slot = find(id, hash);
    if (slot >= 0) {
      int place = (int) slots[slot];
      if (CachedRecord.replace(pageOf(place), offsetOf(place), turn, from, at, length)) {
        return;
      }
      forget(slot);
    }
    if (takes(id, length)) {
      int place = write(id, hash, turn, from, at, length);
      slots[freeSlot(hash)] = slotOf(hash, place);
      count++;
      if (count > slots.length / 2) {
        rehash(2 * slots.length);
      }
    }
  }

  private int write(EntryId id, long hash, long turn, byte[] from, int rowAt, int rowBytes) {
    int idBytes = id.key().length + id.element().length;
    int size = (int) CachedRecord.sizeBytes(idBytes, rowBytes);
    if (!pages.fits(size)) {
      turnPage();
    }
    int place = pages.append(size);
    CachedRecord.write(pageOf(place), offsetOf(place), id, hash, turn, from, rowAt, rowBytes);
    return place;
  }

  /** Goes on to a page of which at least half is free. */
  private void turnPage() {
    if (pages.count() == 0
        || (pages.canGrow() && sizeBytes() + pages.pageBytes <= limitBytes.getAsLong())) {
      pages.grow();
    } else {
      pages.reuseOldest(evictOldest(pages.pageBytes / 2));
    }
  }

  /** Drops the oldest page's rows, but for so many bytes of those read; returns where these end. */
  private int evictOldest(int keptBytes) {
    byte[] page = pageOf(pages.placeInOldest(0));
    int end = pages.endOfOldest();
    int to = RecordPages.FIRST;
    int size;
    for (int at = RecordPages.FIRST; at < end; at += size) {
      size = CachedRecord.sizeBytes(page, at);
      if (!CachedRecord.isDropped(page, at)) {
        long hash = CachedRecord.hash(page, at);
        int slot = slotAt(hash, pages.placeInOldest(at));
        if (CachedRecord.isRead(page, at) && to + size <= keptBytes) {
          CachedRecord.setRead(page, at, false);
          System.arraycopy(page, at, page, to, size);
          slots[slot] = slotOf(hash, pages.placeInOldest(to));
          to += size;
        } else {
          heir.onDropped(page, at);
          slots[slot] = 0;
          count--;
        }
      }
    }
    return to;
  }

  /** The slot of the row with this id, -1 if the row is not here. */
  private int find(EntryId id, long hash) {
    int first = bucketOf(hash);
    for (int slot = first; slot < first + BUCKET; slot++) {
      if (slots[slot] >>> Integer.SIZE == hash >>> Integer.SIZE
          && (int) slots[slot] != 0
          && CachedRecord.isOf(id, hash, pageOf((int) slots[slot]), offsetOf((int) slots[slot]))) {
        return slot;
      }
    }
    return -1;
  }

  /** The slot that names this place; there must be one. */
  private int slotAt(long hash, int place) {
    int slot = bucketOf(hash);
    while ((int) slots[slot] != place) {
      slot++;
    }
    return slot;
  }

  /** A slot in the bucket for one more row; drops another row if there is none. */
  private int freeSlot(long hash) {
    int first = bucketOf(hash);
    int unread = first;
    for (int slot = first; slot < first + BUCKET; slot++) {
      int place = (int) slots[slot];
      if (place == 0) {
        return slot;
      }
      if (!CachedRecord.isRead(pageOf(place), offsetOf(place))) {
        unread = slot;
      }
    }
    drop(unread);
    return unread;
  }

  private void drop(int slot) {
    heir.onDropped(pageOf((int) slots[slot]), offsetOf((int) slots[slot]));
    forget(slot);
  }

  private void forget(int slot) {
    int place = (int) slots[slot];
    CachedRecord.drop(pageOf(place), offsetOf(place));
    slots[slot] = 0;
    count--;
  }

  private void rehash(int length) {
    long[] before = slots;
    slots = new long[length];
    for (long slot : before) {
      int place = (int) slot;
      if (place != 0) {
        long hash = CachedRecord.hash(pageOf(place), offsetOf(place));
        slots[freeSlot(hash)] = slot;
      }
    }
  }

  private int bucketOf(long hash) {
    return bucketOf(hash, slots.length);
  }

  private static int bucketOf(long hash, int slots) {
    return (int) hash & (slots - 1) & -BUCKET;
  }

  private static long slotOf(long hash, int place) {
    return (hash & 0xffffffff00000000L) | place;
  }

  private byte[] pageOf(int place) {
    return pages.pageOf(place);
  }

  private int offsetOf(int place) {
    return pages.offsetOf(place);
  }

  /** Many ids of a shard share the upper bits of their hashes. */
  static long mix(long hash) {
    long product = hash * GOLDEN;
    return product ^ (product >>> 32);
  }
}
