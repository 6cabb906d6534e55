package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.Control.ClockReading;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ExpiryClock;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members' clocks, as their heartbeats report them. Keeps the node's {@link ExpiryClock} at
 * their median, and tells whose clock is wrong. A member that is away still counts for a while with
 * its last report, so that it does not matter who is away. On the control loop, unless a method
 * says otherwise.
 */
public final class MemberClocks {
  private static final Logger log = LoggerFactory.getLogger(MemberClocks.class);

  /** After this long a clock may have been set, or have drifted by a second. */
  private static final long REMEMBERED_NANOS = 3_600_000_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** What to answer a peer's last heartbeat with, and when it came. */
  private record Stamp(long nanos, long receivedNanos) {}

  private final NodeName self;
  private final Clock clock;
  private final ExpiryClock expiry;
  private final long toleranceMillis;
  private final long firstRoundTripNanos;
  private final SortedMap<NodeName, Stamp> stamps = new TreeMap<>();
  private final SortedMap<NodeName, ClockBounds> bounds = new TreeMap<>();

  /** The members, this node perhaps among them; null until they are known. */
  private @Nullable Set<NodeName> members;

  private volatile ClockVerdict verdict = ClockVerdict.NONE;

  /**
   * @param expiry is told the median
   * @param toleranceMillis a clock that is off by more is wrong
   * @param firstRoundTripMillis the assumed round trip of a peer's first heartbeat, which answers
   *     none of ours; the next one is measured
   */
  MemberClocks(
      NodeName self,
      Clock clock,
      ExpiryClock expiry,
      long toleranceMillis,
      int firstRoundTripMillis) {
    this.self = self;
    this.clock = clock;
    this.expiry = expiry;
    this.toleranceMillis = toleranceMillis;
    this.firstRoundTripNanos = firstRoundTripMillis * NANOS_PER_MILLI;
  }

  /** The clock reading that a heartbeat to this peer carries. */
  ClockReading readingFor(NodeName peer) {
    long now = clock.monotonicNanos();
    Stamp last = stamps.get(peer);
    return last == null
        ? new ClockReading(clock.wallMillis(), now, 0, 0)
        : new ClockReading(clock.wallMillis(), now, last.nanos, now - last.receivedNanos);
  }

  /** A peer's heartbeat has come. */
  void onReading(NodeName peer, ClockReading reading) {
    long now = clock.monotonicNanos();
    stamps.put(peer, new Stamp(reading.sentNanos(), now));
    boolean isAnswer = reading.answersNanos() != 0;
    long roundTrip =
        isAnswer ? now - reading.answersNanos() - reading.heldNanos() : firstRoundTripNanos;
    // If the peer's monotonic clock runs faster, it may claim to have held the message for longer
    // than the whole round trip took here.
    ClockBounds told = ClockBounds.of(reading.wallMillis(), Math.max(0, roundTrip), now);
    bounds.merge(peer, told, ClockBounds::and);
    judge();
  }

  /** The peer may come back as another process, to which the last stamps mean nothing. */
  void onDisconnected(NodeName peer) {
    stamps.remove(peer);
  }

  /** Only the clocks of these nodes count from now on, and this node's own. */
  void onRing(Set<NodeName> ofRing) {
    members = new TreeSet<>(ofRing);
  }

  /** Called at every heartbeat, because this machine's clock may have been set. */
  void onTick() {
    judge();
  }

  private void judge() {
    long now = clock.monotonicNanos();
    bounds.values().removeIf(clockOf -> now - clockOf.atNanos() > REMEMBERED_NANOS);
    SortedMap<NodeName, ClockBounds> all = new TreeMap<>(bounds);
    Set<NodeName> known = members;
    if (known != null) {
      all.keySet().retainAll(known);
    }
    ClockBounds own = ClockBounds.of(clock.wallMillis(), 0, now);
    all.put(self, own);
    ClockVerdict before = verdict;
    // One more clock will tell which is wrong; until it is heard, none is blamed.
    int most = known == null ? ClockVerdict.LEAST_CLOCKS : known.size();
    boolean areEnough = all.size() >= Math.min(most, ClockVerdict.LEAST_CLOCKS);
    ClockVerdict after =
        areEnough ? ClockVerdict.of(all, own, toleranceMillis, before) : ClockVerdict.NONE;
    verdict = after;
    expiry.follow(after.medianMillis());
    expiry.setCompared(areEnough);
    for (NodeName name : after.wrong()) {
      if (!before.wrong().contains(name) || before.isAhead(name) != after.isAhead(name)) {
        warn(name, after);
      }
    }
    for (NodeName name : before.wrong()) {
      if (!after.wrong().contains(name)) {
        log.info("the clock of node {} is right again", name);
      }
    }
  }

  private void warn(NodeName name, ClockVerdict found) {
    boolean isSure = found.medianMillis() != null;
    log.warn(
        "the clock of node {} is {} ms {} {}, more than clock.tolerance ({} ms): set it right{}",
        name,
        Math.abs(found.aheadMillis().getOrDefault(name, 0L)),
        found.isAhead(name) ? "ahead of" : "behind",
        isSure ? "the others'" : "this node's",
        toleranceMillis,
        isSure ? "; until then expiry goes by the others" : ", or this node's");
  }

  /**
   * By how many milliseconds a member's clock is ahead of the time by which this node judges
   * expiry; null if that is not known. From any thread.
   */
  public @Nullable Long aheadMillis(NodeName member) {
    return verdict.aheadMillis().get(member);
  }

  /** How many clocks are off by more than the tolerance. From any thread. */
  public int wrong() {
    return verdict.wrong().size();
  }
}
