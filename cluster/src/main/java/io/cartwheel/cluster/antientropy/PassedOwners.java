package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tells owners that writes have passed them over, so that they no longer consider themselves
 * current.
 *
 * <p>Once told, an owner is current again only after an exchange with this node, another owner.
 * That brings it everything stored here when the exchange begins, so until then it need not be told
 * of every write. It is still told again from time to time, because messages may be lost. A message
 * for which there is no room is sent a moment later.
 *
 * <p>An exchange may begin on one loop while a write is stored, and then reported, on the loop of
 * the partition's shard. No write is missed: either the exchange finds the row, or the report finds
 * that the exchange has begun.
 */
final class PassedOwners {
  private static final long AGAIN_NANOS = 100_000_000;
  private static final long NO_ROOM_MILLIS = 20;

  private record Passed(int partition, NodeName owner) {}

  /**
   * @param epoch of the partition when it was told
   * @param owed whether the message has not been sent yet, for lack of room
   */
  private record Told(long epoch, long nanos, boolean owed) {}

  private final List<Shard> shards;
  private final Clock clock;
  private final Map<Passed, Told> told =
      new TreeMap<>(Comparator.comparingInt(Passed::partition).thenComparing(Passed::owner));

  /**
   * @param shards of this node
   */
  PassedOwners(List<Shard> shards) {
    this.shards = List.copyOf(shards);
    this.clock = shards.get(0).clock();
  }

  /**
   * A write that passed over this owner has been stored here. On the loop of the partition's shard.
   *
   * @param isOwner whether this node is an owner too; if not, nobody compares with it, and it tells
   *     of every write
   */
  synchronized void tell(int partition, NodeName owner, long epoch, boolean isOwner) {
    Passed passed = new Passed(partition, owner);
    Told before = told.get(passed);
    long now = clock.monotonicNanos();
    if (before == null
        || !isOwner
        || before.epoch != epoch
        || (!before.owed && now - before.nanos >= AGAIN_NANOS)) {
      send(passed, epoch, now);
    }
  }

  private void send(Passed passed, long epoch, long nowNanos) {
    Shard shard = shards.get(Share.shardOf(passed.partition, shards.size()));
    boolean leaves =
        shard.send(passed.owner, new MergeMessages.PassedOver(0, passed.partition, epoch));
    Told now = new Told(epoch, nowNanos, !leaves);
    told.put(passed, now);
    if (!leaves) {
      shard.loop().schedule(NO_ROOM_MILLIS, () -> sendOwed(passed, now));
    }
  }

  private synchronized void sendOwed(Passed passed, Told owed) {
    if (owed.equals(told.get(passed))) {
      send(passed, owed.epoch, clock.monotonicNanos());
    }
  }

  /**
   * The owner has begun to compare the partition with this node, so it is told again of writes
   * stored from now on. From any thread, before anything is compared.
   */
  synchronized void onCompares(int partition, NodeName owner) {
    told.remove(new Passed(partition, owner));
  }

  /** The owner cannot be reached: it is no longer current, and knows it. From any thread. */
  synchronized void onUnreachable(NodeName owner) {
    told.keySet().removeIf(passed -> passed.owner.equals(owner));
  }
}
