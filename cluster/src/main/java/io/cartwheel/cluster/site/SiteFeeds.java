package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.SiteMessages.Progress;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/** One shard's feeds to one other site. On the shard's loop only. */
final class SiteFeeds {
  private static final int REPAIRS_AT_ONCE = 8;

  private final ShardPorts ports;
  private final SiteView view;
  private final SiteMetrics metrics;
  private final long siteId;
  private final SortedMap<Integer, PartitionFeed> feeds = new TreeMap<>();

  /** By partition, the target of its latest feed. */
  private final Map<Integer, NodeName> lastTargets = new TreeMap<>();

  /** Repairs go round the partitions, so that some that keep failing do not starve the others. */
  private int lastRepaired;

  SiteFeeds(ShardPorts ports, SiteView view, SiteMetrics metrics, long siteId) {
    this.ports = ports;
    this.view = view;
    this.metrics = metrics;
    this.siteId = siteId;
  }

  long siteId() {
    return siteId;
  }

  @Nullable PartitionFeed of(int partition) {
    return feeds.get(partition);
  }

  /**
   * Keeps a feed for each partition that this node leads, to its leader at the other site.
   *
   * @param completeTime by partition, as for {@link PartitionFeed#vouch}
   */
  Progress advance(BitSet led, IntToLongFunction completeTime) {
    boolean mayShip = mayShip();
    for (PartitionFeed feed : feeds.values()) {
      if (!mayShip
          || !led.get(feed.partition())
          || !view.reports().leaders(siteId, feed.partition()).contains(feed.target())) {
        feed.end();
      }
    }
    feeds.values().removeIf(PartitionFeed::isEnded);
    long delivered = deliveredByThirdSites();
    feeds.values().forEach(feed -> feed.skipped().onDelivered(delivered));
    long watermark = Long.MAX_VALUE;
    int unrepaired = 0;
    for (int p = led.nextSetBit(0); p >= 0; p = led.nextSetBit(p + 1)) {
      PartitionFeed feed = mayShip ? feeds.computeIfAbsent(p, this::open) : null;
      if (feed != null) {
        feed.vouch(completeTime.applyAsLong(p));
      }
      watermark = Math.min(watermark, feed == null ? 0 : feed.watermark());
      unrepaired += feed != null && feed.isRepaired() ? 0 : 1;
    }
    beginRepairs();
    return new Progress(siteId, watermark, unrepaired);
  }

  private long deliveredByThirdSites() {
    SiteDirectory directory = view.directory();
    return directory.others().stream()
        .filter(site -> site.id() != siteId)
        .mapToLong(site -> view.reports().watermark(site.id(), siteId))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** A row of another site has been merged, and is not passed on. */
  void onSkipped(int partition, long originId) {
    PartitionFeed feed = feeds.get(partition);
    if (feed != null && originId != siteId) {
      feed.skipped().onSkipped(ports.shard().hybrid().now());
    }
  }

  void onBarrier(long time) {
    feeds.values().forEach(feed -> feed.skipped().onBarrier(time));
  }

  /** The senior site fills a new one alone, so that the data crosses once. */
  private boolean mayShip() {
    SiteDirectory directory = view.directory();
    Site site = directory.find(siteId);
    return site != null
        && !directory.isUnmet(site)
        && (site.state() != Site.State.JOINING
            || directory.seniorId() == directory.ownId()
            || view.reports().watermark(directory.seniorId(), siteId) > 0);
  }

  /**
   * A node that is cut off from its own site claims to lead too, but finds no write quorum. So
   * after a gap, the next claimant gets its turn.
   */
  private @Nullable PartitionFeed open(int partition) {
    List<NodeName> leaders = view.reports().leaders(siteId, partition);
    if (leaders.isEmpty()) {
      return null;
    }
    NodeName target =
        lastTargets.merge(
            partition,
            leaders.get(0),
            (last, first) -> leaders.get((leaders.indexOf(last) + 1) % leaders.size()));
    return new PartitionFeed(ports, metrics, partition, target);
  }

  private void beginRepairs() {
    long running = feeds.values().stream().filter(PartitionFeed::isRepairing).count();
    List<PartitionFeed> inTurn = new ArrayList<>(feeds.tailMap(lastRepaired + 1).values());
    inTurn.addAll(feeds.headMap(lastRepaired + 1).values());
    for (PartitionFeed feed : inTurn) {
      if (running < REPAIRS_AT_ONCE && feed.needsRepair()) {
        running++;
        lastRepaired = feed.partition();
        Runnable onRepaired = feed.beginRepair();
        new PartitionRepair(
                ports,
                feed,
                () -> {
                  onRepaired.run();
                  beginRepairs();
                })
            .start();
      }
    }
  }

  /** The node may return without rows that it has acknowledged, so even an idle feed has a gap. */
  void onDisconnected(NodeName node) {
    feeds.values().stream().filter(feed -> feed.target().equals(node)).forEach(PartitionFeed::end);
  }

  void endAll() {
    feeds.values().forEach(PartitionFeed::end);
  }
}
