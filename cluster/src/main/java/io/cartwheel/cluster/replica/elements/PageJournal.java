package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.tree.Item;
import io.cartwheel.cluster.collection.tree.PageTable;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets the pages of a busy index be written seldom. A change of 40 bytes would cost a page of each
 * level; instead a commit writes one record of its changes, and the pages stay in memory and take
 * more. A record goes when the pages that it was the first to change are written, the oldest first
 * (Mohan and others, "ARIES", 1992, section 5.4). After a crash, {@link JournalReplay} repeats what
 * is left. On the shard's loop only.
 *
 * <pre>
 * record  for each change: key, whether an item is put, and if so its time (8 bytes) and tag (8)
 * </pre>
 */
final class PageJournal {
  /** Records are stored among the pages, from this number on. */
  static final long FIRST_NUMBER = Long.MIN_VALUE;

  /** About what it costs to write a record and to delete it, besides its place and its changes. */
  private static final int RECORD_OVERHEAD_BYTES = 64;

  /** It has at most one byte for so many of the pages that wait: all of it may be repeated. */
  private static final int PAGE_BYTES_PER_BYTE = 2;

  /** What the journals of a shard may keep waiting, in bytes of pages. */
  static final class Budget {
    /** However much memory there is: after a crash they are all read, and commits wait for that. */
    private static final long MAX_BYTES = 12 << 20;

    private final long maxBytes;
    private long usedBytes;
    private int journals;

    Budget(long maxBytes) {
      this.maxBytes = Math.min(maxBytes, MAX_BYTES);
    }

    private long shareOf(long heldBytes) {
      return Math.min(maxBytes / journals, maxBytes - (usedBytes - heldBytes));
    }
  }

  /** The numbers of the stored records; the last is exclusive. */
  record Range(long from, long to) {
    void write(ByteWriter out) {
      out.writeVarint(from - FIRST_NUMBER).writeVarint(to - from);
    }

    static Range read(ByteReader in) {
      long from = FIRST_NUMBER + in.readVarint();
      return new Range(from, from + in.readVarint());
    }
  }

  /** Records before the number {@code end}, and the pages that they were the first to change. */
  private record Stored(long end, long sizeBytes, List<Long> pages) {}

  private final PageTable table;
  private final Budget budget;
  private final int overheadBytes;
  private final ArrayDeque<Stored> stored = new ArrayDeque<>();
  private long storedBytes;

  /** The next commit deletes the records from this number... */
  private long firstStored = FIRST_NUMBER;

  /** ...up to this one. */
  private long firstNeeded = FIRST_NUMBER;

  /** The record that the next commit writes, unless it is empty. */
  private long number = FIRST_NUMBER;

  private final ByteWriter changes = new ByteWriter();
  private List<Long> pages = new ArrayList<>();
  private long heldBytes;
  private long mostWaitingBytes;

  /**
   * @param placeBytes how long the name is under which a record is stored
   */
  PageJournal(PageTable table, Budget budget, int placeBytes) {
    this.table = table;
    this.budget = budget;
    this.overheadBytes = RECORD_OVERHEAD_BYTES + 2 * placeBytes;
    budget.journals++;
  }

  /** A page is no longer as it is stored. */
  void onFirstChange(long page) {
    pages.add(page);
  }

  /** An item has been put, or with null removed. */
  void onChanged(byte[] key, @Nullable Item item) {
    changes.writeBytes(key).writeBoolean(item != null);
    if (item != null) {
      changes.writeLong(item.time()).writeLong(item.tag());
    }
  }

  /** Hands on the changes in a record, as for {@link #onChanged}. */
  static void read(byte[] record, BiConsumer<byte[], @Nullable Item> reader) {
    for (ByteReader in = new ByteReader(record); in.remaining() > 0; ) {
      byte[] key = in.readBytes();
      reader.accept(key, in.readBoolean() ? new Item(key, in.readLong(), in.readLong()) : null);
    }
  }

  /** The pages that have changed so far have done so by these records, of an earlier process. */
  void onReplayed(Range records, long sizeBytes) {
    firstStored = records.from;
    firstNeeded = records.from;
    number = records.to;
    seal(sizeBytes);
  }

  /** No record may be repeated any more. The pages are still written, for snapshots. */
  void onCleared() {
    firstNeeded = number;
    changes.clear();
  }

  /**
   * Has the pages of the oldest records become due, as far as they must.
   *
   * @param leastBytes of pages, if so many wait
   */
  void shorten(long leastBytes) {
    mostWaitingBytes = Math.max(mostWaitingBytes, table.waitingBytes());
    long maxWaiting = Math.min(table.waitingBytes() - leastBytes, budget.shareOf(heldBytes));
    while (table.waitingBytes() > maxWaiting
        || table.waitingBytes() == 0
        || storedBytes + nextBytes() > mostWaitingBytes / PAGE_BYTES_PER_BYTE) {
      Stored oldest = stored.poll();
      if (oldest == null) {
        pages.forEach(table::onDue);
        pages.clear();
        changes.clear();
        return;
      }
      oldest.pages.forEach(table::onDue);
      storedBytes -= oldest.sizeBytes;
      firstNeeded = Math.max(firstNeeded, oldest.end);
    }
  }

  private long nextBytes() {
    return changes.size() == 0 ? 0 : overheadBytes + changes.size();
  }

  /** What the next commit writes, by number; null deletes. */
  void forEachWrite(BiConsumer<Long, byte @Nullable []> writer) {
    for (long gone = firstStored; gone < firstNeeded; gone++) {
      writer.accept(gone, null);
    }
    if (changes.size() > 0) {
      writer.accept(number, changes.toByteArray());
    }
  }

  /** The records that are there after the next commit; null for none. */
  @Nullable Range range() {
    long end = number + (changes.size() > 0 ? 1 : 0);
    return firstNeeded == end ? null : new Range(firstNeeded, end);
  }

  /** Returns false if it is empty and no page waits; it is then not to be used any more. */
  boolean onCommitted() {
    firstStored = firstNeeded;
    if (changes.size() > 0 || !pages.isEmpty()) {
      number += changes.size() > 0 ? 1 : 0;
      seal(nextBytes());
    }
    budget.usedBytes += table.waitingBytes() - heldBytes;
    heldBytes = table.waitingBytes();
    budget.journals -= stored.isEmpty() ? 1 : 0;
    return !stored.isEmpty();
  }

  private void seal(long sizeBytes) {
    stored.add(new Stored(number, sizeBytes, pages));
    storedBytes += sizeBytes;
    pages = new ArrayList<>();
    changes.clear();
  }
}
