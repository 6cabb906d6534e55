package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.collection.SharedSnapshot;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.tree.Page;
import io.cartwheel.cluster.collection.tree.PageTable;
import io.cartwheel.cluster.collection.tree.Pages;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.FieldRenewals;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.StoredRow;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one key. Each keeps the rows and pages that have changed since it was taken as
 * they were, and reads all others from the key itself. One that finds no memory for these goes, and
 * so does one that nobody asks for. On the shard's loop only.
 */
final class Snapshots {
  /** One that has not been used for so long goes before as much time has passed again. */
  private static final int IDLE_MILLIS = 60_000;

  private final OpenKey open;
  private final Map<Long, Snapshot> all = new LinkedHashMap<>();

  Snapshots(OpenKey open) {
    this.open = open;
    open.pages.listen(this::beforeChange);
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  /** Whether there is one from before the floor rose to this. */
  boolean isAnyBelow(Frontier floor) {
    return all.values().stream().anyMatch(kept -> !kept.index.context().floor().covers(floor));
  }

  void take(long name, StoredRow head, ElementIndex index, Frontier complete) {
    open.use();
    Snapshot taken = new Snapshot(name, head, index, complete);
    all.put(name, taken);
    taken.awaitIdle();
  }

  @Nullable StoredKey find(long name) {
    Snapshot found = all.get(name);
    if (found != null) {
      found.wasUsed = true;
    }
    return found;
  }

  void drop(long name) {
    Snapshot gone = all.remove(name);
    if (gone != null) {
      gone.onDropped();
      gone.timer.cancel();
      gone.reservation.giveBack();
      open.leave();
    }
  }

  void onStaged(EntryId id, StoredRow before, Row after) {
    if (!all.isEmpty()) {
      if (!(id instanceof Key)) {
        all.values().forEach(kept -> kept.onArrived(before.row(), after));
      }
      keep(
          kept -> kept.keeps(id, before),
          FetchedRows.OVERHEAD_BYTES + KeyedRow.sizeOf(id, before.row()));
    }
  }

  private void beforeChange(Page page) {
    if (!all.isEmpty()) {
      keep(kept -> kept.keeps(page), page.sizeBytes());
    }
  }

  private void keep(Predicate<Snapshot> adds, long bytes) {
    for (Snapshot kept : List.copyOf(all.values())) {
      if (adds.test(kept) && !kept.reservation.take(bytes)) {
        drop(kept.name);
      }
    }
  }

  /**
   * The loop takes its monitor before it changes a row or a page, so other threads can read under
   * it.
   */
  private final class Snapshot implements StoredKey, SharedSnapshot {
    private final long name;
    private final ElementIndex index;
    private final Frontier complete;
    private final Frontier written;
    private long oldestLateArrival = Long.MAX_VALUE;
    private final Map<EntryId, StoredRow> rows = new HashMap<>();
    private final PageTable pages = new PageTable();
    private final MemoryShare reservation = new MemoryShare(open.ports.budget());
    private EventLoop.Timer timer = () -> {};
    private volatile boolean wasUsed;
    private boolean isDropped;

    /** Null unless the key was packed. */
    private final @Nullable Pack pack;

    Snapshot(long name, StoredRow head, ElementIndex now, Frontier complete) {
      PackRecord record = open.layout.pack();
      this.pack = record == null ? null : record.pack();
      this.complete = complete;
      this.written = head.row().elements().join(now.context()).written();
      this.name = name;
      this.index = now.in(Pages.over(this::page));
      // Who overwrites a head may never have read its value.
      rows.put(open.key, head);
    }

    /** Returns false if it has the page as it was earlier. */
    private synchronized boolean keeps(Page page) {
      boolean isFirst = pages.get(page.number()) == null;
      if (isFirst) {
        pages.add(page.copy());
      }
      return isFirst;
    }

    private synchronized boolean keeps(EntryId id, StoredRow before) {
      return rows.putIfAbsent(id, before) == null;
    }

    private void onArrived(Row before, Row after) {
      for (int i = 0; i < after.count(); i++) {
        Sibling one = after.sibling(i);
        // A floor also takes the renewals of the values that it passes.
        long time = FieldRenewals.oldestTimeOf(one);
        if (!before.context().covers(one) && (one.isCoveredBy(written) || time < one.time())) {
          oldestLateArrival = Math.min(oldestLateArrival, time);
        }
      }
    }

    private synchronized void onDropped() {
      isDropped = true;
    }

    @Override
    public synchronized @Nullable Page copyOfPage(long number) {
      wasUsed = true;
      Page old = pages.get(number);
      Page page = old != null || isDropped ? old : open.pages.peekShared(number);
      return page == null ? null : page.copy();
    }

    @Override
    public synchronized @Nullable Row row(EntryId id) {
      wasUsed = true;
      StoredRow row = pack != null ? pack.find(id.element()) : rows.get(id);
      if (row == null && !isDropped) {
        row = open.ports.rows().lookup().tryLocalRead(id);
      }
      // A key that has been packed since has no records of elements.
      return row == null || row.isAbsent() ? null : row.row();
    }

    private void awaitIdle() {
      timer = open.ports.loop().schedule(IDLE_MILLIS, this::onTimer);
    }

    private void onTimer() {
      if (wasUsed) {
        wasUsed = false;
        awaitIdle();
      } else {
        drop(name);
      }
    }

    @Override
    public Key key() {
      return open.key;
    }

    @Override
    public @Nullable StoredRow find(EntryId id, Use use) {
      StoredRow old = rows.get(id);
      return old != null ? old : open.fetched.find(id, use);
    }

    @Override
    public @Nullable Page page(long number) {
      Page old = pages.get(number);
      return old != null ? old : open.pages.find(number);
    }

    @Override
    public ElementIndex index() {
      return index;
    }

    @Override
    public Frontier completeWrites() {
      return complete;
    }

    @Override
    public long oldestLateArrival() {
      return oldestLateArrival;
    }

    @Override
    public long snapshot(StoredRow head) {
      return name;
    }

    @Override
    public @Nullable StoredKey snapshot(long other) {
      return Snapshots.this.find(other);
    }

    @Override
    public void dropSnapshot(long other) {
      drop(other);
    }
  }
}
