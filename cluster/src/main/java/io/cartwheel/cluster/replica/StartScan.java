package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.Share;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one scan after a start: it reads each partition of which a summary is missing, for all that
 * lack one. After a clean stop there is none. Its progress may be read from any thread.
 */
public final class StartScan {
  /** A scan that ends sooner is not worth an operator's attention. */
  private static final long NOTABLE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final Logger log = LoggerFactory.getLogger(StartScan.class);

  private final List<ShardSummaries> shards;
  private final int partitions;
  private final Clock clock;

  /** The partitions that need no scan; unchanged once the node has started. */
  private final BitSet known = new BitSet();

  private final AtomicInteger left = new AtomicInteger();
  private volatile int total;
  private volatile long begunNanos;
  private volatile boolean isNewNode;

  StartScan(List<ShardSummaries> shards, int partitions, Clock clock) {
    this.shards = shards;
    this.partitions = partitions;
    this.clock = clock;
  }

  /** Finds out what is to be scanned; before the node starts, and after summaries are restored. */
  void plan() {
    for (int partition = 0; partition < partitions; partition++) {
      ShardSummaries shard = shards.get(Share.shardOf(partition, shards.size()));
      known.set(partition, shard.lacking(partition).isEmpty());
    }
    total = partitions - known.cardinality();
    left.set(total);
    begunNanos = clock.monotonicNanos();
  }

  /** The node has no rows, so its scan is not reported, however long a busy machine takes. */
  public void onNewNode() {
    isNewNode = true;
  }

  /** On the shard's loop. */
  void start(ShardSummaries shard) {
    scanFrom(shard, 0);
  }

  private void scanFrom(ShardSummaries shard, int first) {
    Share share = shard.shard.share();
    for (int place = first; place < share.size(partitions); place++) {
      int partition = share.partitionAt(place);
      if (!known.get(partition)) {
        int next = place + 1;
        shard.survey.show(partition, shard.lacking(partition), () -> onScanned(shard, next));
        return;
      }
    }
  }

  private void onScanned(ShardSummaries shard, int next) {
    if (left.decrementAndGet() == 0 && isNotable()) {
      log.info(
          "scanned {} partitions in {} s", total, TimeUnit.NANOSECONDS.toSeconds(elapsedNanos()));
    }
    scanFrom(shard, next);
  }

  private boolean isNotable() {
    return !isNewNode && elapsedNanos() >= NOTABLE_NANOS;
  }

  private long elapsedNanos() {
    return clock.monotonicNanos() - begunNanos;
  }

  public int partitionsLeft() {
    return left.get();
  }

  /** How far it is, in words that follow a node's name; null unless it is under way and long. */
  public @Nullable String progress() {
    int toScan = left.get();
    int scanned = total - toScan;
    long nanos = elapsedNanos();
    if (toScan == 0 || !isNotable()) {
      return null;
    }
    String done = "has scanned " + scanned + " of " + total + " partitions";
    return scanned == 0
        ? done
        : done
            + ", and needs about "
            + (1 + TimeUnit.NANOSECONDS.toSeconds(nanos / scanned * toScan))
            + " s more";
  }
}
