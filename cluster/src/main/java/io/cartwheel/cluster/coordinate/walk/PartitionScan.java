package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.ReadTracker;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.NoLiveKeys;
import io.cartwheel.cluster.message.Message.ScanIfLive;
import io.cartwheel.cluster.message.Message.Scanned;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.cluster.shard.Calls;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks R owners of one partition for a page of the same range.
 *
 * <p>An owner without live keys only says so, which makes a partition of tombstones as cheap as an
 * empty one. If another owner sends rows, the first is asked again for its page, because its
 * tombstones may supersede those rows.
 */
final class PartitionScan extends Operation implements Calls.TimedAnswer {
  /** A node that serves too many scans at once is done with some of them after this long. */
  private static final long BUSY_NANOS = 5 * NANOS_PER_MILLI;

  /**
   * @param to exclusive; within the partition
   * @param limit how many keys to ask for
   */
  record Range(int database, StorageKey from, StorageKey to, int limit) {}

  private final Owners owners;
  private final Range range;
  private final long begunMachineNanos;
  private long deadlineNanos;
  private final Runnable done;
  private final ReadTracker tracker;
  private final Scanned[] pages;

  /** The owners whose answer so far is {@link NoLiveKeys}. */
  private final List<NodeName> withoutLiveKeys = new ArrayList<>();

  private boolean needsTombstones;
  private boolean moved;
  private boolean isEnough;

  PartitionScan(
      RequestShard shard,
      Owners owners,
      Quorum needed,
      Range range,
      long deadlineNanos,
      Runnable done) {
    super(shard);
    this.owners = owners;
    this.range = range;
    this.begunMachineNanos = shard.time().machineNanos();
    this.deadlineNanos = deadlineNanos;
    this.done = done;
    this.tracker =
        new ReadTracker(
            owners.selfFirst().subList(0, owners.copies()),
            needed,
            node -> shard.reports().isCurrent(owners.partition(), node));
    this.pages = new Scanned[tracker.candidates().size()];
  }

  Range range() {
    return range;
  }

  /** Whether the partition's entry has changed, so that it must be asked again. */
  boolean hasMoved() {
    return moved;
  }

  /** Whether it ended with as many answers as it needs. */
  boolean isEnough() {
    return isEnough;
  }

  int answered() {
    return tracker.answered();
  }

  int needed() {
    return tracker.quorum().size();
  }

  List<Scanned> pages() {
    List<Scanned> answered = new ArrayList<>();
    for (Scanned page : pages) {
      if (page != null) {
        answered.add(page);
      }
    }
    return answered;
  }

  void step() {
    for (NodeName node = next(); node != null; node = next()) {
      ask(node);
    }
    if (isEnded()) {
      return;
    }
    isEnough = tracker.isEnough(reachable());
    if (isEnough) {
      finish();
    } else {
      setTimer(
          Math.min(shard.settings().replicaTimeoutNanos(), deadlineNanos - shard.time().nanos()));
    }
  }

  private @Nullable NodeName next() {
    return isEnded() ? null : tracker.next(reachable());
  }

  private void ask(NodeName node) {
    tracker.onAsked(node, shard.time().nanos());
    if (call(node, this, this::request) == 0) {
      tracker.onFailed(node);
    }
  }

  private Message request(long id) {
    Message.Scan scan =
        new Message.Scan(
            id,
            owners.partition(),
            owners.epoch(),
            range.database,
            range.from,
            range.to,
            range.limit);
    return needsTombstones || shard.ring().clusterVersion() < ScanIfLive.SINCE
        ? scan
        : new ScanIfLive(scan, shard.hybrid().expiry().nowMillis());
  }

  private void onAnswer(NodeName from, boolean isCurrent) {
    shard.reports().onTold(owners.partition(), from, isCurrent);
    tracker.onAnswered(from, isCurrent);
    if (needsTombstones) {
      // Withdraws their answers, and lets them be asked again.
      withoutLiveKeys.forEach(tracker::onFailed);
      withoutLiveKeys.forEach(tracker::onReachable);
      withoutLiveKeys.clear();
    }
    step();
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof Scanned page && page.until().compareTo(range.from) > 0) {
      pages[tracker.candidates().indexOf(from)] = page;
      needsTombstones |= !page.rows().isEmpty();
      onAnswer(from, page.current());
      return;
    }
    if (reply instanceof NoLiveKeys none) {
      withoutLiveKeys.add(from);
      onAnswer(from, none.current());
      return;
    }
    if (reply instanceof Message.StaleEpoch stale) {
      shard.ring().learn(stale.partition(), stale.entry());
      if (shard.ring().epochOf(owners.partition()) != owners.epoch()) {
        moved = true;
        finish();
        return;
      }
    }
    tracker.onFailed(from);
    step();
    if (reply instanceof Message.Overloaded && from.equals(shard.self())) {
      // Others may be asked in its place; where there are none, it soon has room again.
      setTimer(BUSY_NANOS);
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    closeCall(id);
    tracker.onFailed(peer);
    step();
  }

  @Override
  protected void onReachable(NodeName peer) {
    tracker.onReachable(peer);
    step();
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    tracker.onTimeout(now - shard.settings().replicaTimeoutNanos());
    if (now >= deadlineNanos) {
      tracker.onTimeout(now);
      isEnough = tracker.hasMet(tracker.quorum());
      if (!isEnough) {
        deadlineNanos =
            shard.time().deadlineAfter(deadlineNanos, begunMachineNanos, needed(), false);
      }
      if (isEnough || now >= deadlineNanos) {
        finish();
        return;
      }
    }
    if (!tracker.mayYetAnswer(reachable()) && !tracker.isEnough(reachable())) {
      tracker.askAgain();
    }
    step();
  }

  private void finish() {
    end();
    done.run();
  }
}
