package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.ScanMessages.Scan;
import io.cartwheel.cluster.replica.hashtree.OccupiedLeaves;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.KeyIterator;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.cluster.version.TreeHash;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * One coordinator's scans of ascending ranges, which share an I/O task, an iterator and a budget.
 * Once the budget is spent, each further page ends as early as it can while still making progress.
 * Filled on the shard's loop, and then read on an I/O thread.
 */
final class ScanBundle {
  /** As many partitions as a coordinator asks for at once. */
  private static final int MAX_PARTS = 64;

  /** The most rows that the parts ask for together. A greater limit is lowered to this. */
  private static final int MAX_ROWS = 10_000;

  /** The budget of bytes in pages, so that each fits a message with room to spare. */
  static final int MAX_BYTES = 1 << 20;

  /** The budget of values read, so that the pages come in time. */
  private static final int MAX_READ_BYTES = 32 << 20;

  /** The budget of skipped keys: those of other databases, and dead ones. */
  private static final int MAX_SKIPPED = 8_192;

  /** The budget of time: an engine may load large values even for keys that are only passed. */
  private static final long MAX_NANOS = 100_000_000;

  /**
   * One scan, and the part of its range that must be read.
   *
   * @param to exclusive
   */
  record Part(Scan asked, StorageKey from, StorageKey to, ScanFilter filter) {
    int limit() {
      return Math.max(1, Math.min(asked.limit(), MAX_ROWS));
    }
  }

  private final NodeName coordinator;
  private final List<Part> parts = new ArrayList<>();
  private int askedRows;

  ScanBundle(NodeName coordinator, Part first) {
    this.coordinator = coordinator;
    parts.add(first);
    askedRows = first.limit();
  }

  NodeName coordinator() {
    return coordinator;
  }

  List<Part> parts() {
    return parts;
  }

  /** Scans with tombstones stay alone: most concern a few keys, far from those of the next. */
  boolean tryAdd(NodeName from, Part part) {
    boolean fits =
        from.equals(coordinator)
            && part.filter.omitsDead()
            && last().filter.omitsDead()
            && last().to.compareTo(part.from) <= 0
            && parts.size() < MAX_PARTS
            && askedRows + part.limit() <= MAX_ROWS;
    if (fits) {
      parts.add(part);
      askedRows += part.limit();
    }
    return fits;
  }

  private Part last() {
    return parts.get(parts.size() - 1);
  }

  /** Reads a page for each part. May be repeated. */
  List<RowPage> read(Disk disk) {
    try (KeyIterator keys = new KeyIterator(disk, parts.get(0).from, last().to)) {
      // The time counts from the first key, or a remote engine could spend it all on opening.
      keys.advanceTo(parts.get(0).from);
      Reader reader = new Reader(keys, disk::nanos);
      List<RowPage> pages = new ArrayList<>(parts.size());
      for (Part part : parts) {
        pages.add(reader.read(part));
      }
      return pages;
    }
  }

  private static final class Reader {
    private final KeyIterator keys;
    private final LongSupplier nanos;
    private final long begunNanos;

    // What all pages have used of the budget.
    private long bytes;
    private long readBytes;
    private int skipped;

    // The current page.
    private final List<KeyedRow> rows = new ArrayList<>();
    private int mismatches;

    Reader(KeyIterator keys, LongSupplier nanos) {
      this.keys = keys;
      this.nanos = nanos;
      this.begunNanos = nanos.getAsLong();
    }

    RowPage read(Part part) {
      if (keys.isBefore(part.from) && isSpent()) {
        // A seek to the part's first key can load large values, so the page stays empty. Its cursor
        // must still advance, or the coordinator rejects the page.
        StorageKey until = part.from.pastStart();
        if (until.compareTo(part.asked.from()) > 0) {
          return new RowPage(List.of(), until, 0);
        }
      }
      rows.clear();
      mismatches = 0;
      OccupiedLeaves occupied = part.filter.occupied();
      boolean hasKey = keys.advanceTo(part.from);
      while (hasKey && part.to.isAfter(keys.key())) {
        Key key = keys.key();
        if (isFull(part) && StorageKey.of(key).compareTo(part.asked.from()) > 0) {
          return new RowPage(List.copyOf(rows), StorageKey.of(key), mismatches);
        }
        if (occupied == null || occupied.contains(key.position())) {
          skipped += take(key, part) ? 0 : 1;
          hasKey = keys.next();
        } else {
          skipped++;
          hasKey = keys.advanceTo(StorageKey.earlier(occupied.from(StorageKey.of(key)), part.to));
        }
      }
      return new RowPage(List.copyOf(rows), part.asked.to(), mismatches);
    }

    private boolean isFull(Part part) {
      return rows.size() + mismatches >= part.limit() || isSpent();
    }

    private boolean isSpent() {
      return bytes >= MAX_BYTES
          || readBytes >= MAX_READ_BYTES
          || skipped >= MAX_SKIPPED
          || nanos.getAsLong() - begunNanos >= MAX_NANOS;
    }

    /** Adds the current key to the page, as a row or a mismatch; returns false if it is neither. */
    private boolean take(Key key, Part part) {
      if (!Database.contains(part.asked.database(), key)) {
        return false;
      }
      ScanFilter filter = part.filter;
      if (filter.matches(key)) {
        Row row = decodeRow();
        if (filter.omitsDead() && !TreeHash.includes(row)) {
          return false;
        }
        KeyedRow versions = new KeyedRow(key, row.versionsOnly());
        rows.add(versions);
        bytes += versions.sizeBytes();
      } else if (filter.decodesMismatches() && !TreeHash.includes(decodeRow())) {
        return false;
      } else {
        mismatches++;
      }
      if (filter.visit() != null) {
        filter.visit().onFound(key);
      }
      return true;
    }

    private Row decodeRow() {
      StoredRow stored = keys.row();
      Row row = stored.row();
      readBytes += stored.isSplit() ? row.sibling(0).storedBytes() : row.sizeBytes();
      return row;
    }
  }
}
