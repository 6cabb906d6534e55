package io.cartwheel.cluster.restore;

import java.util.BitSet;
import java.util.List;

/**
 * The partitions in which one connection has created keys since its last sync. Only the tool
 * carries those keys to the other owners. If it dies first, a scan can miss them, so they would
 * return after a flush. Safe for use by all threads.
 */
public final class UnsyncedPages {
  private final RestoreService service;
  private final BitSet partitions = new BitSet();
  private boolean isClosed;

  public UnsyncedPages(RestoreService service) {
    this.service = service;
  }

  /** A page is committed, perhaps after its connection has closed. */
  public synchronized void onCreated(List<RestoredKey> page) {
    page.forEach(one -> partitions.set(service.partitionOf(one.key())));
    if (isClosed) {
      onClosed();
    }
  }

  /** The tool asks for a sync only when all owners have the keys. */
  public synchronized void onSync() {
    partitions.clear();
  }

  /** Leaves the keys to repair, which begins at once. May be called again. */
  public synchronized void onClosed() {
    isClosed = true;
    partitions.stream().forEach(service::repair);
    partitions.clear();
  }
}
