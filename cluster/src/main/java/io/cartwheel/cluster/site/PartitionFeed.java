package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.KeyedRow;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.SiteMessages.Done;
import io.cartwheel.cluster.message.SiteMessages.Ship;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An unbroken stream of one replica's changes to one node of another site. Once a repair that began
 * with the stream has ended, that site has all that the replica holds, except for the open batches.
 * Any failure is a <em>gap</em>: the feed drops its rows and ends, and a new one takes its place.
 * On the shard's loop only.
 */
final class PartitionFeed {
  /** What a queued row takes on the heap besides its bytes. */
  private static final int OVERHEAD_BYTES = 160;

  private final class Batch {
    final long readTime;
    final long vouchedBefore = vouchedTime;
    final Map<EntryId, KeyedRow> rows = new LinkedHashMap<>();

    Batch(long readTime) {
      this.readTime = readTime;
    }
  }

  private final ShardPorts ports;
  private final SiteMetrics metrics;
  private final int partition;
  private final NodeName target;
  private final SiteCalls calls;
  private final ThirdSiteRows skipped = new ThirdSiteRows();

  /** Not yet acknowledged, the oldest first. */
  private final Set<Batch> open = new LinkedHashSet<>();

  private @Nullable Batch filling;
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
      filling = new Batch(ports.shard().hybrid().now());
    }
    add(filling, row);
  }

  private void add(Batch batch, KeyedRow row) {
    if (isEnded() || !ports.budget().take(heapBytes(row))) {
      end();
      return;
    }
    open.add(batch);
    KeyedRow earlier = batch.rows.put(row.entry(), row);
    if (earlier != null) {
      ports.budget().giveBack(heapBytes(earlier));
    }
  }

  private static long heapBytes(KeyedRow row) {
    return OVERHEAD_BYTES + row.sizeBytes();
  }

  /** Sends the queued rows as one batch; only between steps, so that each arrives whole. */
  void flush() {
    if (filling != null) {
      send(filling, () -> {});
      filling = null;
    }
  }

  /** Sends rows that a repair has found. */
  void ship(List<KeyedRow> rows, long readTime, Runnable stored) {
    Batch batch = new Batch(readTime);
    rows.forEach(row -> add(batch, row));
    metrics.repairedRows.inc(batch.rows.size());
    send(batch, stored);
  }

  private void send(Batch batch, Runnable stored) {
    List<KeyedRow> rows = List.copyOf(batch.rows.values());
    long bytes = rows.stream().mapToLong(KeyedRow::sizeBytes).sum();
    metrics.sentRows.inc(rows.size());
    metrics.sentBytes.inc(bytes);
    calls.ask(
        target,
        id -> new Ship(id, partition, batch.readTime, rows),
        bytes,
        Done.class,
        done -> {
          release(batch);
          stored.run();
        });
  }

  <R extends Message.Reply> void ask(
      LongFunction<Message> question, Class<R> expected, Consumer<R> answer) {
    calls.ask(target, question, 0, expected, answer);
  }

  private void release(Batch batch) {
    open.remove(batch);
    batch.rows.values().forEach(row -> ports.budget().giveBack(heapBytes(row)));
    batch.rows.clear();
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
    List.copyOf(open).forEach(this::release);
  }
}
