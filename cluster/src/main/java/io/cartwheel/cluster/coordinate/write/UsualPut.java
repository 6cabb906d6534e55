package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite.Stage;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Minter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The usual write: it overwrites one key, nothing else is under way for that, this node is its
 * first owner, current, and has the row at hand, and all other owners can be reached, or enough of
 * them and nobody who could stand in for the others. Such a write is stamped at once, and then only
 * counted. It sends nothing and has no timer: {@link UsualPuts} does that for many together.
 *
 * <p>If another owner has forwarded the write, that owner gets the row only when this node has
 * stored it, and with it the answer: once it has stored the row too, two have, and it need not wait
 * to hear so.
 */
final class UsualPut {
  /** How many have stored a write when this node and the owner that has forwarded it have. */
  private static final int WITH_ANSWERER = 2;

  final PendingWrite write;
  final Key key;
  final Owners owners;
  final Row before;
  final Row after;

  /** Whether this node acknowledges the row only once it is on the disk here. */
  final boolean isToBeSynced;

  /** The owner that gets the answer with the row, or null. */
  final @Nullable NodeName answerer;

  /** A bit for each owner that cannot be reached, by its place; this node keeps the row for it. */
  final long away;

  private final int needed;

  /** A bit for each other owner that has stored the row, by its place among them all. */
  private long storedAt;

  private boolean hasAnswererStored;

  /** Goes on if something was out of the ordinary. */
  @Nullable StampedWrites successor;

  private UsualPut(
      PendingWrite write, Owners owners, long away, Keyspace keyspace, Row before, Row after) {
    this.write = write;
    this.key = Key.of(write.entries().get(0));
    this.owners = owners;
    this.away = away;
    this.before = before;
    this.after = after;
    this.needed = needed(write, owners, keyspace);
    this.isToBeSynced = PutRow.isToBeSynced(keyspace);
    NodeName forwarder = write.forwarder();
    boolean answersSoon = needed <= WITH_ANSWERER && !isToBeSynced;
    int place = answersSoon && forwarder != null ? owners.committed().indexOf(forwarder) : -1;
    this.answerer = place >= 0 && !isAway(place) ? forwarder : null;
  }

  private static int needed(PendingWrite write, Owners owners, Keyspace keyspace) {
    return keyspace.quorums(owners.copies()).w(write.write().w());
  }

  /**
   * The time, read once for some writes that are stamped one after the other.
   *
   * @param hybrid as {@link HybridClock#now}
   * @param expiryMillis by which expiry is judged
   */
  record Present(long hybrid, long machineNanos, long expiryMillis) {
    static Present of(RequestShard shard) {
      HybridClock clock = shard.hybrid();
      return new Present(clock.now(), shard.time().exactMachineNanos(), clock.expiry().nowMillis());
    }
  }

  /**
   * Stamps the write and stages its row, if it is a usual one.
   *
   * @param write for whose key no other write waits or is being stamped
   * @param owners of the key: this node is the first, and all may store a value that are not away
   * @param away a bit for each owner that cannot be reached and has no stand-in, by its place
   * @return null if nothing has been done
   */
  static @Nullable UsualPut stamp(
      RequestShard shard, PendingWrite write, Owners owners, long away, Present present) {
    Write asked = write.write();
    if (asked.kind() != Write.Kind.PLAIN
        || asked.retry()
        || write.needsRead()
        || present.machineNanos > write.refusedAfterNanos()
        || !(write.entries().get(0) instanceof Key key)
        || !shard.freshness().isCurrent(owners.partition())) {
      return null;
    }
    StoredRow own = shard.rows().latestVersions(key);
    if (own == null || own.row().holds(asked.request())) {
      return null;
    }
    Row before = own.row();
    // The disk may remember something later than an attempt when the process does not.
    if (Math.max(present.hybrid, before.latestTime()) > asked.deadline()) {
      return null;
    }
    Keyspace keyspace = shard.ring().keyspaces().of(key.bytes());
    if (away != 0 && owners.copies() - Long.bitCount(away) < needed(write, owners, keyspace)) {
      return null;
    }
    Update.Change.Put put = decide(write, before, keyspace, present.expiryMillis);
    if (put == null) {
      return null;
    }
    Minter.NewValue value =
        new Minter.NewValue(put.value(), put.type(), put.expiryMillis(), asked.request(), false);
    long time = shard.hybrid().stepAfter(before.latestTime());
    StoredRow after = shard.minter().overwrite(own, value, time);
    write.stage = Stage.STAMPED;
    shard.rows().replace(key, own, after);
    return new UsualPut(write, owners, away, keyspace, before, after.row());
  }

  /** The value that the write puts there; null if it is not so simple. */
  private static Update.Change.@Nullable Put decide(
      PendingWrite write, Row before, Keyspace keyspace, long nowMillis) {
    boolean newest = keyspace.conflicts() == Keyspace.Conflicts.NEWEST;
    List<Reading> current = List.of(Reading.of(before, newest, nowMillis));
    Update.Decision decision = write.update().decide(current, nowMillis);
    if (decision.changes().get(0) instanceof Update.Change.Put put
        && write.onDecided(decision.reply())) {
      write.onStamped(current, decision, nowMillis);
      return put;
    }
    return null;
  }

  /** About how many bytes its key and row take. */
  long sizeBytes() {
    return key.bytes().length + after.sizeBytes() + write.reply().length;
  }

  /** The row as an owner gets it; with the answer only once it has been stored here. */
  Message.NewRow newRow(boolean withAnswer, HybridClock clock) {
    return new Message.NewRow(
        key,
        owners.epoch(),
        after,
        withAnswer ? write.successFor(storedBy(WITH_ANSWERER), clock) : null);
  }

  /** Whether the owner at this place cannot be reached. */
  boolean isAway(int place) {
    return (away & 1L << place) != 0;
  }

  /** Another owner has stored the row. */
  void onStoredAt(NodeName owner) {
    storedAt |= 1L << owners.committed().indexOf(owner);
    hasAnswererStored |= owner.equals(answerer);
  }

  /** As {@link Replication#resume} wants it. */
  long storedAt() {
    return storedAt;
  }

  /** Whether all other owners have stored the row, but for those that are away. */
  boolean isEverywhere() {
    return Long.bitCount(storedAt | away) == owners.copies() - 1;
  }

  /** Ends the write if enough owners have stored its row; this node has. */
  void answerIfMet() {
    int stored = 1 + Long.bitCount(storedAt);
    if (write.awaitsOwners() && answerer == null && stored >= needed) {
      write.end(storedBy(stored));
    } else if (write.awaitsOwners() && hasAnswererStored) {
      write.endKnown(storedBy(WITH_ANSWERER));
    }
  }

  private Ended storedBy(int count) {
    return Ended.stored(write.reply(), count, needed);
  }
}
