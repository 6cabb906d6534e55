package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.delivery.Interests;
import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.bus.route.Routes;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.replica.rows.RowLookup;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Publishes one {@code expired} event for each key of which this node is the first reachable owner
 * with a working disk.
 *
 * <p>An expired value stays in its row for some seconds. The event is published when the key is
 * found expired, and the key is remembered until its value is removed or overwritten, so that this
 * change does not publish it again. If there is no memory left for that, the change publishes the
 * event instead. Every owner remembers, so that the next one can take over. On the shard's loop
 * only.
 */
public final class Expiries {
  /** What a boxed long takes in a hash set. */
  private static final int ENTRY_BYTES = 64;

  private static final int WATCH_MILLIS = 500;

  private final Shard shard;
  private final Routes routes;
  private final Interests interests;
  private final Publisher events;
  private final RowLookup rows;
  private final long maxPublished;

  /** The 64-bit hashes of the keys whose event is out while their value is still stored. */
  private final Set<Long> published = new HashSet<>();

  // The latest period in which only this node was impaired, so that other owners have published.
  private boolean isReplaced;
  private long replacedFromMillis;
  private long replacedUntilMillis;

  public Expiries(
      Router router, Interests interests, Publisher events, RowLookup rows, long maxBytes) {
    this.shard = router.shard();
    this.routes = router.routes();
    this.interests = interests;
    this.events = events;
    this.rows = rows;
    this.maxPublished = maxBytes / ENTRY_BYTES;
  }

  /** Called once, and then by its own timer. */
  public void watchDisk() {
    Ring ring = shard.ring();
    boolean wasReplaced = isReplaced;
    isReplaced = ring.health().isImpaired(ring.self()) && !ring.health().isAnyPeerImpaired();
    if (isReplaced) {
      replacedUntilMillis = shard.hybrid().expiry().nowMillis();
      // The peers need a heartbeat to find out, and a second event is better than none.
      replacedFromMillis = wasReplaced ? replacedFromMillis : replacedUntilMillis + WATCH_MILLIS;
    }
    shard.loop().schedule(WATCH_MILLIS, this::watchDisk);
  }

  /** A node that recovers comes across the keys that have expired meanwhile. */
  private boolean isToPublish(EntryId key, long expiryMillis) {
    Ring ring = shard.ring();
    boolean wasReplaced = replacedFromMillis < expiryMillis && expiryMillis < replacedUntilMillis;
    // An earlier owner behind a broken link still publishes, so it is not replaced.
    return ring.heads(key)
        && ring.choice().head(ring.ownersOf(key), routes::reaches).equals(ring.self())
        && !(wasReplaced
            && !Collections.disjoint(ring.health().reachable(), ring.ownersOf(key).committed()));
  }

  /** All values of the key have expired; may be called more than once. */
  public void onExpired(EntryId key, long expiryMillis) {
    if (interests.isWanted(ClusterBus.EXPIRED)
        && published.size() < maxPublished
        && published.add(key.hash())
        && isToPublish(key, expiryMillis)) {
      events.tell(key, ClusterBus.EXPIRED);
    }
  }

  /** A write is about to enter the key's line, where an expiry has to come before it. */
  void beforeChange(EntryId key) {
    StoredRow stored = interests.isWanted(ClusterBus.EXPIRED) ? rows.latestVersions(key) : null;
    long expiryMillis = stored == null ? Lifetimes.NEVER : Lifetimes.lastMillis(stored.row());
    if (expiryMillis <= shard.hybrid().expiry().nowMillis()) {
      onExpired(key, expiryMillis);
    }
  }

  /** The same for a transaction. It may have read a stale row, but then the newer one is cached. */
  void onFoundExpired(EntryId key, long expiryMillis) {
    StoredRow stored = rows.latestVersions(key);
    if (stored == null || Lifetimes.lastMillis(stored.row()) == expiryMillis) {
      onExpired(key, expiryMillis);
    }
  }

  public void onStaged(EntryId id, Row before, Row after) {
    if (published.isEmpty() && !interests.isWanted(ClusterBus.EXPIRED)) {
      return;
    }
    if (Lifetimes.lastMillis(after) != Lifetimes.lastMillis(before)
        && !published.remove(id.hash())
        && Lifetimes.endsExpired(before, after, shard.hybrid().expiry().nowMillis())
        && isToPublish(id, Lifetimes.lastMillis(before))) {
      events.tellNow(new ClusterEvent.Happened(id, ClusterBus.EXPIRED));
    }
  }
}
