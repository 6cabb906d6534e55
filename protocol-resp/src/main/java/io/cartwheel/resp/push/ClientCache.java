package io.cartwheel.resp.push;

import io.cartwheel.cluster.ring.EntryId;
import java.util.List;

/** What a tracking connection's client has cached. Safe for use by all threads. */
interface ClientCache {
  /** Tells the client to forget these keys. */
  void invalidate(List<? extends EntryId> keys);

  /** Tells the client to forget all keys. */
  void invalidateAll();
}
