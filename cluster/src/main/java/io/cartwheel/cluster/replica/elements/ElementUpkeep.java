package io.cartwheel.cluster.replica.elements;

import io.cartwheel.cluster.collection.CollectionMetadata;
import io.cartwheel.cluster.collection.ElementIndex;
import io.cartwheel.cluster.collection.PackChange;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Frontier;
import io.cartwheel.cluster.version.Row;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;

/**
 * Decides when one shard's collections need background work: a {@link Sweep} of their dead rows, or
 * a maintenance write for expired fields or a head that disagrees with the elements. On the shard's
 * loop only.
 */
public final class ElementUpkeep {
  /** Fewer dead rows in a live collection are left to the pass over all rows. */
  private static final int LEAST_SWEPT_AT_ONCE = 256;

  /**
   * How many more dead rows a key may collect right after a sweep. Each sweep of a busy queue has
   * to skip all deletes that the engine has not compacted yet.
   */
  private static final int MAX_DEAD_AT_REST = 8_192;

  private final ElementPorts ports;
  private final Function<Key, PinnedKey> opener;
  private final Sweeps sweeps;
  private ObjLongConsumer<Key> onDue = (key, millis) -> {};

  ElementUpkeep(ElementPorts ports, Function<Key, PinnedKey> opener) {
    this.ports = ports;
    this.opener = opener;
    this.sweeps = new Sweeps(ports);
  }

  /** Tells the listener of keys that may have to be settled, and from when; 0 for now. */
  public void listen(ObjLongConsumer<Key> listener) {
    onDue = listener;
  }

  /**
   * Finds out when a key's first element expires, or did; {@link Long#MAX_VALUE} if none does. It
   * also schedules the removal, which a node that has taken the key over may not have done.
   */
  public void findNextExpiry(Key key, LongConsumer then) {
    opener
        .apply(key)
        .open
        .read(
            ElementIndex::nextExpiryMillis,
            millis -> {
              onNextExpiry(key, millis);
              then.accept(millis);
            });
  }

  void onUnsettled(Key key) {
    onDue.accept(key, 0);
  }

  /**
   * Sweeps the rows below a floor without rests, for a cache that needs their space.
   *
   * @param isUnderWay told false once they are gone, or if a snapshot keeps them
   */
  public void hurrySweep(Key key, Frontier floor, Consumer<Boolean> isUnderWay) {
    PinnedKey held = opener.apply(key);
    held.open.read(
        index -> index,
        index -> {
          boolean isDue =
              !held.sweptBelow.covers(floor)
                  && !held.snapshots.isAnyBelow(index.context().floor())
                  && (!held.sifter.isSifted(index) || index.needsSweep());
          held.isSweepUrgent = isDue;
          if (isDue && held.sifter.isSifted(index)) {
            sweeps.offer(held, index.dead());
          }
          isUnderWay.accept(isDue);
        });
  }

  /** Whether so many collections wait for their sweeps that the pass over all rows should wait. */
  public boolean hasSweepBacklog() {
    return sweeps.hasBacklog();
  }

  /** What {@link #tend} has found. */
  public interface Tended {
    /**
     * @param leaving how many dead rows and expired fields are queued for removal
     * @param dueMillis from when on the key needs tending again, unless it changes
     */
    void accept(long leaving, long dueMillis);
  }

  /** Schedules the outstanding work of a key that the pass over all rows has found. */
  public void tend(Key key, Row head, Tended done) {
    PinnedKey held = opener.apply(key);
    held.open.layout.bypassCache();
    long nowMillis = ports.shard().hybrid().expiry().nowMillis();
    held.open.read(
        index -> index.expired(nowMillis),
        expired -> {
          ElementIndex index = held.open.index();
          long queued = scheduleWork(held, index, true);
          boolean agrees = CollectionMetadata.agrees(head, index, nowMillis);
          if (!agrees) {
            onUnsettled(key);
          }
          boolean isAtRest =
              agrees
                  && held.sifter.isSifted(index)
                  && !index.needsSweep()
                  && !held.open.pages.hasJournal();
          Ring ring = ports.shard().ring();
          long leaving =
              queued + (expired > 0 && ring.health().isWhole() && ring.heads(key) ? expired : 0);
          held.open.read(
              ElementIndex::nextExpiryMillis,
              millis -> done.accept(leaving, isAtRest ? millis : 0));
        });
  }

  /** The dead rows that justify a sweep, which has to read the live rows too. */
  private static long worthASweep(PinnedKey held, ElementIndex index) {
    return LEAST_SWEPT_AT_ONCE + index.live() / 2 + 2 * held.sweptDead;
  }

  /**
   * Queues a sweep if one is due, and reports when the key's next field expires.
   *
   * @param isEager whether even a few dead rows are swept, unless the key rests
   * @return how many dead rows it has queued for a sweep
   */
  long scheduleWork(PinnedKey held, ElementIndex index, boolean isEager) {
    long dead = index.dead();
    long nowNanos = ports.shard().nanos();
    boolean isQueued =
        held.sifter.isSifted(index)
            && index.needsSweep()
            && (dead
                    >= worthASweep(held, index)
                        + (nowNanos < held.justSweptUntilNanos ? MAX_DEAD_AT_REST : 0)
                || (isEager && nowNanos >= held.restsUntilNanos))
            && sweeps.offer(held, dead);
    held.open.read(ElementIndex::nextExpiryMillis, millis -> onNextExpiry(held.key(), millis));
    return isQueued ? dead : 0;
  }

  void onPackStaged(PackChange change) {
    if (change.changesHead()) {
      onHeadStaged(change.key(), change.next().head().row());
    }
    onNextExpiry(change.key(), change.summary().nextExpiryMillis());
  }

  /** The head of a key that is, or has been, a collection. */
  void onHeadStaged(Key key, Row head) {
    if (head.count() > 1 || ElementSieve.hasSparedElements(head)) {
      onUnsettled(key);
    }
  }

  private void onNextExpiry(Key key, long millis) {
    if (millis != Long.MAX_VALUE) {
      onDue.accept(key, millis);
    }
  }
}
