package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import java.util.List;

/** What cache keyspaces need to see of clients' requests. Safe for use by all threads. */
public interface CacheTraffic {
  boolean isCached(EntryId key);

  /** These keys are read, which makes them recently used. */
  void onRead(List<? extends EntryId> keys);

  /** Counts a hit or a miss. */
  void onLookedUp(Key key, boolean exists);

  /** Whether eviction is behind in the cache of any of these keys. */
  boolean isOverfull(List<? extends EntryId> keys);

  /** Begins a write once its caches have room, or it has waited for a bounded time. */
  void delay(List<? extends EntryId> keys, Runnable write);
}
