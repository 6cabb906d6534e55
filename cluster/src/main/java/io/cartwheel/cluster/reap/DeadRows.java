package io.cartwheel.cluster.reap;

import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides what becomes of a stored row as time passes. Pure. A value counts as expired only once it
 * has expired by the clocks of all nodes, that is, longer than the tolerance ago.
 *
 * @param toleranceMillis within which the nodes agree on the time
 * @param graceMillis a tombstone is kept for this long
 * @param floorMillis an expired row that hides something is kept for this long
 */
public record DeadRows(long toleranceMillis, long graceMillis, long floorMillis) {
  private static final long MAX_PASS_MILLIS = 15_000;
  private static final int PASSES_PER_FLOOR = 4;

  /** What to do with a row. */
  public enum Fate {
    /** Nothing for now. */
    KEEP,
    /** Expired values lose their bytes; the versions stay. */
    STRIP,
    /** Nothing lives in it and it hides nothing: remove it. */
    DROP,
    /** Nothing lives in it, and it is old enough to go once nothing that it hides is left. */
    REAP
  }

  /**
   * The least time from a node's start to its first pass over the partitions, and between two
   * passes.
   */
  public long passMillis() {
    return Math.max(1, Math.min(MAX_PASS_MILLIS, floorMillis / PASSES_PER_FLOOR));
  }

  /** The rules for a cache, which leaves a tombstone for every key that it evicts. */
  DeadRows inCache() {
    return new DeadRows(toleranceMillis, Math.min(graceMillis, floorMillis), floorMillis);
  }

  /** What to do with the row at this time. */
  public Fate of(Row row, long nowMillis) {
    if (row.isEmpty()) {
      return Fate.KEEP;
    }
    boolean dead = isDead(row, nowMillis);
    if (dead && hidesNothing(row) && areOfThePast(row, nowMillis)) {
      return Fate.DROP;
    }
    if (hasBytesToStrip(row, nowMillis)) {
      return Fate.STRIP;
    }
    return dead && reapableFromMillis(row) <= nowMillis ? Fate.REAP : Fate.KEEP;
  }

  /** Whether nothing lives in the row, by any node's clock. */
  public boolean isDead(Row row, long nowMillis) {
    for (int i = 0; i < row.count(); i++) {
      if (!isDead(row.sibling(i), nowMillis)) {
        return false;
      }
    }
    return true;
  }

  private boolean isDead(Sibling sibling, long nowMillis) {
    return sibling.form() == Sibling.Form.TOMBSTONE || hasExpired(sibling, nowMillis);
  }

  /** The head of a collection stays as it is until a write has deleted its elements. */
  private boolean hasExpired(Sibling sibling, long nowMillis) {
    return !sibling.isCollection()
        && sibling.form() != Sibling.Form.TOMBSTONE
        && sibling.expiryMillis() != Sibling.NO_EXPIRY
        && sibling.expiryMillis() <= nowMillis - toleranceMillis;
  }

  boolean hasBytesToStrip(Row row, long nowMillis) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).hasValue() && hasExpired(row.sibling(i), nowMillis)) {
        return true;
      }
    }
    return false;
  }

  /** The row without the bytes of expired values; the same object if there are none. */
  public Row stripped(Row row, long nowMillis) {
    if (!hasBytesToStrip(row, nowMillis)) {
      return row;
    }
    List<Sibling> siblings = new ArrayList<>(row.count());
    for (Sibling s : row.siblings()) {
      siblings.add(s.hasValue() && hasExpired(s, nowMillis) ? s.stripped() : s);
    }
    return new Row(row.context(), List.copyOf(siblings)).knowing(row.elements());
  }

  /**
   * Whether the context covers nothing but the row's own siblings: as many dots of each actor as it
   * has siblings here. Then the row has overwritten no write, and none comes back when it goes.
   */
  static boolean hidesNothing(Row row) {
    VersionVector context = row.context();
    for (int i = 0; i < context.size(); i++) {
      long actor = context.actorAt(i);
      long siblings = row.siblings().stream().filter(s -> s.actor() == actor).count();
      if (siblings != context.counterAt(i)) {
        return false;
      }
    }
    return row.elements().isEmpty();
  }

  /**
   * Whether all its siblings have expired, rather than been deleted, and none was written only just
   * now with an expiry already past: that one may still be on its way to its owners.
   */
  private boolean areOfThePast(Row row, long nowMillis) {
    return row.siblings().stream().allMatch(s -> hasExpired(s, nowMillis))
        && HybridClock.millisOf(row.latestTime()) <= nowMillis - toleranceMillis;
  }

  /** No row without values has anything but {@link Fate#KEEP} for its fate before this time. */
  long dueMillis(Row bare) {
    return hasOnlyExpired(bare) && hidesNothing(bare) ? 0 : reapableFromMillis(bare);
  }

  /** The time from which a dead row that hides something may be reaped. */
  private long reapableFromMillis(Row row) {
    long writtenMillis = HybridClock.millisOf(row.latestTime());
    long from = writtenMillis + (hasOnlyExpired(row) ? floorMillis : graceMillis);
    for (int i = 0; i < row.count(); i++) {
      Sibling sibling = row.sibling(i);
      if (sibling.form() != Sibling.Form.TOMBSTONE) {
        from = Math.max(from, sibling.expiryMillis() + floorMillis);
      }
    }
    return from;
  }

  private static boolean hasOnlyExpired(Row row) {
    for (int i = 0; i < row.count(); i++) {
      if (row.sibling(i).form() == Sibling.Form.TOMBSTONE) {
        return false;
      }
    }
    return row.count() > 0;
  }
}
