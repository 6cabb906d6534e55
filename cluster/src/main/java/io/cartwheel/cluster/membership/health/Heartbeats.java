package io.cartwheel.cluster.membership.health;

import io.cartwheel.cluster.membership.gossip.RingDigest;
import io.cartwheel.cluster.message.Control.DiskCounter;
import io.cartwheel.cluster.message.Control.Heartbeat;
import io.cartwheel.cluster.message.Control.Holdings;
import io.cartwheel.cluster.message.Control.KeyspaceReport;
import io.cartwheel.cluster.message.Transit;
import io.cartwheel.cluster.ring.Intake;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.time.MemberClocks;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the members tell each other of themselves, again and again: the time of day, what they hold
 * for others, and whether their disks are low on space. That they are alive is for {@link
 * Reachability} to see. On the control loop, unless a method says otherwise.
 */
public final class Heartbeats {
  private final NodeName self;
  private final BooleanSupplier diskLow;
  private final MemberClocks clocks;
  private final PeerReports reports = new PeerReports();
  private final Map<NodeName, DiskCounter> counters = new TreeMap<>();
  private boolean stopping;
  private volatile boolean isDrained;
  private volatile boolean holdsWrites;
  private volatile boolean hasBeenInSync;
  private BooleanSupplier isInSync = () -> false;
  private BooleanSupplier hasLostLocks = () -> false;
  private BooleanSupplier isStalled = () -> false;
  private Supplier<byte[]> unscanned = () -> new byte[0];
  private Supplier<Intake> intake = () -> Intake.NONE;
  private Supplier<byte[]> fetched = () -> new byte[0];
  private IntPredicate hasFetched = partition -> false;
  private BooleanSupplier hasFullHints = () -> false;
  private Supplier<@Nullable Transit> transit = () -> null;
  private LongSupplier spareBytes = () -> 0;
  private volatile Load load = Load.NONE;
  private volatile byte[] applicationState = {};

  public Heartbeats(NodeName self, BooleanSupplier diskLow, MemberClocks clocks) {
    this.self = self;
    this.diskLow = diskLow;
    this.clocks = clocks;
  }

  /** This node is about to end; from now on it says so. */
  public void onStopping() {
    stopping = true;
  }

  /** What this node says from now on. */
  public void onDrained(boolean now) {
    isDrained = now;
  }

  /** Whether a node, perhaps this one, has said that it is drained; from any thread. */
  public boolean isDrained(NodeName node) {
    return node.equals(self) ? isDrained : reports.isDrained(node);
  }

  /** Sets {@link io.cartwheel.cluster.shard.Ring#holdsWrites}; from any thread. */
  public void holdWrites(boolean now) {
    holdsWrites = now;
  }

  public boolean holdsWrites() {
    return holdsWrites;
  }

  /**
   * Sets who knows, on any thread, whether all this node's replicas are in sync; before the start.
   */
  public void reportSync(BooleanSupplier areInSync) {
    isInSync = areInSync;
  }

  /** Whether a node, perhaps this one, has missed no write; from any thread. */
  public boolean isInSync(NodeName node) {
    return node.equals(self) ? isInSync.getAsBoolean() : reports.isInSync(node);
  }

  /** Sets who knows, on any thread, which writes are on their way; before the start. */
  public void reportTransit(Supplier<@Nullable Transit> present) {
    transit = present;
  }

  /** As {@link Heartbeat#transit}, of a node that may be this one; from any thread. */
  @Nullable Transit transitOf(NodeName node) {
    if (!node.equals(self)) {
      return reports.transitOf(node);
    }
    Transit own = transit.get();
    return own == null || own.isEmpty() ? null : own;
  }

  /** Sets who knows, on any thread, the free space that no compaction needs; before the start. */
  public void reportSpare(LongSupplier bytes) {
    spareBytes = bytes;
  }

  /** As {@link Heartbeat#spareBytes}, of a node that may be this one; from any thread. */
  public long spareBytesOf(NodeName node) {
    if (!node.equals(self)) {
      return reports.spareBytesOf(node);
    }
    return diskLow.getAsBoolean() ? spareBytes.getAsLong() : 0;
  }

  /** Sets who knows, on any thread, whether this node has lost locks; before the start. */
  public void reportLostLocks(BooleanSupplier hasLost) {
    hasLostLocks = hasLost;
  }

  /** Whether a replica here has lost a lock, and has not been in sync since; from any thread. */
  public boolean hasLostLocks() {
    return hasLostLocks.getAsBoolean();
  }

  /**
   * Whether a peer has been in sync since it connected, or this node since it started; and in both
   * cases since it last lost a lock.
   */
  public boolean hasBeenInSync(NodeName node) {
    return node.equals(self) ? hasBeenInSync && !hasLostLocks() : reports.hasBeenInSync(node);
  }

  /** Sets who knows, on any thread, whether this node's engine has stalled; before the start. */
  public void reportStall(BooleanSupplier hasStalled) {
    isStalled = hasStalled;
  }

  /** As {@link io.cartwheel.cluster.shard.PeerHealth#isStalled}; from any thread. */
  public boolean isStalled(NodeName node) {
    return node.equals(self) ? isStalled.getAsBoolean() : reports.isStalled(node);
  }

  /** Sets who knows, on any thread, the bitmap of unscanned partitions; before the start. */
  public void reportScan(Supplier<byte[]> partitionsLeft) {
    unscanned = partitionsLeft;
  }

  /** How many partitions a node, perhaps this one, has yet to scan; from any thread. */
  public int unscannedOf(NodeName node) {
    return node.equals(self)
        ? BitSet.valueOf(unscanned.get()).cardinality()
        : reports.unscannedOf(node);
  }

  /** Sets who knows, on any thread, what this node is fetching; before the start. */
  public void reportIntake(Supplier<Intake> present) {
    intake = present;
  }

  /** What a node, perhaps this one, has last said that it is fetching; from any thread. */
  public Intake intakeOf(NodeName node) {
    return node.equals(self) ? intake.get() : reports.intakeOf(node);
  }

  /** Sets who knows, on any thread, the partitions that need no fetching; before the start. */
  public void reportFetched(Supplier<byte[]> bitmap, IntPredicate one) {
    fetched = bitmap;
    hasFetched = one;
  }

  /** As {@link io.cartwheel.cluster.shard.PeerHealth#hasFetched}; from any thread. */
  public boolean hasFetched(NodeName node, int partition) {
    return node.equals(self) ? hasFetched.test(partition) : reports.hasFetched(node, partition);
  }

  /** Sets who knows, on any thread, whether this node's hints are full; before the start. */
  public void reportFullHints(BooleanSupplier areFull) {
    hasFullHints = areFull;
  }

  /** As {@link io.cartwheel.cluster.shard.PeerHealth#hasFullHints}; from any thread. */
  public boolean hasFullHints(NodeName node) {
    return node.equals(self) ? hasFullHints.getAsBoolean() : reports.hasFullHints(node);
  }

  /** What this node has to carry now. */
  public void onLoad(Load now) {
    load = now;
  }

  /** What a node, perhaps this one, has last said that it has to carry; from any thread. */
  public Load loadOf(NodeName node) {
    return node.equals(self) ? load : reports.loadOf(node);
  }

  /** Sets the bytes that this node's heartbeats carry for its front end; from any thread. */
  public void setApplicationState(byte[] state) {
    applicationState = state;
  }

  /** Those of a node, perhaps this one; null before its first heartbeat. From any thread. */
  public byte @Nullable [] applicationStateOf(NodeName node) {
    return node.equals(self) ? applicationState : reports.applicationStateOf(node);
  }

  /**
   * This node's next heartbeat to a peer.
   *
   * @param losses how often this node has found the peer unreachable
   * @param handingOn as {@link HeldForOthers#handingOn}
   * @param soleHintTarget as {@link HeldForOthers#soleTarget}
   * @param ring as {@link RingDigest#all}
   */
  public Heartbeat to(
      NodeName peer,
      long losses,
      byte[] hintsForPeer,
      byte[] handingOn,
      @Nullable NodeName soleHintTarget,
      long ring,
      @Nullable KeyspaceReport keyspaces) {
    boolean isInSyncNow = isInSync.getAsBoolean();
    if (isInSyncNow) {
      hasBeenInSync = true;
    }
    return new Heartbeat(
        self,
        losses,
        hintsForPeer,
        handingOn,
        diskLow.getAsBoolean(),
        stopping,
        ring,
        clocks.readingFor(peer),
        load,
        applicationState,
        keyspaces,
        isDrained,
        isInSyncNow,
        unscanned.get(),
        intake.get(),
        takeCounter(peer),
        isStalled.getAsBoolean(),
        new Holdings(fetched.get(), hasFullHints.getAsBoolean(), soleHintTarget),
        transitOf(self),
        spareBytesOf(self));
  }

  /** Has the next heartbeat to a peer carry this counter. */
  public void offerCounter(NodeName peer, DiskCounter counter) {
    counters.put(peer, counter);
  }

  /** Removes and returns the counter that no heartbeat has carried to the peer yet. */
  public @Nullable DiskCounter takeCounter(NodeName peer) {
    return counters.remove(peer);
  }

  /**
   * A peer's heartbeat has come.
   *
   * @return whether the peer has found this node unreachable since its last one
   */
  public boolean onHeartbeat(Heartbeat heartbeat) {
    clocks.onReading(heartbeat.from(), heartbeat.clock());
    return reports.onHeartbeat(heartbeat);
  }

  /** What the peers have told; to be read from any thread. */
  public PeerReports reports() {
    return reports;
  }

  /** The members' times of day; to be read from any thread. */
  public MemberClocks clocks() {
    return clocks;
  }

  /**
   * Whether a node, perhaps this one, accepts no more values because its disk is low on space; from
   * any thread.
   */
  public boolean isDiskLow(NodeName node) {
    return node.equals(self) ? diskLow.getAsBoolean() : reports.isDiskLow(node);
  }
}
