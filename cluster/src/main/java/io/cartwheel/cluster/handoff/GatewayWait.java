package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back the moves to a member until this node's gateways have a lease from it. A gateway dials
 * a new member only after its admission, and would have no quorum for the keys that pass to two
 * such members before it has connected. Safe for use by all threads.
 */
@NullMarked
public final class GatewayWait {
  private static final Logger log = LoggerFactory.getLogger(GatewayWait.class);

  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A gateway usually connects within this time, which is not worth a line in the log. */
  private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** One gateway behind a firewall must not keep the ring from changing. */
  private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Asks members which peers and gateways they reach. */
  public interface LinkReports {
    /**
     * @param done called once and later, with the members that have answered in time
     */
    void ask(List<NodeName> members, Consumer<SortedMap<NodeName, Set<NodeName>>> done);
  }

  private final Shard shard;
  private final LinkReports links;

  /** By taker, for the present change of the ring. */
  private final Map<NodeName, Inquiry> inquiries = new HashMap<>();

  /**
   * @param shard any of this node; only its thread-safe views are used
   */
  public GatewayWait(Shard shard, LinkReports links) {
    this.shard = shard;
    this.links = links;
  }

  /** Whether the gateways allow moves to the taker. The caller polls, which drives the inquiry. */
  synchronized boolean isOverFor(NodeName taker) {
    if (!shard.health().isReachable(taker)) {
      // The gateways have to connect anew when the taker is back.
      inquiries.remove(taker);
      return false;
    }
    return inquiries.computeIfAbsent(taker, Inquiry::new).isOver();
  }

  /** The next change of the ring waits again, since links and gateways may differ by then. */
  synchronized void onNothingToMove() {
    inquiries.clear();
  }

  private long nanos() {
    return shard.clock().monotonicNanos();
  }

  private final class Inquiry {
    private final NodeName taker;
    private final long begunNanos = nanos();
    private final Set<NodeName> linked = new HashSet<>();

    /** A gateway that falls silent stays here: one that is slow to connect also stalls. */
    private final SortedSet<NodeName> missing = new TreeSet<>();

    private long nextQuestionNanos = begunNanos;
    private boolean isAsking;
    private boolean isLogged;
    private boolean hasExpired;

    Inquiry(NodeName taker) {
      this.taker = taker;
    }

    boolean isOver() {
      if (hasExpired) {
        return true;
      }
      missing.addAll(shard.health().gateways());
      missing.removeAll(linked);
      if (missing.isEmpty()) {
        return true;
      }
      if (!isAsking && nanos() - nextQuestionNanos >= 0) {
        isAsking = true;
        links.ask(List.of(taker), reports -> onReport(reports.getOrDefault(taker, Set.of())));
      }
      return false;
    }

    private void onReport(Set<NodeName> reached) {
      synchronized (GatewayWait.this) {
        isAsking = false;
        nextQuestionNanos = nanos() + PAUSE_NANOS;
        linked.addAll(reached);
        missing.removeAll(linked);
        if (!missing.isEmpty()) {
          onMissing(nanos() - begunNanos);
        }
      }
    }

    private void onMissing(long waitedNanos) {
      if (waitedNanos >= LIMIT_NANOS) {
        hasExpired = true;
        log.warn("moving partitions to {}, although it reports no link to {}", taker, missing);
      } else if (waitedNanos >= QUIET_NANOS && !isLogged) {
        isLogged = true;
        log.info("moves to {} wait up to a minute for gateways to connect: {}", taker, missing);
      }
    }
  }
}
