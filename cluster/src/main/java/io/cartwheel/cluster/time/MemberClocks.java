package io.cartwheel.cluster.time;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.message.Control.TimeReport;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ExpiryClock;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.TimeSource;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the members' clocks from their heartbeats, and sets the node's {@link ExpiryClock} by them.
 * On the control loop, unless a method says otherwise.
 */
public final class MemberClocks {

  /** A reading votes for so many heartbeat timeouts. */
  private static final int FRESH_TIMEOUTS = 2;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** What to answer a peer's last heartbeat with, and when it came. */
  private record Stamp(long nanos, long receivedNanos) {}

  private final NodeName self;
  private final Clock clock;
  private final HybridClock hybrid;
  private final ExpiryClock expiry;
  private final ClockSettings settings;
  private volatile long toleranceMillis;
  private final Consumer<ClockAheadException> onAhead;
  private final WallOffset wall;
  private final TimeKeeper keeper;
  private final ClockLeads leads;
  private final ClockLog log;
  private final SortedMap<NodeName, Long> connectedNanos = new TreeMap<>();
  private final SortedMap<NodeName, Stamp> stamps = new TreeMap<>();
  private final SortedMap<NodeName, PeerClock> peers = new TreeMap<>();

  /** The members; null until they are known. */
  private @Nullable Set<NodeName> voters;

  private TimeSource source = TimeSource.NONE;
  private long undisputedMillis;
  private boolean isRestarting;
  private volatile boolean isDisputed;
  private volatile ClockVerdict verdict = ClockVerdict.NONE;

  /**
   * @param onAhead must restart the node
   */
  public MemberClocks(
      NodeName self,
      Clock clock,
      HybridClock hybrid,
      ClockSettings settings,
      Consumer<ClockAheadException> onAhead) {
    this.self = self;
    this.clock = clock;
    this.hybrid = hybrid;
    this.expiry = hybrid.expiry();
    this.settings = settings;
    this.toleranceMillis = settings.toleranceMillis();
    this.onAhead = onAhead;
    this.wall = new WallOffset(clock, expiry::steadyNanos);
    this.keeper = new TimeKeeper(settings.stepDelayMillis(), settings.storedMillis());
    this.leads = new ClockLeads(hybrid);
    this.log = new ClockLog(settings);
  }

  /** The clock reading that a heartbeat to this peer carries. */
  public ClockReading readingFor(NodeName peer) {
    long now = clock.monotonicNanos();
    long ownMillis = wall.measureMillis();
    // Both times come from one reading, because the peer relies on their difference.
    long steadyMillis =
        Math.floorDiv(expiry.steadyNanos() + wall.fractionMicros() * 1_000, NANOS_PER_MILLI);
    TimeReport time =
        new TimeReport(
            expiry.source(), steadyMillis + keeper.offsetMillis(), hybrid.now(), refuses(peer));
    Stamp last = stamps.getOrDefault(peer, new Stamp(0, now));
    return new ClockReading(
        steadyMillis + ownMillis, now, last.nanos, now - last.receivedNanos, time);
  }

  /** A peer's heartbeat has come. */
  public void onReading(NodeName peer, ClockReading reading) {
    long steadyNanos = expiry.steadyNanos();
    long now = clock.monotonicNanos();
    stamps.put(peer, new Stamp(reading.sentNanos(), now));
    ClockBounds told =
        ClockBounds.of(reading.wallMillis(), roundTripNanos(peer, reading, now), steadyNanos);
    PeerClock before = peers.get(peer);
    ClockBounds bounds =
        before != null && isFresh(before, steadyNanos) ? before.wall().and(told) : told;
    peers.put(peer, new PeerClock(bounds, reading));
    if (voters == null || voters.contains(peer)) {
      judge();
    }
  }

  private long roundTripNanos(NodeName peer, ClockReading reading, long now) {
    if (reading.answersNanos() == 0) {
      long linkAgeNanos = now - connectedNanos.getOrDefault(peer, now);
      return Math.max(linkAgeNanos, settings.heartbeatTimeoutMillis() * NANOS_PER_MILLI);
    }
    // If the peer's monotonic clock runs faster, it may claim to have held the message for longer
    // than the whole round trip took here.
    return Math.max(0, now - reading.answersNanos() - reading.heldNanos());
  }

  public void onConnected(NodeName peer) {
    connectedNanos.put(peer, clock.monotonicNanos());
  }

  /** The peer may come back as another process, to which the last stamps mean nothing. */
  public void onDisconnected(NodeName peer) {
    stamps.remove(peer);
    connectedNanos.remove(peer);
    peers.remove(peer);
  }

  /**
   * Only the clocks of these nodes count from now on. A node that is not among them follows them.
   */
  public void onRing(Set<NodeName> members) {
    voters = new TreeSet<>(members);
    judge();
  }

  /** Called at every heartbeat, because this machine's clock may have been set. */
  public void onTick() {
    judge();
  }

  /** A node that no peer has told the time takes it from its own wall clock. */
  public void useOwnClock() {
    keeper.useOwnClock();
    judge();
  }

  /** Whether this node or the peer drops the other's messages as too far ahead. */
  public boolean isOutOfStep(NodeName peer) {
    PeerClock known = peers.get(peer);
    return known != null && (known.refusesUs() || refuses(peer));
  }

  private boolean refuses(NodeName peer) {
    PeerClock known = peers.get(peer);
    return known != null && !hybrid.isCredible(known.hybridTime());
  }

  private long freshMillis() {
    return FRESH_TIMEOUTS * settings.heartbeatTimeoutMillis();
  }

  private boolean isFresh(PeerClock peer, long steadyNanos) {
    return steadyNanos - peer.wall().atNanos() <= freshMillis() * NANOS_PER_MILLI;
  }

  private void judge() {
    long steadyNanos = expiry.steadyNanos();
    long nowMillis = Math.floorDiv(steadyNanos, NANOS_PER_MILLI);
    peers.values().removeIf(peer -> !isFresh(peer, steadyNanos));
    SortedMap<NodeName, PeerClock> voting = new TreeMap<>(peers);
    if (voters != null) {
      voting.keySet().retainAll(voters);
    }
    int members = voters == null ? Integer.MAX_VALUE : voters.size();
    ClockVotes votes =
        new ClockVotes(wall.measureMillis(), voting.values(), members, toleranceMillis);
    decide(votes, nowMillis);
    confirm(votes, nowMillis);
    if (source != TimeSource.NONE) {
      nameWrongClocks(voting, votes.ownMillis());
    }
    if (leads.needsRestart(nowMillis) && !isRestarting) {
      isRestarting = true;
      onAhead.accept(new ClockAheadException(hybrid.nowMillis() - expiry.nowMillis()));
    }
  }

  private void decide(ClockVotes votes, long nowMillis) {
    TimeSource before = source;
    long beforeMillis = keeper.offsetMillis();
    boolean wasDelaying = keeper.isDelayingStep();
    if (voters == null || voters.contains(self)) {
      keeper.onVotes(votes, hybrid.nowMillis() - nowMillis, nowMillis);
    } else {
      keeper.followMembers(votes);
    }
    source = keeper.source();
    if (source == TimeSource.NONE) {
      return;
    }
    long stepMillis = before == TimeSource.NONE ? 0 : keeper.offsetMillis() - beforeMillis;
    if (stepMillis < -ExpiryClock.STEP_MILLIS) {
      // The peers' hybrid clocks keep their lead too, and must stay credible.
      hybrid.catchUp(hybrid.now());
    }
    long offsetMicros = keeper.offsetMillis() * 1_000 + wall.fractionMicros();
    // Clients are let in only after the hybrid clock has been checked against the new time.
    expiry.follow(offsetMicros, before == TimeSource.NONE ? TimeSource.OWN_CLOCK : expiry.source());
    leads.onVotes(votes.peers(), before, nowMillis);
    expiry.follow(offsetMicros, leads.isAhead() ? TimeSource.OWN_CLOCK : source);
    if (source != before) {
      log.onSource(source, expiry.nowMillis());
    }
    if (Math.abs(stepMillis) > ExpiryClock.STEP_MILLIS) {
      log.onStep(stepMillis);
    } else if (keeper.isDelayingStep() && !wasDelaying) {
      log.onStepDelayed();
    }
  }

  private void confirm(ClockVotes votes, long nowMillis) {
    boolean isConfirmed =
        expiry.source() == TimeSource.AGREED
            && (votes.members() == 1 || votes.confirms(keeper.offsetMillis()));
    expiry.confirmUntil(
        isConfirmed ? nowMillis + keeper.offsetMillis() + freshMillis() : Long.MIN_VALUE);
    if (isConfirmed || votes.peers().isEmpty()) {
      undisputedMillis = nowMillis;
      isDisputed = false;
    } else {
      isDisputed = nowMillis - undisputedMillis >= ClockSettings.PATIENCE_MILLIS;
    }
  }

  private void nameWrongClocks(SortedMap<NodeName, PeerClock> voting, long ownMillis) {
    SortedMap<NodeName, ClockBounds> walls = new TreeMap<>();
    voting.forEach((name, peer) -> walls.put(name, peer.wall()));
    walls.put(self, new ClockBounds(ownMillis - 1, ownMillis + 2, 0));
    ClockVerdict before = verdict;
    ClockVerdict after = before.next(walls, keeper.offsetMillis(), toleranceMillis);
    verdict = after;
    log.onVerdict(before, after, toleranceMillis);
  }

  /** Replaces a gateway's tolerance with that of the members. From any thread. */
  public void setTolerance(long millis) {
    toleranceMillis = millis;
  }

  /**
   * By how many milliseconds a member's wall clock is ahead of cluster time; null if that is not
   * known. From any thread.
   */
  public @Nullable Long aheadMillis(NodeName member) {
    return verdict.aheadMillis().get(member);
  }

  /** The members whose clocks are off by more than the tolerance. From any thread. */
  public SortedSet<NodeName> wrong() {
    return verdict.wrong();
  }

  /** Whether peers have been heard for a while, and none confirms the time. From any thread. */
  public boolean isDisputed() {
    return isDisputed;
  }
}
