package io.cartwheel.cluster.coordinate.transaction.commit;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.MergeMessages.Sync;
import io.cartwheel.cluster.message.MergeMessages.Synced;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the delivered records of {@link DataMove}s for a while, and then has their destinations'
 * owners sync, so that the records may be deleted. No client waits for that, and all the records
 * share one sync. On the shard's loop only.
 */
@NullMarked
final class DestinationSync extends Operation {
  /** It collects for this part of the request timeout, after which a witness inquires. */
  private static final int PERIODS_PER_TIMEOUT = 4;

  /** The records hold their witnesses' memory, which later ones may need. */
  private static final long MAX_BYTES = 256 << 10;

  /** The owners that have yet to sync, each with a partition that a request to it can name. */
  private final Map<NodeName, Owners> unsynced = new TreeMap<>();

  private final List<Runnable> deletions = new ArrayList<>();
  private long bytes;
  private boolean isCollecting = true;
  private long dueNanos;

  DestinationSync(RequestShard shard) {
    super(shard);
  }

  boolean isCollecting() {
    return isCollecting;
  }

  /**
   * @param destinations whose owners have merged the record's rows, or have been replaced
   * @param deletion runs when those rows are on their disks
   */
  void add(CommitRecord record, List<Owners> destinations, Runnable deletion) {
    destinations.forEach(owners -> owners.committed().forEach(node -> unsynced.put(node, owners)));
    deletions.add(deletion);
    bytes += record.sizeBytes();
    if (bytes >= MAX_BYTES || shard.isStopped()) {
      begin();
    } else if (deletions.size() == 1) {
      wakeIn(shard.settings().requestTimeoutNanos() / PERIODS_PER_TIMEOUT);
    }
  }

  private void wakeIn(long nanos) {
    dueNanos = shard.time().nanos() + nanos;
    setTimerAt(dueNanos);
  }

  private void begin() {
    isCollecting = false;
    wakeIn(shard.settings().requestTimeoutNanos());
    askAll();
  }

  /** An owner that has failed is not waited for: the others hold the rows. */
  private void askAll() {
    unsynced
        .keySet()
        .removeIf(node -> !shard.health().isReachable(node) || shard.health().isStalled(node));
    new TreeMap<>(unsynced).forEach(this::ask);
    setTimer(shard.settings().replicaTimeoutNanos(0));
    finishIfSynced();
  }

  private void ask(NodeName node, Owners known) {
    long epoch = shard.ring().owners(known.partition(), known.copies()).epoch();
    call(node, this::onReply, id -> new Sync(id, known.partition(), epoch));
  }

  @Override
  protected void onTimer() {
    boolean isDue = shard.time().nanos() >= dueNanos;
    if (isCollecting && isDue) {
      begin();
    } else if (isCollecting) {
      setTimerAt(dueNanos);
    } else if (isDue) {
      unsynced.clear();
      finishIfSynced();
    } else {
      askAll();
    }
  }

  private void finishIfSynced() {
    if (unsynced.isEmpty() && !isEnded()) {
      end();
      deletions.forEach(Runnable::run);
    }
  }

  private void onReply(NodeName from, Message.Reply reply) {
    closeCall(reply.id());
    if (reply instanceof Synced) {
      unsynced.remove(from);
      finishIfSynced();
    }
  }
}
