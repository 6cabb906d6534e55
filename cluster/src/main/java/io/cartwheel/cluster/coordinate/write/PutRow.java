package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.Gather;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message.KeyedRow;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Quorums;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One row of writes that begin together: its owners, what replicas have said about it and, once a
 * write has changed it, its replication.
 */
final class PutRow {
  /** A row that a write has just stamped, when, and for whom. */
  record Stamped(Owners owners, Row before, Row after, long readTime, long begunMachineNanos) {}

  private final RequestShard shard;
  private final EntryId entry;
  private final Keyspace keyspace;
  private final Owners owners;
  private final Quorums quorums;
  private Row learned = Row.EMPTY;

  /** How many replicas have said what they know of it, including this node. */
  private int heard;

  private boolean isChanged;
  private @Nullable Replication replication;

  /**
   * @param partition of the key
   */
  PutRow(RequestShard shard, EntryId entry, int partition) {
    this(
        shard, entry, shard.ring().owners(partition, shard.ring().keyspaces().of(entry.key()).n()));
  }

  /**
   * @param owners of the key when it was looked up
   */
  PutRow(RequestShard shard, EntryId entry, Owners owners) {
    this.shard = shard;
    this.entry = entry;
    this.keyspace = shard.ring().keyspaces().of(entry.key());
    this.owners = owners;
    this.quorums = keyspace.quorums(owners.copies());
  }

  /** Whether this node may coordinate the row's writes. */
  boolean mayCoordinate() {
    return owners.include(shard.self())
        || (owners.prefer(shard.self()) && shard.rows().hasRoomForOthers());
  }

  /** Of the partition's entry when its owners were looked up. */
  long epoch() {
    return owners.epoch();
  }

  boolean isFirstOwner(NodeName node) {
    return owners.first().equals(node);
  }

  /** Whether this node acknowledges the row only once it is on the disk here. */
  boolean isToBeSynced() {
    return isToBeSynced(keyspace);
  }

  /** Whether a coordinator acknowledges rows of this keyspace only once they are on the disk. */
  static boolean isToBeSynced(Keyspace keyspace) {
    return keyspace.fsync() == Keyspace.Fsync.ALWAYS || keyspace.fsync() == Keyspace.Fsync.ONE;
  }

  /** How many replicas must say what is there before anybody may be told. */
  int r() {
    return quorums.r();
  }

  /** How many replicas to ask, this one included, to miss no write that has been answered. */
  int replicasToAsk() {
    return quorums.strictR();
  }

  /** How many owners must have stored the write before it is answered. */
  int needed(PendingWrite write) {
    return quorums.w(write.write().w());
  }

  /** Asks replicas what they know. */
  void gather(Gather.Plan plan, Gather.Done done) {
    new Gather(shard, entry, owners, plan, done).step();
  }

  /**
   * Replicas have answered.
   *
   * @param replicas how many, including this node
   */
  void onLearned(Row row, int replicas) {
    learned = row;
    heard = replicas;
  }

  /** Whether replicas say the same as when they were last asked. */
  boolean wasTold(Row row) {
    return learned.sameDots(row);
  }

  int heard() {
    return heard;
  }

  /**
   * What is known of the row when it is stamped.
   *
   * @param own the row as this node holds it
   * @param isFresh whether what was learned may still be stored
   */
  Stamping.Known known(StoredRow own, boolean isFresh) {
    boolean newest = keyspace.conflicts() == Keyspace.Conflicts.NEWEST;
    return new Stamping.Known(own, isFresh ? learned : Row.EMPTY, isFresh && heard >= r(), newest);
  }

  /**
   * How a write ends if it would store a value here but disks are low on space: this node's disk,
   * or so many others that too few nodes are left, or that readers would find enough owners without
   * the value. Null if there is room, or if too few nodes can be reached for any other reason.
   */
  @Nullable Ended noSpace(PendingWrite write) {
    int low = owners.count(node -> shard.ring().isDiskLow(node) && shard.ring().isReachable(node));
    if (low == 0) {
      return null;
    }
    int needed = needed(write);
    boolean isSeen = low < r() || owners.committed().stream().anyMatch(shard.ring()::takesValues);
    int roomy = isSeen ? Math.min(needed, owners.count(shard.ring()::takesValues)) : 0;
    return roomy < needed || shard.ring().isDiskLow(shard.self())
        ? Ended.noSpace(roomy, needed)
        : null;
  }

  /** The row has been stamped, and must reach its owners together with the others of its step. */
  void onStamped(Row before, Row after, StampedRows all) {
    onStamped(entry, before, after, all);
  }

  /** The same for an element of its key. */
  void onStamped(EntryId element, Row before, Row after, StampedRows all) {
    isChanged = true;
    all.add(keyspace.n(), owners, before, new KeyedRow(element, after));
  }

  Owners owners() {
    return owners;
  }

  Keyspace keyspace() {
    return keyspace;
  }

  /** Why these writes cannot be coordinated here and now; null if they can. */
  static @Nullable Outcome refusal(PutRow[] rows, List<PendingWrite> writes) {
    RequestShard shard = rows[0].shard;
    if (shard.rows().isSealed(rows[0].owners.partition())) {
      // Who hears that a node is busy asks it again, and no other instead.
      return Outcome.BUSY;
    }
    boolean mayCoordinate = true;
    for (PutRow row : rows) {
      mayCoordinate &= row.mayCoordinate();
    }
    for (PendingWrite write : writes) {
      // It came here by owners of before: another node may be the first one now.
      mayCoordinate &= write.epoch == rows[0].epoch();
    }
    return mayCoordinate ? null : Outcome.NOT_SERVING;
  }

  /** One for each of the entries, which are of one partition. */
  static PutRow[] of(RequestShard shard, List<? extends EntryId> entries) {
    int partition = shard.ring().requireTable().partitionOf(entries.get(0));
    PutRow[] rows = new PutRow[entries.size()];
    Arrays.setAll(rows, k -> new PutRow(shard, entries.get(k), partition));
    return rows;
  }

  /** That of the strictest of their keyspaces. */
  static Durability durability(PutRow[] rows) {
    for (PutRow row : rows) {
      if (row.isToBeSynced()) {
        return Durability.SYNCED;
      }
    }
    return Durability.BUFFERED;
  }

  /** As {@link #noSpace(PendingWrite)}, for the first of them that has none. */
  static @Nullable Ended noSpace(PutRow[] rows, PendingWrite write) {
    for (PutRow row : rows) {
      Ended noSpace = row.noSpace(write);
      if (noSpace != null) {
        return noSpace;
      }
    }
    return null;
  }

  /** Some rows of its step are going to be sent, perhaps this one. */
  void onReplicated(Replication by) {
    if (by.copies() == keyspace.n()) {
      replication = by;
    }
  }

  /** Whether a write has changed the row. */
  boolean isChanged() {
    return isChanged;
  }

  /** Its replication to the owners; only for a row that a write has changed. */
  @SuppressWarnings("NullAway")
  Replication replication() {
    return replication;
  }

  /**
   * How many more owners have stored the row than the write needs; negative if too few have. The
   * row must have been changed.
   */
  int surplus(PendingWrite write) {
    return replication().stored() - needed(write);
  }
}
