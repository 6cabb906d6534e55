package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.version.HybridClock;

/**
 * Up to when a coordinator has the elements of the writes that its heads tell of. Hints and repair
 * move rows one by one, and commit records in slices, so a head can arrive long before its
 * elements. All times are hybrid.
 *
 * <p>An acknowledged write is on W nodes. If fewer than W members are unreachable, or own its key
 * and lag, it is on a node that has passed it on to every owner that is in sync.
 *
 * @param members how many nodes the cluster has
 * @param absent how many of them are unreachable; any of those may hold hints of any key
 * @param lag what the reachable members report
 * @param syncedTime every replica has this cluster's writes up to this time
 * @param receivedTime this cluster has the writes of all other sites up to this time
 */
public record Completeness(
    int members, int absent, PartitionLag lag, long syncedTime, long receivedTime) {
  /** Nothing is in transit. */
  public static final Completeness FULL = upTo(Long.MAX_VALUE);

  /** Several times the lag of a working link. */
  private static final long CURRENT_MILLIS = 2_000;

  /** The same time for all keys. */
  public static Completeness upTo(long time) {
    return new Completeness(0, 0, PartitionLag.NONE, time, time);
  }

  /** With another {@link #receivedTime}. */
  public Completeness receivedUpTo(long time) {
    return time == receivedTime ? this : new Completeness(members, absent, lag, syncedTime, time);
  }

  /** A read of this key finds every committed write up to this time. */
  public long timeOf(EntryId key, Keyspace keyspace) {
    return findsAll(key, keyspace) ? receivedTime : Math.min(syncedTime, receivedTime);
  }

  private boolean findsAll(EntryId key, Keyspace keyspace) {
    if (keyspace.isStrict()) {
      return true;
    }
    int lagging = lag.laggingNodes(key);
    // A read quorum must not consist of lagging owners and fallbacks alone.
    int tolerated = lagging == 0 ? keyspace.w() : Math.min(keyspace.w(), keyspace.r());
    return !lag.hasUndeliveredRecord(key)
        && (quorumsIntersect(keyspace) || absent + lagging < tolerated);
  }

  private boolean quorumsIntersect(Keyspace keyspace) {
    boolean hasNoFallbacks = members <= keyspace.n();
    return hasNoFallbacks && keyspace.r() + keyspace.w() > members;
  }

  /** Whether nothing but the key's writes of the last moments can be in transit. */
  public boolean isCurrent(EntryId key, Keyspace keyspace, long nowMillis) {
    return isRecent(timeOf(key, keyspace), nowMillis);
  }

  /** Whether the keyspace's keys are current once the reachable members have caught up. */
  public boolean canBecomeCurrent(Keyspace keyspace, long nowMillis) {
    return (quorumsIntersect(keyspace) || absent < keyspace.w())
        && isRecent(receivedTime, nowMillis);
  }

  private static boolean isRecent(long time, long nowMillis) {
    return HybridClock.millisOf(time) >= nowMillis - CURRENT_MILLIS;
  }
}
