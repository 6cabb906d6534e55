package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.delivery.Interests;
import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.ExpiryCheck;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;

/**
 * Publishes the {@code expired} events of one shard's keys. A replica may have missed a renewal, so
 * its own row only raises the question. The answer comes from the key's owners ({@link
 * ExpiryChecks}), or from a write that has found the key expired. See this package's README.
 *
 * <p>An expired value stays in its row for some seconds. Its event is remembered until the value is
 * removed or overwritten, so that this change does not publish it again. If there is no memory left
 * for that, the change publishes the event instead. On the shard's loop only.
 */
public final class Expiries {
  /** The first owner has had its turn so long after a deadline. */
  private static final int SUBSTITUTE_MILLIS = 1_000;

  private final Shard shard;
  private final Interests interests;
  private final Publisher events;
  private final Announcers announcers;
  private final ExpiryChecks checks;

  /** The expiries whose event is out while their value is still stored. */
  private final ExpirySet published;

  public Expiries(Router router, Interests interests, Publisher events, long maxBytes) {
    this.shard = router.shard();
    this.interests = interests;
    this.events = events;
    this.announcers = new Announcers(router);
    this.checks = new ExpiryChecks(shard.loop(), this::onConfirmed, maxBytes / 2);
    this.published = new ExpirySet(maxBytes / 2);
  }

  /** To be called before {@link #start}. */
  public void checkWith(ExpiryCheck owners) {
    checks.checkWith(owners);
  }

  public void start() {
    announcers.watch();
  }

  /** Whether so many keys wait for their owners that no more should expire. */
  public boolean isBusy() {
    return checks.isBusy();
  }

  private boolean isWanted() {
    return interests.isWanted(ClusterBus.EXPIRED);
  }

  private long nowMillis() {
    return shard.hybrid().expiry().nowMillis();
  }

  /** All values in this node's row of the key have expired; may be called more than once. */
  public void onExpired(Key key, Row row) {
    long expiryMillis = Lifetimes.lastMillis(row);
    if (!isWanted()
        || published.contains(key, expiryMillis)
        || !published.hasRoomFor(key, expiryMillis)) {
      return;
    }
    boolean isLate = nowMillis() - expiryMillis >= SUBSTITUTE_MILLIS;
    if (announcers.isFirst(key) || (isLate && announcers.isSubstitute(key, expiryMillis))) {
      checks.add(key, row);
    }
  }

  private void onConfirmed(Key key, Row expired, boolean isStored) {
    long expiryMillis = Lifetimes.lastMillis(expired);
    if (!isStored
        || (published.hasRoomFor(key, expiryMillis) && published.add(key, expiryMillis))) {
      events.tellExpired(key, expiryMillis);
    }
  }

  /** As {@link io.cartwheel.cluster.request.RequestEvents#onFoundExpired}. */
  void onFoundExpired(EntryId key, long expiryMillis) {
    if (!isWanted()) {
      return;
    }
    checks.cancel(Key.of(key));
    if (!published.contains(key, expiryMillis)) {
      events.tellExpired(key, expiryMillis);
    }
  }

  /**
   * A transaction that has found the key expired is about to enter its line. Returns whether the
   * event is out. If not, its executor publishes it with the commit, which validates the finding.
   */
  boolean onReserved(Key key, long expiryMillis) {
    return published.contains(key, expiryMillis);
  }

  public void onStaged(Key key, Row before, Row after) {
    if (published.isEmpty() && checks.isEmpty() && !isWanted()) {
      return;
    }
    long expiryMillis = Lifetimes.lastMillis(before);
    if (expiryMillis == Lifetimes.lastMillis(after)) {
      return;
    }
    boolean isOwed = !published.remove(key, expiryMillis) && isWanted();
    if (before.context().covers(after.context())) {
      if (isOwed
          && expiryMillis <= nowMillis()
          && (announcers.isFirst(key) || announcers.isSubstitute(key, expiryMillis))) {
        checks.add(key, before);
      }
      checks.onRemoved(key);
      return;
    }
    checks.cancel(key);
  }
}
