package io.cartwheel.cluster.restore;

import java.util.BitSet;
import java.util.List;

/**
 * The partitions in which one connection has created keys since its last sync. Only the tool
 * carries those keys to the other owners. If it dies first, a scan can miss them, so they would
 * return after a flush. Safe for use by all threads.
 */
public final class UnsyncedPages {
  /**
   * A machine that vanishes closes no connection, so this much silence counts as the tool's death.
   */
  private static final int SILENCE_MILLIS = 3_000;

  private final RestoreService service;
  private final BitSet partitions = new BitSet();
  private boolean isClosed;
  private long pages;

  public UnsyncedPages(RestoreService service) {
    this.service = service;
  }

  /** A page is committed, perhaps after its connection has closed. */
  public synchronized void onCreated(List<RestoredKey> page) {
    page.forEach(one -> partitions.set(service.partitionOf(one.key())));
    if (isClosed) {
      repair();
    } else {
      long number = ++pages;
      service.schedule(SILENCE_MILLIS, () -> repairIfLast(number));
    }
  }

  private synchronized void repairIfLast(long page) {
    if (page == pages) {
      repair();
    }
  }

  /** The tool asks for a sync only when all owners have the keys. */
  public synchronized void onSync() {
    partitions.clear();
  }

  /** Leaves the keys to repair, which begins at once. May be called again. */
  public synchronized void onClosed() {
    isClosed = true;
    repair();
  }

  private void repair() {
    partitions.stream().forEach(service::repair);
    partitions.clear();
  }
}
