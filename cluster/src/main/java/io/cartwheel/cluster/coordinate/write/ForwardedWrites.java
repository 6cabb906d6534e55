package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.HybridClock;
import java.util.HashSet;
import java.util.List;

/**
 * The writes that peers forward to this shard. Each attempt is executed once, here or at an owner
 * that comes before this node, or it is refused with a reason. It is always answered. On the
 * shard's loop only.
 */
public final class ForwardedWrites {
  private final RequestShard shard;
  private final WriteTurns writes;
  private final Update.Decoder decoder;
  private final RecentAttempts recentSmall;

  /** Attempts with large values: they may arrive later, and there are few. */
  private final RecentAttempts recentLarge;

  private final Replies replies;

  private boolean stopped;

  public ForwardedWrites(RequestShard shard, WriteTurns writes, Update.Decoder decoder) {
    this.shard = shard;
    this.writes = writes;
    this.decoder = decoder;
    CoordinatorSettings settings = shard.settings();
    ByteBudget room = settings.limits().rooms().answers();
    this.recentSmall = new RecentAttempts(shard.settings().requestTimeoutNanos(), room);
    long mostMillis = settings.requestTimeoutMillis(settings.rowLimitBytes());
    this.recentLarge = new RecentAttempts(mostMillis * CoordinatorSettings.NANOS_PER_MILLI, room);
    this.replies = new Replies(shard);
  }

  /**
   * Refuses all further attempts: a write that is stamped here, when no other owner will hear of it
   * in time, would be a sibling of what is written elsewhere.
   */
  public void stop() {
    stopped = true;
  }

  /** A peer forwards a client's write. */
  public void onForward(NodeName from, Message.Forward forward) {
    Write write = forward.write();
    boolean isSmall = CoordinatorSettings.transferMillis(forward.update().length) == 0;
    RecentAttempts recent = isSmall ? recentSmall : recentLarge;
    if (recent.find(write, shard.time().nanos(), ended -> reply(from, forward.id(), ended))) {
      return;
    }
    if (stopped) {
      reply(from, forward.id(), Ended.refused(Outcome.NOT_SERVING));
      return;
    }
    if (recent.isFull()) {
      shard.metrics().busy.inc();
      reply(from, forward.id(), Ended.refused(Outcome.BUSY));
      return;
    }
    PartitionTable table = shard.ring().table();
    if (table != null && forward.partition() >= table.partitions()) {
      reply(from, forward.id(), Ended.refused(Outcome.NOT_SERVING));
      return;
    }
    if (table != null && forward.epoch() < table.epochOf(forward.partition())) {
      PartitionTable.Entry entry = table.entry(forward.partition());
      reply(from, new Message.StaleEpoch(forward.id(), forward.partition(), entry));
      return;
    }
    PendingWrite pending = pendingOf(forward);
    recent.add(write, pending, shard.time().nanos());
    Replies.Room room = newReplyRoom();
    pending.forwardedBy(from, forward.id(), room);
    pending.answerThrough(
        ended -> replies.send(from, ended.toMessage(forward.id(), shard.hybrid()), room));
    if (table == null) {
      pending.end(Ended.refused(Outcome.NOT_SERVING));
    } else if (forward.epoch() > table.epochOf(forward.partition())) {
      shard.ring().ask(from, forward.partition());
      // In a moment this node knows what it is. Another one must not stamp in its stead.
      pending.end(Ended.refused(Outcome.BUSY));
    } else if (!pending.isKnown()) {
      pending.end(Ended.refused(Outcome.NOT_SERVING));
    } else if (writes.admit(pending)) {
      passOnOrEnqueue(forward, pending, table);
    }
  }

  private void passOnOrEnqueue(
      Message.Forward forward, PendingWrite pending, PartitionTable table) {
    if (!belong(pending.entries(), forward.partition(), table)) {
      pending.end(Ended.refused(Outcome.NOT_SERVING));
      return;
    }
    int copies = Integer.MAX_VALUE;
    for (EntryId entry : pending.entries()) {
      copies = Math.min(copies, shard.ring().keyspaces().of(entry.key()).n());
    }
    Owners owners = shard.ring().owners(forward.partition(), copies);
    if (!owners.prefer(shard.self())) {
      pending.end(Ended.refused(Outcome.NOT_SERVING));
      return;
    }
    boolean isForFirst = !forward.write().retry() && pending.update().place() == Update.ANY_PLACE;
    NodeName earlier = isForFirst ? owners.reachableBefore(shard.coordinators(owners)) : null;
    if (earlier == null || forward.relayed()) {
      pending.isFirstInReach = isForFirst && earlier == null;
      writes.enqueue(pending);
    } else if (replies.size() > 0) {
      // Its reply might find no way back, and nobody could ask for it again.
      pending.end(Ended.refused(Outcome.BUSY));
    } else {
      new Relay(shard, writes, pending).start(earlier, owners);
    }
  }

  /**
   * Whether there are entries, all distinct and in the partition; a node like this one sends no
   * others.
   */
  private static boolean belong(
      List<? extends EntryId> entries, int partition, PartitionTable table) {
    for (EntryId entry : entries) {
      if (table.partitionOf(entry) != partition) {
        return false;
      }
    }
    return entries.size() == 1
        || (!entries.isEmpty() && new HashSet<>(entries).size() == entries.size());
  }

  /** The write as it arrived; its update is null if the bytes cannot be decoded. */
  private PendingWrite pendingOf(Message.Forward forward) {
    Write write = forward.write();
    long nowMillis = shard.hybrid().nowMillis();
    long leftMillis = HybridClock.millisOf(write.deadline()) - nowMillis;
    long ageMillis = nowMillis - HybridClock.millisOf(write.firstSent());
    // A sender that was held up still waits for at least as long as the attempt lasts.
    long answerMillis =
        Math.max(
            shard.settings().requestTimeoutMillis(forward.update().length) - Math.max(0, ageMillis),
            leftMillis);
    Update update;
    try {
      update = decoder.decode(forward.update());
    } catch (IllegalArgumentException notOurs) {
      // The peer runs another version; it is told that this node does not execute the write.
      update = null;
    }
    return new PendingWrite(
        write,
        forward.entries(),
        update,
        shard.time().machineNanos() + leftMillis * CoordinatorSettings.NANOS_PER_MILLI,
        shard.time().nanos()
            + answerMillis * CoordinatorSettings.NANOS_PER_MILLI
            - shard.settings().earlyNanos());
  }

  /**
   * Answers if there is room. If not, the message was a duplicate, and another answer is on its
   * way.
   */
  private void reply(NodeName to, long id, Ended ended) {
    Replies.Room room = newReplyRoom();
    if (room.take(ended.reply())) {
      replies.send(to, ended.toMessage(id, shard.hybrid()), room);
    }
  }

  private void reply(NodeName to, Message message) {
    replies.send(to, message, newReplyRoom());
  }

  private Replies.Room newReplyRoom() {
    return new Replies.Room(shard.settings().limits().rooms().replies());
  }

  /** Forgets attempts that nobody will ask about again. */
  public void forget() {
    recentSmall.forget(shard.time().nanos());
    recentLarge.forget(shard.time().nanos());
  }

  /** Answers that have not been sent yet. */
  public int size() {
    return replies.size();
  }
}
