package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.SiteMessages.Done;
import io.cartwheel.cluster.message.SiteMessages.Ship;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An unbroken stream of one replica's changes to one node of another site. Once a repair that began
 * with the stream has ended, that site has all that the replica holds, except for the open batches.
 * Any failure is a <em>gap</em>: the feed drops its rows and ends, and a new one takes its place.
 *
 * <p>A short edit changes a large row faster than any link can carry its states. So the row is
 * deferred while an earlier state is in flight, or the budget has no room for it. Its batch waits
 * and takes in later changes, so that those of one step still arrive together. On the shard's loop
 * only.
 */
final class PartitionFeed {
  /** A batch that waits polls, because room can become free at any shard. */
  private static final int POLL_MILLIS = 10;

  private final ShardPorts ports;
  private final SiteMetrics metrics;
  private final int partition;
  private final NodeName target;
  private final SiteCalls calls;
  private final ThirdSiteRows skipped = new ThirdSiteRows();

  /** Not yet acknowledged, the oldest first. */
  private final Set<FeedBatch> open = new LinkedHashSet<>();

  private @Nullable FeedBatch filling;

  /** Whether the batch that is filling has been flushed, and waits for its deferred rows. */
  private boolean isFillingLate;

  private long vouchedTime;
  private boolean isRepaired;
  private boolean isRepairing;
  private long repairDueNanos;

  PartitionFeed(ShardPorts ports, SiteMetrics metrics, int partition, NodeName target) {
    this.ports = ports;
    this.metrics = metrics;
    this.partition = partition;
    this.target = target;
    this.calls = new SiteCalls(ports.shard(), this::onGap);
  }

  int partition() {
    return partition;
  }

  NodeName target() {
    return target;
  }

  ThirdSiteRows skipped() {
    return skipped;
  }

  /** Queues a changed row for {@link #flush}, in place of an earlier state of its entry. */
  void add(KeyedRow row) {
    if (filling == null) {
      filling = new FeedBatch(ports.budget(), ports.shard().hybrid().now(), vouchedTime);
    }
    add(filling, row);
  }

  private void add(FeedBatch batch, KeyedRow row) {
    if (isEnded()) {
      return;
    }
    open.add(batch);
    if (!tryAdd(batch, row)) {
      end();
    }
  }

  private boolean tryAdd(FeedBatch batch, KeyedRow row) {
    if (!FeedBatch.isLarge(row)) {
      return batch.tryPut(row);
    }
    // A deferred row waits for its turn, or a busy key would get all room that becomes free.
    boolean mustWait = batch.isDeferred(row.entry()) || isInFlight(row.entry());
    return (!mustWait && batch.tryPut(row)) || batch.tryDefer(row);
  }

  private boolean isInFlight(EntryId entry) {
    return open.stream().anyMatch(batch -> batch.hasInFlight(entry));
  }

  /** Sends the queued rows as one batch; only between steps, so that each arrives whole. */
  void flush() {
    if (filling != null && !isFillingLate) {
      isFillingLate = true;
      advance(filling, () -> {});
    }
  }

  /** Sends rows that a repair has found. */
  void ship(List<KeyedRow> rows, long readTime, Runnable stored) {
    FeedBatch batch = new FeedBatch(ports.budget(), readTime, vouchedTime);
    rows.forEach(row -> add(batch, row));
    metrics.repairedRows.inc(isEnded() ? 0 : rows.size());
    advance(batch, stored);
  }

  /** Takes the next step until the other site has all rows of the batch; between steps only. */
  private void advance(FeedBatch batch, Runnable stored) {
    if (isEnded()) {
      return;
    }
    Runnable again = () -> advance(batch, stored);
    FeedBatch.Deferred next = batch.firstDeferred();
    if (next == null) {
      finish(batch, stored);
    } else if (isInFlight(next.entry())) {
      ports.fairQueue().leave(batch);
      ports.shard().loop().schedule(POLL_MILLIS, again);
    } else if (tryTakeRoom(batch, next.heapBytes())) {
      load(batch, next, again);
    } else if (batch.hasLargeRow()) {
      // Its large rows may never fit together, and must not keep their room while they wait.
      send(batch, again);
    } else {
      ports.shard().loop().schedule(POLL_MILLIS, again);
    }
  }

  /** A batch takes one turn for all its rows. */
  private boolean tryTakeRoom(FeedBatch batch, long bytes) {
    if (!batch.hasLargeRow()) {
      return ports.fairQueue().tryTake(batch, bytes);
    }
    ports.fairQueue().leave(batch);
    return ports.budget().take(bytes);
  }

  /** For a batch without deferred rows. It is empty if those have been purged meanwhile. */
  private void finish(FeedBatch batch, Runnable stored) {
    ports.fairQueue().leave(batch);
    Runnable close =
        () -> {
          open.remove(batch);
          stored.run();
        };
    if (batch.isEmpty()) {
      stopFilling(batch);
      close.run();
    } else {
      send(batch, close);
    }
  }

  /** Reads a deferred row, for which room has been taken. */
  private void load(FeedBatch batch, FeedBatch.Deferred wanted, Runnable then) {
    EntryId entry = wanted.entry();
    ports
        .replica()
        .rows(ports.shard().index())
        .read(
            entry,
            current -> {
              ports.budget().giveBack(wanted.heapBytes());
              if (batch.forgetDeferred(entry) && !current.row().isEmpty()) {
                add(batch, new KeyedRow(entry, current.row()));
              }
              ports.shard().loop().execute(then);
            });
  }

  private void send(FeedBatch batch, Runnable acknowledged) {
    stopFilling(batch);
    List<KeyedRow> rows = batch.beginFlight();
    long bytes = rows.stream().mapToLong(KeyedRow::sizeBytes).sum();
    metrics.sentRows.inc(rows.size());
    metrics.sentBytes.inc(bytes);
    calls.ask(
        target,
        id -> new Ship(id, partition, batch.readTime, rows),
        bytes,
        Done.class,
        done -> {
          batch.dropRows();
          acknowledged.run();
        });
  }

  private void stopFilling(FeedBatch batch) {
    if (batch.equals(filling)) {
      filling = null;
      isFillingLate = false;
    }
  }

  <R extends Message.Reply> void ask(
      LongFunction<Message> question, Class<R> expected, Consumer<R> answer) {
    calls.ask(target, question, 0, expected, answer);
  }

  /** The replica holds every write that its site acknowledged before this hybrid time. */
  void vouch(long time) {
    vouchedTime = Math.max(vouchedTime, time);
  }

  /** The other site has every write acknowledged before this hybrid time; 0 if unknown. */
  long watermark() {
    if (!isRepaired()) {
      return 0;
    }
    return skipped.limit(open.isEmpty() ? vouchedTime : open.iterator().next().vouchedBefore);
  }

  boolean isRepaired() {
    return isRepaired && !isEnded();
  }

  boolean isRepairing() {
    return isRepairing && !isEnded();
  }

  boolean needsRepair() {
    return !isRepairing
        && !isEnded()
        && (isRepairDue() || skipped.needRepair(ports.shard().hybrid().now()));
  }

  private boolean isRepairDue() {
    return !isRepaired || ports.shard().nanos() - repairDueNanos >= 0;
  }

  /** Returns what to run when the repair is complete. */
  Runnable beginRepair() {
    isRepairing = true;
    boolean isScheduled = isRepairDue();
    long begunTime = ports.shard().hybrid().tick();
    return () -> {
      // Trees leave tombstones out, so the first repair misses a deleted value that is still on its
      // way there. The second comes when no such row is accepted any more.
      long pauseMillis = isRepaired ? ports.repairIntervalMillis() : ports.maxRowAgeMillis();
      if (isScheduled) {
        repairDueNanos = ports.shard().nanos() + TimeUnit.MILLISECONDS.toNanos(pauseMillis);
      }
      skipped.onDelivered(begunTime);
      isRepairing = false;
      isRepaired = true;
    };
  }

  boolean isEnded() {
    return calls.isClosed();
  }

  void end() {
    calls.fail();
  }

  private void onGap() {
    metrics.gaps.inc();
    open.forEach(ports.fairQueue()::leave);
    open.forEach(FeedBatch::dropAll);
    open.clear();
  }
}
