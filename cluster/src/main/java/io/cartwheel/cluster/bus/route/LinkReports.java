package io.cartwheel.cluster.bus.route;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.shard.RepeatedCall;
import io.cartwheel.cluster.shard.Shard;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a member's peers to which nodes it can forward, whenever that changes. They must know it
 * before one of their own links fails. On the first shard's loop only.
 */
@NullMarked
final class LinkReports {
  private static final int FIRST_REPEAT_MILLIS = 50;
  private static final int MAX_REPEAT_MILLIS = 400;

  private static final int RANK_STEP = 8;

  private record Content(List<NodeName> peers, int rank, int nodes) {}

  private record Sent(Content content, RepeatedCall call) {}

  private final Shard shard;
  private final Map<NodeName, Sent> latest = new TreeMap<>();
  private long number;

  LinkReports(Shard shard) {
    this.shard = shard;
  }

  /** Sends a report to each peer whose latest one is out of date. */
  void update(Collection<NodeName> peers, SortedSet<NodeName> serving) {
    List<NodeName> members = List.copyOf(shard.health().reachable());
    List<NodeName> all = List.copyOf(peers);
    // Gateways reach each other through a relay, so they need not hear of each other.
    List<NodeName> ranked =
        Feature.NODE_RANKS.isActiveAt(shard.ring().clusterVersion())
            ? List.copyOf(serving)
            : List.of();
    for (NodeName peer : all) {
      report(
          peer,
          members.contains(peer)
              ? new Content(all, 0, 0)
              : new Content(
                  members,
                  Math.max(0, Collections.binarySearch(ranked, peer)),
                  placesFor(ranked.size())));
    }
  }

  /** Rounds up, so that not every node that comes or goes causes a report to each gateway. */
  static int placesFor(int nodes) {
    return Math.ceilDiv(nodes, RANK_STEP) * RANK_STEP;
  }

  private void report(NodeName to, Content content) {
    Sent last = latest.get(to);
    if (last != null && last.content.equals(content)) {
      return;
    }
    reset(to);
    long next = ++number;
    RepeatedCall call =
        new RepeatedCall(shard, new Backoff(FIRST_REPEAT_MILLIS, MAX_REPEAT_MILLIS), failure -> {});
    latest.put(to, new Sent(content, call));
    call.ask(
        new Question<>(
            to,
            EventMessages.Notified.class,
            id ->
                new EventMessages.LinkState(
                    id, shard.incarnation(), next, content.peers, content.rank, content.nodes)),
        acknowledgement -> {});
  }

  /** Forgets what a peer was told, because its link has failed or is new. */
  void reset(NodeName peer) {
    Sent last = latest.remove(peer);
    if (last != null) {
      last.call.close();
    }
  }
}
