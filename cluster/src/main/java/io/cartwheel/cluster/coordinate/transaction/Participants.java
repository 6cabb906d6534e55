package io.cartwheel.cluster.coordinate.transaction;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.bulk.BulkReadService;
import io.cartwheel.cluster.coordinate.transaction.commit.Fences;
import io.cartwheel.cluster.coordinate.transaction.commit.StoredRecord;
import io.cartwheel.cluster.coordinate.transaction.commit.Witness;
import io.cartwheel.cluster.coordinate.transaction.lock.AwaitedNodes;
import io.cartwheel.cluster.coordinate.transaction.lock.LockManager;
import io.cartwheel.cluster.coordinate.transaction.lock.ReadGate;
import io.cartwheel.cluster.coordinate.transaction.lock.StoredLock;
import io.cartwheel.cluster.coordinate.write.execute.WritePipeline;
import io.cartwheel.cluster.memory.MemoryUse;
import io.cartwheel.cluster.memory.NodeMemory;
import io.cartwheel.cluster.memory.OverdraftBudget;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ReadMessages.CheckElements;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.Promise;
import io.cartwheel.cluster.shard.Promises;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.ShardService;
import io.cartwheel.cluster.shard.TransactionStorage;
import io.cartwheel.cluster.version.RequestId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * A member's part in the transactions of all nodes: the locks on its keys, and the commit records
 * that it witnesses. Safe for use by all threads.
 */
@NullMarked
public final class Participants {
  /**
   * What they need of one shard.
   *
   * @param replica answers a lock's question for a key's digest, which no lock holds back
   */
  public record Ports(
      RequestShard shard,
      WritePipeline writes,
      Handlers.Handler<CheckElements> replica,
      TransactionStorage storage) {}

  private final List<ParticipantShard> shards = new ArrayList<>();
  private final AtomicInteger overdueRecords = new AtomicInteger();
  private final OverdraftBudget<RequestId> records;
  private final AwaitedNodes awaited = new AwaitedNodes();
  private final BulkReadService bulkReads;

  /**
   * @param ports in order of the shards' indices
   * @param limitBytes of all locks, and of all records
   * @param isDurable whether the engine outlasts a restart
   */
  public Participants(List<Ports> ports, long limitBytes, NodeMemory total, boolean isDurable) {
    OverdraftBudget<Attempt> locks =
        new OverdraftBudget<>(total, MemoryUse.LOCKS, limitBytes, Attempt::isOlderThan);
    // One witness is enough to commit, so the witnesses need not agree on an order.
    this.records =
        new OverdraftBudget<>(total, MemoryUse.RECORDS, limitBytes, /* precedes= */ null);
    for (Ports of : ports) {
      Promises promises = new Promises(of.shard.ring(), of.storage, of.shard.rows());
      Fences fences = new Fences(promises, of.shard.loop(), shards.size());
      shards.add(
          new ParticipantShard(
              of.shard,
              new LockManager(of.shard, of.writes, of.replica, of.storage, locks, awaited),
              new Witness(of.shard, of.storage, records, overdueRecords, fences, isDurable),
              fences));
    }
    this.bulkReads =
        new BulkReadService(
            ports.stream()
                .map(of -> new BulkReadService.Part(of.shard, of.storage.reads().small()))
                .toList());
  }

  /** Whether no key is locked or awaited; for tests, while the loops stand still. */
  public boolean isIdle() {
    return shards.stream().allMatch(shard -> shard.locks().isIdle());
  }

  /**
   * Takes over the commit records, locks and fences that a previous process has left; before the
   * node listens.
   *
   * @param values as they are stored, in order of their names
   * @return the promises among them that bind this node
   */
  public List<Promise> restore(List<byte[]> values, int partitions) {
    List<Promise> promises =
        binding(values.stream().filter(Promise::isOne).map(Promise::decode).toList());
    for (int i = 0; !promises.isEmpty() && i < shards.size(); i++) {
      onShard(i, shard -> shard.fences().restore(promises, shards.size()));
    }
    for (Promise promise : promises) {
      if (promise.kind() == Promise.Kind.LOCK) {
        StoredLock lock = StoredLock.of(promise);
        int partition = lock.key().partition(partitions);
        onShard(
            Share.shardOf(partition, shards.size()),
            shard -> shard.locks().restore(lock, partition));
      }
    }
    restoreRecords(values.stream().filter(value -> !Promise.isOne(value)).toList(), partitions);
    return promises;
  }

  /** Those of a checkpoint are void: the original directory may have made others since. */
  private List<Promise> binding(List<Promise> stored) {
    Ring ring = shards.getFirst().shard().ring();
    return stored.stream()
        .filter(promise -> promise.directory() == ring.directoryOf(ring.self()))
        .toList();
  }

  /** As {@link Unblocking#start}. */
  public void unblock(IntConsumer done) {
    new Unblocking(shards).start(done);
  }

  /** The missing witnesses of this node's blocked locks; from any thread. */
  public Set<NodeName> awaitedNodes() {
    return awaited.all();
  }

  private void restoreRecords(List<byte[]> chunks, int partitions) {
    record Held(Attempt attempt, int copies) {}
    Map<Key, Held> locks = new LinkedHashMap<>();
    List<StoredRecord> stored = StoredRecord.load(chunks);
    for (StoredRecord record : stored) {
      Attempt attempt = record.attempt();
      // It has committed alone, so no other node has a lock that hides a half-delivered record.
      if (record.isComplete() && attempt.witnesses().contains(attempt.executor())) {
        record.forEachKey((key, copies) -> locks.put(key, new Held(attempt, copies)));
      }
    }
    locks.forEach((key, held) -> {
      int partition = key.partition(partitions);
      onShard(
          Share.shardOf(partition, shards.size()),
          shard -> shard.locks().restore(held.attempt, partition, key, held.copies));
    });
    overdueRecords.addAndGet(stored.size());
    for (StoredRecord record : stored) {
      onShard(
          Message.AboutAttempt.shardOf(record.attempt().id(), shards.size()),
          shard -> shard.witness().restore(record));
    }
  }

  private void onShard(int index, Consumer<ParticipantShard> task) {
    ParticipantShard shard = shards.get(index);
    shard.shard().loop().execute(() -> task.accept(shard));
  }

  /** The services for a shard's messages of transactions. */
  public List<ShardService> services(int shard) {
    ParticipantShard own = shards.get(shard);
    RequestShard home = own.shard();
    return List.of(
        own,
        new ReadGate(home),
        new BulkRequests(home, own.witness(), shards),
        new Unblocking(shards),
        bulkReads);
  }

  /**
   * Whether this node holds a record whose rows may arrive late; no tombstone may be purged then.
   */
  public boolean hasOverdueRecords() {
    return overdueRecords.get() > 0;
  }

  /** As {@link Witness#onRequestsDrained}; on that shard's loop. */
  public void onRequestsDrained(int shard) {
    shards.get(shard).witness().onRequestsDrained();
  }

  /** The partitions of the records that this node has yet to deliver in place of an executor. */
  public BitSet undeliveredPartitions() {
    BitSet partitions = new BitSet();
    shards.forEach(shard -> shard.witness().addUndeliveredTo(partitions));
    return partitions;
  }

  /** Whether this node holds any record, so that a transaction may be stored only in part. */
  public boolean hasRecords() {
    return records.bytes() > 0 || hasOverdueRecords();
  }

  /** How many records this node has delivered in place of their executors. */
  public long recoveredRecords() {
    return shards.getFirst().shard().metrics().transactions.recovered.getCount();
  }
}
