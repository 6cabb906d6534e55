package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.delivery.Interests;
import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.ClusterEvent;
import io.cartwheel.cluster.replica.rows.RowLookup;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.cluster.request.ExpiryCheck;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;

/**
 * Publishes the {@code expired} events of one shard's keys. A replica may have missed a renewal, so
 * its own row only raises the question. The answer comes from the key's owners ({@link
 * ExpiryChecks}), or from a write that has found the key expired. See {@code
 * docs/internals/expiry-events.md}.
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
  private final RowLookup rows;
  private final Announcers announcers;
  private final ExpiryChecks checks;

  /** The expiries whose event is out while their value is still stored. */
  private final ExpirySet published;

  public Expiries(
      Router router, Interests interests, Publisher events, RowLookup rows, long maxBytes) {
    this.shard = router.shard();
    this.interests = interests;
    this.events = events;
    this.rows = rows;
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

  /** Before this feature, receivers drop no duplicates, so only the first owner may publish. */
  private boolean mayAnyNodePublish() {
    return shard.ring().isActive(Feature.EXPIRY_EVENTS);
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
    if (announcers.isFirst(key) || (isLate && isSubstitute(key, expiryMillis))) {
      checks.add(key, row);
    } else if (!mayAnyNodePublish()) {
      // This owner may be the first by the time that the value is removed.
      published.add(key, expiryMillis);
    }
  }

  private boolean isSubstitute(Key key, long expiryMillis) {
    return mayAnyNodePublish() && announcers.isSubstitute(key, expiryMillis);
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
    boolean isToPublish =
        mayAnyNodePublish()
            ? !published.contains(key, expiryMillis)
            : published.add(key, expiryMillis) && announcers.isFirst(key);
    if (isToPublish) {
      events.tellExpired(key, expiryMillis);
    }
  }

  /**
   * A transaction that has found the key expired is about to enter its line. Returns whether the
   * event is out. If not, its executor publishes it with the commit, which validates the finding.
   */
  boolean onReserved(Key key, long expiryMillis) {
    if (!mayAnyNodePublish() && shard.health().isInSync(shard.self())) {
      // The transaction may have read a stale row, but then the newer one is cached.
      StoredRow stored = rows.latestVersions(key);
      if (stored == null || Lifetimes.lastMillis(stored.row()) == expiryMillis) {
        onFoundExpired(key, expiryMillis);
      }
    }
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
          && (announcers.isFirst(key) || isSubstitute(key, expiryMillis))) {
        checks.add(key, before);
      }
      checks.onRemoved(key);
      return;
    }
    checks.cancel(key);
    // Before the feature, a write at another node does not tell that it has found a key expired.
    if (isOwed
        && !mayAnyNodePublish()
        && Lifetimes.isWrittenAfterEnd(before, after, nowMillis())
        && hasMissedNoRenewal(key, before, after)
        && announcers.isFirst(key)) {
      events.tellNow(new ClusterEvent.Happened(key, ClusterBus.EXPIRED));
    }
  }

  /**
   * A slow member is seldom in sync. But a transaction has read all earlier writes, so its version
   * shows whether there was one in between.
   */
  private boolean hasMissedNoRenewal(Key key, Row before, Row after) {
    return shard.health().isInSync(shard.self())
        || (shard.ring().keyspaces().consistencyOf(List.of(key)).isTransactional()
            && after.context().writesBeyond(before.context()) == 1);
  }
}
