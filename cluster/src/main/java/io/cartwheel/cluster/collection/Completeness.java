package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.HybridClock;

/**
 * Up to when a coordinator has the elements of the writes that its heads tell of. Hints and repair
 * move rows one by one, so a head can arrive long before its elements. All times are hybrid.
 *
 * @param members how many nodes the cluster has
 * @param absent how many of them are unreachable; {@link #UNKNOWN} unless the others are in sync
 * @param syncedTime every replica has this cluster's writes up to this time
 * @param receivedTime this cluster has the writes of all other sites up to this time
 */
public record Completeness(int members, int absent, long syncedTime, long receivedTime) {
  public static final int UNKNOWN = Integer.MAX_VALUE;

  /** Nothing is in transit. */
  public static final Completeness FULL = upTo(Long.MAX_VALUE);

  /** Several times the lag of a working link. */
  private static final long CURRENT_MILLIS = 2_000;

  /** The same time for all keyspaces. */
  public static Completeness upTo(long time) {
    return new Completeness(0, 0, time, time);
  }

  /** With another {@link #receivedTime}. */
  public Completeness receivedUpTo(long time) {
    return time == receivedTime ? this : new Completeness(members, absent, syncedTime, time);
  }

  /** A read of this keyspace finds every acknowledged write up to this time. */
  public long timeIn(Keyspace keyspace) {
    boolean hasNoFallbacks = members <= keyspace.n();
    boolean findsAll =
        absent < keyspace.w()
            || (hasNoFallbacks && keyspace.r() + keyspace.w() > members)
            || keyspace.consistency() == Consistency.LINEARIZABLE;
    return findsAll ? receivedTime : Math.min(syncedTime, receivedTime);
  }

  /** Whether nothing but the writes of the last moments can be in transit. */
  public boolean isCurrentIn(Keyspace keyspace, long nowMillis) {
    return HybridClock.millisOf(timeIn(keyspace)) >= nowMillis - CURRENT_MILLIS;
  }
}
