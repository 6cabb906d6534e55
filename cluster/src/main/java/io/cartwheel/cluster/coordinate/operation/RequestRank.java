package io.cartwheel.cluster.coordinate.operation;

import static io.cartwheel.cluster.coordinate.operation.CoordinatorSettings.NANOS_PER_MILLI;

import io.cartwheel.cluster.message.ReservationMessages.KeepRank;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the place in line of a plain read or write that has been sent back from a lock. A hot key
 * is free only for the instant between two holders. Over long links a request is mostly on its way
 * then, and it needs such an instant at several owners. So all owners hold off the attempts that
 * are younger than the request, until the request has ended. On the shard's loop only.
 *
 * <p>An owner that has missed the rank can grant its lock to an attempt that the others hold off,
 * and then the request and the attempt wait for each other. A rank therefore has a <em>term</em>,
 * after which the request goes to the end of the line. Each term is twice as long as the last, so
 * that one of them outlasts any line of older attempts.
 */
@NullMarked
public final class RequestRank {
  /** The rank covers a request's first keys, up to about this size. */
  private static final int MAX_BYTES = 256 << 10;

  private static final int KEY_BYTES = 256;

  /** The owners are told again so many times within the timeout of their hold. */
  private static final int RENEWALS = 4;

  private final RequestShard shard;
  private final List<Key> keys;
  private final int holdMillis;

  /** The nodes that know the present age; empty while the request has no rank. */
  private final Set<NodeName> told = new LinkedHashSet<>();

  private long age;
  private long termNanos;
  private long termEndNanos;
  private long renewalNanos;

  /**
   * @param entries of one partition
   * @param timeoutMillis the request's, after which the owners drop a rank that is not renewed
   */
  public RequestRank(RequestShard shard, List<? extends EntryId> entries, long timeoutMillis) {
    this.shard = shard;
    this.keys = firstKeys(entries);
    this.holdMillis = (int) Math.min(timeoutMillis, Integer.MAX_VALUE);
    this.termNanos = timeoutMillis * NANOS_PER_MILLI;
  }

  private static List<Key> firstKeys(List<? extends EntryId> entries) {
    List<Key> keys = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < entries.size() && bytes < MAX_BYTES; i++) {
      keys.add(Key.of(entries.get(i)));
      bytes += (long) KEY_BYTES + entries.get(i).key().length;
    }
    return keys;
  }

  /** The request has been sent back from a lock, and is about to ask again. */
  public void keep() {
    Owners owners = shard.ring().ownersOf(keys.get(0));
    if (missesLink(owners)) {
      return;
    }
    long now = shard.time().nanos();
    if (!told.isEmpty() && now >= termEndNanos) {
      release();
      termNanos *= 2;
    }
    if (told.isEmpty()) {
      age = shard.hybrid().tick();
      termEndNanos = now + termNanos;
    } else if (now < renewalNanos) {
      return;
    }
    renewalNanos = now + holdMillis * NANOS_PER_MILLI / RENEWALS;
    owners.committed().stream().filter(shard.reachable()).forEach(told::add);
    told.addAll(owners.fallbacksInUse(shard.reachable()));
    tell(holdMillis);
  }

  /** An owner that only this gateway cannot reach would miss the rank in every term. */
  private boolean missesLink(Owners owners) {
    return owners.committed().stream()
        .filter(shard.reachable().negate())
        .anyMatch(shard.health()::isReachedByMembers);
  }

  /** The request has ended. */
  public void release() {
    tell(0);
    told.clear();
  }

  private void tell(int millis) {
    Owners owners = shard.ring().ownersOf(keys.get(0));
    List<Key> named = millis == 0 ? List.of() : keys;
    for (NodeName node : told) {
      shard
          .calls()
          .tell(
              node, id -> new KeepRank(id, owners.partition(), owners.epoch(), named, age, millis));
    }
  }
}
