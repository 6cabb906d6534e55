package io.cartwheel.cluster.antientropy;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.membership.health.PeerReports;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Which replicas of one shard are current. On its loop only, except where noted.
 *
 * <p>At the start none is. Anything that may have made a replica miss a write is noted at once, and
 * an exchange that began earlier does not make up for it. A shard that stood still for longer than
 * a coordinator waits for a replica may have been passed over. It notices that at its next step,
 * before it calls any replica current.
 */
public final class ShardSyncState {
  /** How often the shard notes that it is running. */
  static final int TICK_MILLIS = 50;

  /**
   * The settings that all shards of a node share.
   *
   * @param partitions of the ring
   * @param replicaTimeoutMillis a replica silent for longer may be passed over
   * @param missedMillis a node that stands still for this long may be taken for dead
   * @param isEmptied whether the data directory is new, so that its replicas need all rows from the
   *     others
   * @param salvaged the only partitions that need them, after a salvage; null without one
   */
  public record Settings(
      int partitions,
      int replicaTimeoutMillis,
      int missedMillis,
      boolean isEmptied,
      @Nullable PartitionSet salvaged) {

    private long pauseNanos() {
      int passedOverMillis = Math.min(TICK_MILLIS + replicaTimeoutMillis, missedMillis);
      return Math.max(2 * TICK_MILLIS, passedOverMillis) * 1_000_000L;
    }
  }

  /** One partition of the shard. */
  private static final class Replica {
    final Exchanged exchanged = new Exchanged();
    final SoleAbsence absence = new SoleAbsence();

    /** Computed at every event, because every write reads it. */
    boolean current;

    /** Until it has been current once, a paused owner may hold a lock that it has forgotten. */
    boolean hasBeenCurrent;

    /** Of the entry for which it was computed. */
    long epoch;

    /** What was missed under another entry may not have been noticed yet. */
    boolean isCurrent(long now) {
      return current && epoch == now;
    }

    /**
     * Whether it lacks a vote that it needs. Operators and peers then take it for one that is
     * catching up.
     */
    boolean abstains;

    /** Whether it is counted in {@link #notCurrent}; read from any thread. */
    volatile boolean counted;

    /** Whether it has lost a lock since all members were last reachable; read from any thread. */
    volatile boolean mayLackRecord;
  }

  private final Share share;
  private final Ring ring;
  private final PeerReports reports;
  private final Clock clock;
  private final LongSupplier stepNanos;
  private final long pauseNanos;
  private final long missedNanos;

  /** The replicas by their places in the share. */
  private final Replica[] replicas;

  private final FullCopies copies;

  private @Nullable PartitionTable table;
  private NodeNames stalledPeers = NodeNames.NONE;
  private boolean ticked;
  private long wokenNanos;

  /** Other owners may hold locks from before this moment that this shard does not know. */
  private long knowsLocksSinceNanos;

  /** The places of the replicas that have lost a lock, and have not been current since. */
  private final BitSet lostLocks = new BitSet();

  private volatile boolean hasLostLocks;

  /** Written only on this loop, after what the tick has found. */
  private volatile long lastTickNanos;

  /** How many own replicas are not current; written only on this loop, read from any thread. */
  private volatile int notCurrent;

  /** Set once {@link #notCurrent} has been counted by a table. */
  private volatile boolean isCounted;

  /**
   * @param reports of the peers, which may hold what this node has missed
   */
  ShardSyncState(Shard shard, PeerReports reports, Settings settings) {
    this.share = shard.share();
    this.ring = shard.ring();
    this.reports = reports;
    this.clock = shard.clock();
    this.stepNanos = shard::nanos;
    this.pauseNanos = settings.pauseNanos();
    this.missedNanos = settings.missedMillis * 1_000_000L;
    this.wokenNanos = clock.monotonicNanos();
    this.replicas = new Replica[share.size(settings.partitions)];
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = new Replica();
    }
    this.copies =
        new FullCopies(
            shard,
            new FullCopies.Settings(settings.partitions, settings.isEmptied, settings.salvaged),
            partition -> of(partition).exchanged.nextGeneration());
  }

  /** Which replicas need all rows of the others. */
  public FullCopies copies() {
    return copies;
  }

  private Replica of(int partition) {
    return replicas[share.placeOf(partition)];
  }

  /** Whether this node's replica has missed no acknowledged write. */
  boolean isCurrent(int partition) {
    return of(partition).isCurrent(ring.epochOf(partition))
        && !ring.health().isDiskLow(ring.self())
        && !wasPaused()
        && !reports.areHintsForUs(partition);
  }

  /** As {@link io.cartwheel.cluster.shard.InSyncState#isSurelyCurrent}; from any thread. */
  boolean isSurelyCurrent(int partition) {
    // In this order: what was found missing before the last tick is seen after it.
    return clock.monotonicNanos() - lastTickNanos <= pauseNanos
        && of(partition).isCurrent(ring.epochOf(partition))
        && !ring.health().isDiskLow(ring.self())
        && !reports.areHintsForUs(partition);
  }

  /** As {@link io.cartwheel.cluster.shard.InSyncState#wokenNanos}. */
  long wokenNanos() {
    wasPaused();
    return wokenNanos;
  }

  /** The replica may have missed a write. */
  void onMissed(int partition) {
    of(partition).exchanged.end();
    look(share.placeOf(partition));
  }

  /** As {@link io.cartwheel.cluster.shard.InSyncState#onLockLost}. */
  void onLockLost(int partition) {
    knowsLocksSinceNanos = clock.monotonicNanos();
    lostLocks.set(share.placeOf(partition));
    hasLostLocks = true;
    of(partition).hasBeenCurrent = false;
    of(partition).mayLackRecord = true;
    of(partition).absence.forget();
    onMissed(partition);
  }

  /** As {@link ReplicaSyncState#hasLostLocks}; from any thread. */
  boolean hasLostLocks() {
    return hasLostLocks;
  }

  /** A peer has come or gone, or has had to do without this node. */
  void onMissedWith(NodeName peer) {
    for (int i = 0; i < replicas.length; i++) {
      int partition = share.partitionAt(i);
      if (table != null && ring.owners(partition).include(peer)) {
        replicas[i].exchanged.end();
      }
      // A replica that has missed nothing loses nothing with a fallback. No exchange would follow
      // to clear that absence, so it would later count against a stalled owner.
      if (table == null || !hasExchangedWithAll(partition) || awaitsHints(partition)) {
        replicas[i].absence.onAbsence(peer);
      }
      look(i);
    }
  }

  /**
   * Others have coordinated the writes until now, and may hold locks that this node does not know.
   */
  public void onReturned() {
    wokenNanos = clock.monotonicNanos();
    knowsLocksSinceNanos = wokenNanos;
    for (int i = 0; i < replicas.length; i++) {
      replicas[i].absence.forget();
      onMissed(share.partitionAt(i));
    }
  }

  /** Whether all own replicas are current; false without a table. From any thread. */
  boolean areAllCurrent() {
    return isCounted && notCurrent == 0;
  }

  /**
   * Adds the partitions whose replicas are not current, and those that may hold only a part of a
   * transaction whose witnesses are unreachable; from any thread.
   */
  void addLagTo(BitSet behind, BitSet undelivered) {
    for (int i = 0; i < replicas.length; i++) {
      if (!isCounted || replicas[i].counted) {
        behind.set(share.partitionAt(i));
      }
      if (replicas[i].mayLackRecord) {
        undelivered.set(share.partitionAt(i));
      }
    }
  }

  /** Called at least every {@link #TICK_MILLIS}. */
  void onTick() {
    wasPaused();
    ticked = true;
    followStalledPeers();
    boolean isDiskLow = ring.health().isDiskLow(ring.self());
    for (int i = 0; i < replicas.length; i++) {
      int partition = share.partitionAt(i);
      if (replicas[i].mayLackRecord && (isDiskLow || ring.health().isWhole())) {
        // The witnesses speak for themselves again. A full disk loses the locks of records that the
        // other owners store, and the replica counts as behind for that.
        replicas[i].mayLackRecord = false;
      }
      if (isDiskLow || reports.areHintsForUs(partition)) {
        // Writes that it missed or refuses are still on their way, or may yet be given up.
        onMissed(partition);
      }
      NodeName absent = replicas[i].absence.candidate();
      if (absent != null && reports.isScanning(absent, partition)) {
        replicas[i].absence.excuse();
        look(i);
      } else if (replicas[i].counted && !replicas[i].hasBeenCurrent) {
        // No event tells that an owner has been silent for too long to be paused.
        look(i);
      }
    }
    copies.publishFetched(table, partition -> of(partition).abstains);
    lastTickNanos = clock.monotonicNanos();
  }

  private void followStalledPeers() {
    NodeNames stalled = reports.stalled();
    if (!stalled.equals(stalledPeers)) {
      stalledPeers = stalled;
      for (int i = 0; i < replicas.length; i++) {
        look(i);
      }
    }
  }

  private boolean wasPaused() {
    // What this step answers had arrived before it: a later pause hides no earlier write from it.
    if (!ticked || stepNanos.getAsLong() - lastTickNanos <= pauseNanos) {
      return false;
    }
    ticked = false;
    if (stepNanos.getAsLong() - lastTickNanos > missedNanos) {
      wokenNanos = stepNanos.getAsLong();
    }
    for (int i = 0; i < replicas.length; i++) {
      replicas[i].exchanged.end();
      look(i);
    }
    return true;
  }

  /** The table may have changed: a partition with other owners, present or next, starts over. */
  void onRing() {
    PartitionTable now = ring.table();
    PartitionTable before = table;
    table = now;
    knowsLocksSinceNanos = clock.monotonicNanos();
    for (int i = 0; i < replicas.length && now != null; i++) {
      int partition = share.partitionAt(i);
      if (before == null || !now.entry(partition).hasOwnersOf(before.entry(partition))) {
        replicas[i].exchanged.end();
        replicas[i].absence.forget();
        // Who was to take the partition has been given all of it.
        if (before != null && isNew(now.entry(partition), before.entry(partition))) {
          copies.onNewOwner(partition);
        }
        look(i);
      }
    }
    isCounted = now != null;
    copies.publishFetched(table, partition -> of(partition).abstains);
  }

  private boolean isNew(PartitionTable.Entry now, PartitionTable.Entry before) {
    return now.isOwner(ring.self()) && !before.isKeeper(ring.self());
  }

  /** For how long this shard has had its present table, and has lost no lock. */
  long ownedNanos() {
    return clock.monotonicNanos() - knowsLocksSinceNanos;
  }

  /** To be passed to {@link #onExchanged} by an exchange that begins now. */
  long generation(int partition) {
    return of(partition).exchanged.generation();
  }

  void onExchanged(int partition, NodeName peer, long generation) {
    Replica replica = of(partition);
    copies.onExchanged(partition, peer, generation);
    boolean counts = replica.exchanged.onCompleted(peer, generation);
    if (hasExchangedWithAll(partition)) {
      replica.absence.onComplete();
    }
    if (counts) {
      look(share.placeOf(partition));
    }
  }

  private boolean hasExchangedWithAll(int partition) {
    return ring.owners(partition).committed().stream()
        .allMatch(owner -> owner.equals(ring.self()) || of(partition).exchanged.isWith(owner));
  }

  /** Whether an exchange with this owner is missing, and would count if it began now. */
  boolean lacks(int partition, NodeName peer) {
    return (!of(partition).exchanged.isWith(peer) || copies.await(partition, peer))
        && !reports.areHintsForUs(partition);
  }

  /** The replica may have gained or lost a vote. */
  void onAbstention(int partition, boolean abstains) {
    if (of(partition).abstains != abstains) {
      of(partition).abstains = abstains;
      look(share.placeOf(partition));
    }
  }

  /** Has a replica copy all rows from these owners, each after its present locks have ended. */
  void beginRefill(int partition, List<NodeName> owners) {
    copies.beginRefill(partition, owners);
    knowsLocksSinceNanos = clock.monotonicNanos();
  }

  /** Whether a peer has said that it cannot compare the partition yet. */
  boolean isScanning(NodeName peer, int partition) {
    return reports.isScanning(peer, partition);
  }

  /** Whether a peer holds hints of this partition for this node. */
  boolean awaitsHints(int partition) {
    return reports.areHintsForUs(partition);
  }

  /** Of how many partitions of the shard. */
  int awaitingHints() {
    int count = 0;
    for (int i = 0; i < replicas.length; i++) {
      count += awaitsHints(share.partitionAt(i)) ? 1 : 0;
    }
    return count;
  }

  /** As {@link #awaitsHints}, from a peer that does not own the partition. */
  boolean awaitsHintsOfFallback(int partition) {
    return ring.owners(partition).fallbacks().stream()
        .anyMatch(node -> reports.areHintsForUsAt(node, partition));
  }

  /** Whether none of this node's own replicas is empty; false without a table. */
  boolean isFilled() {
    return table != null && copies.areFilled();
  }

  /**
   * How many of this shard's own replicas are not current; from any thread. Without a table all
   * partitions count, because an emptied node may own any of them.
   */
  int notCurrent() {
    return isCounted ? notCurrent : replicas.length;
  }

  private boolean isOwn(int place) {
    return ring.owners(share.partitionAt(place)).ownPlace() >= 0;
  }

  /** Something has changed for the replica at this place: works out whether it is current now. */
  private void look(int place) {
    Replica replica = replicas[place];
    boolean isOwn = table != null && isOwn(place);
    replica.current = isOwn && hasExchangedEnough(place);
    replica.epoch = table == null ? 0 : table.epochOf(share.partitionAt(place));
    if (replica.current) {
      replica.hasBeenCurrent = true;
      copies.onFilled(share.partitionAt(place));
    }
    if (hasLostLocks && (replica.current || !isOwn)) {
      lostLocks.clear(place);
      hasLostLocks = !lostLocks.isEmpty();
    }
    count(replica, isOwn && (!replica.current || replica.abstains));
  }

  private boolean hasExchangedEnough(int place) {
    int partition = share.partitionAt(place);
    Ownership ownership = ring.ownership();
    // If the table is later than the one this shard knows, exchanges have yet to begin.
    return table != null
        && ownership != null
        && ownership.of(partition).epoch() == table.epochOf(partition)
        && InSyncRule.isCurrent(
            ownership,
            partition,
            ring.keyspaces().all(),
            owner -> isAwaited(replicas[place], owner),
            replicas[place].exchanged::isWith);
  }

  private boolean isAwaited(Replica replica, NodeName owner) {
    return ring.health().isReachable(owner)
        ? !isExcused(replica, owner)
        : !replica.hasBeenCurrent && ring.health().mayBePaused(owner);
  }

  /** A stalled owner cannot compare its rows, because its snapshots wait for a commit. */
  private boolean isExcused(Replica replica, NodeName owner) {
    return replica.absence.excuses(owner)
        || (stalledPeers.contains(owner) && replica.absence.mayDoWithout(owner));
  }

  // Only this loop writes it.
  @SuppressWarnings("NonAtomicVolatileUpdate")
  private void count(Replica replica, boolean isToCount) {
    if (replica.counted != isToCount) {
      replica.counted = isToCount;
      notCurrent += isToCount ? 1 : -1;
    }
  }
}
