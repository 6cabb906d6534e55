package io.cartwheel.cluster.coordinate.transaction.execute.context;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why an attempt has ended before it sent its record.
 *
 * @param key that it could not lock, fetch or validate; null if the cause concerns no single key
 * @param suspect a coordinator that the next attempt should pass over
 * @param refusal what the members are told if there is no further attempt
 * @param used the keys that a late attempt has read; else empty
 */
public record Abort(
    Cause cause,
    @Nullable Key key,
    @Nullable NodeName suspect,
    AttemptResult refusal,
    List<Key> used) {
  public enum Cause {
    /**
     * An older attempt wants one of its locks, or a member has rolled back or was abandoned: it
     * runs again at once.
     */
    RERUN,
    /** What it has read was overwritten: it runs again at once. */
    STALE,
    /** See {@code AttemptClock}: it runs again at once, and first locks all that it has read. */
    LATE,
    /** The running member scans, after others have changed keys: it goes to the next batch. */
    AFTER_CHANGES,
    /** An owner has not confirmed its reads or locks: it runs again at once, and locks first. */
    UNCONFIRMED,
    /** A node has failed or refused: it runs again for a while. */
    FAULT,
    /** It has waited too long for a lock. */
    LOCKED,
    /** A key is blocked: the members that need it are parked, and the others run again. */
    BLOCKED,
    /** It needs more memory than one attempt may take. */
    TOO_LARGE,
    /** The same for its only member, but it may fit once the writes of its key have arrived. */
    IN_TRANSIT,
    /** It needs the memory for a large attempt, which another one has. */
    AWAITS_MEMORY,
    /** It would store a value, and disks are low on space. */
    NO_SPACE,
    /** A member asks for a larger W than its keyspace, and too few nodes are reachable for that. */
    W_TOO_LARGE
  }

  public Abort(Cause cause, @Nullable Key key, @Nullable NodeName suspect, AttemptResult refusal) {
    this(cause, key, suspect, refusal, List.of());
  }

  public static Abort late(List<Key> used) {
    return new Abort(Cause.LATE, null, null, AttemptResult.NOT_SERVING, used);
  }

  public static Abort of(Cause cause) {
    return new Abort(cause, null, null, AttemptResult.NOT_SERVING);
  }

  public static Abort inTransit(Key key) {
    return new Abort(Cause.IN_TRANSIT, key, null, AttemptResult.NOT_SERVING);
  }

  public static Abort stale(Key key) {
    return new Abort(Cause.STALE, key, null, AttemptResult.NOT_SERVING);
  }
}
