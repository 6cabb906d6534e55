package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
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

  private static final int ROUND_MILLIS = 1_000;

  /** One gateway behind a firewall must not keep the ring from changing. */
  private static final int MAX_ROUNDS = 60;

  /** Asks members which peers and gateways they reach. */
  public interface LinkReports {
    void ask(List<NodeName> members, Consumer<SortedMap<NodeName, Set<NodeName>>> done);
  }

  private final Shard shard;
  private final LinkReports links;

  /** By taker, for the present change of the ring. */
  private final Map<NodeName, Inquiry> inquiries = new HashMap<>();

  /**
   * @param shard on whose loop the reports arrive
   */
  public GatewayWait(Shard shard, LinkReports links) {
    this.shard = shard;
    this.links = links;
  }

  /** Whether partitions may move to the taker. If not, it is being asked, and the caller polls. */
  synchronized boolean isOverFor(NodeName taker) {
    if (shard.health().gateways().isEmpty() || !shard.ring().isActive(Feature.LINK_REPORTS)) {
      return true;
    }
    Inquiry inquiry = inquiries.get(taker);
    if (inquiry == null) {
      inquiry = new Inquiry(taker);
      inquiries.put(taker, inquiry);
      shard.loop().execute(inquiry::ask);
    }
    return inquiry.isOver;
  }

  /** The next change of the ring waits again, since links and gateways may differ by then. */
  synchronized void onNothingToMove() {
    inquiries.clear();
  }

  private synchronized boolean isCurrent(Inquiry inquiry) {
    return inquiry.equals(inquiries.get(inquiry.taker));
  }

  private final class Inquiry {
    final NodeName taker;
    volatile boolean isOver;
    private int rounds;

    Inquiry(NodeName taker) {
      this.taker = taker;
    }

    void ask() {
      if (!isCurrent(this)) {
        return;
      }
      if (shard.health().isReachable(taker)) {
        links.ask(List.of(taker), reports -> onReport(reports.getOrDefault(taker, Set.of())));
      } else {
        // The gateways cannot connect either, so the taker's absence uses up no round.
        shard.loop().schedule(ROUND_MILLIS, this::ask);
      }
    }

    private void onReport(Set<NodeName> reached) {
      SortedSet<NodeName> missing = new TreeSet<>(shard.health().gateways());
      missing.removeAll(reached);
      if (missing.isEmpty()) {
        isOver = true;
      } else if (++rounds < MAX_ROUNDS) {
        shard.loop().schedule(ROUND_MILLIS, this::ask);
      } else {
        log.warn(
            "moving partitions to {}, although these gateways have no link to it: {}",
            taker,
            missing);
        isOver = true;
      }
    }
  }
}
