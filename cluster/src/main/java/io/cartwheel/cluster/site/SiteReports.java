package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.message.SiteMessages.Progress;
import io.cartwheel.cluster.message.SiteMessages.Report;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the nodes of all sites, this one included, have reported. Safe for use by all threads. */
final class SiteReports {
  /** An older report does not show that its site is still calm. */
  static final long FRESH_NANOS = 1_000_000_000;

  private record Heard(NodeName node, long siteId, Report report, BitSet led, long nanos) {}

  private record Direction(long fromId, long toId) {}

  private final int partitions;
  private final Clock clock;
  private final SortedMap<NodeName, Heard> latest = new TreeMap<>();

  /** By partition. A watermark stays true when the node that reported it is gone. */
  private final Map<Direction, long[]> watermarks = new LinkedHashMap<>();

  /** Of all partitions together, as other members have passed them on. */
  private final Map<Direction, Long> relayed = new LinkedHashMap<>();

  SiteReports(int partitions, Clock clock) {
    this.partitions = partitions;
    this.clock = clock;
  }

  synchronized void onReport(long siteId, NodeName from, Report report) {
    BitSet led = new BitSet(partitions);
    report.led().forEach(partition -> led.set(partition, partition < partitions));
    latest.put(from, new Heard(from, siteId, report, led, clock.monotonicNanos()));
    for (Progress progress : report.progress()) {
      long[] marks =
          watermarks.computeIfAbsent(
              new Direction(siteId, progress.siteId()), any -> new long[partitions]);
      for (int p = led.nextSetBit(0); p >= 0; p = led.nextSetBit(p + 1)) {
        marks[p] = Math.max(marks[p], progress.watermark());
      }
    }
  }

  synchronized void retain(Predicate<NodeName> isConnected) {
    latest.keySet().removeIf(isConnected.negate());
  }

  /** As {@link Progress#watermark}, of all partitions. */
  synchronized long watermark(long fromId, long toId) {
    Direction direction = new Direction(fromId, toId);
    return Math.max(reported(direction), relayed.getOrDefault(direction, 0L));
  }

  private long reported(Direction direction) {
    long[] marks = watermarks.get(direction);
    return marks == null ? 0 : Arrays.stream(marks).min().orElseThrow();
  }

  /** What this node has learned first-hand about the directions between some sites. */
  synchronized List<SiteMessages.Watermark> toRelay(LongPredicate isListed) {
    return watermarks.keySet().stream()
        .filter(one -> isListed.test(one.fromId) && isListed.test(one.toId))
        .map(one -> new SiteMessages.Watermark(one.fromId, one.toId, reported(one)))
        .toList();
  }

  synchronized void onRelayed(List<SiteMessages.Watermark> marks) {
    marks.forEach(
        one -> relayed.merge(new Direction(one.fromId(), one.toId()), one.time(), Math::max));
  }

  /** How many partitions have yet to be compared; those that nobody reports count too. */
  int unrepaired(long fromId, long toId) {
    int repaired = 0;
    for (Report report : of(fromId)) {
      for (Progress progress : report.progress()) {
        repaired += progress.siteId() == toId ? report.led().size() - progress.unrepaired() : 0;
      }
    }
    return Math.max(0, partitions - repaired);
  }

  /** The latest report of each connected node of a site. */
  synchronized List<Report> of(long siteId) {
    return latest.values().stream()
        .filter(heard -> heard.siteId == siteId)
        .map(Heard::report)
        .toList();
  }

  /** The first of the {@link #leaders}. */
  @Nullable NodeName leader(long siteId, int partition) {
    List<NodeName> leaders = leaders(siteId, partition);
    return leaders.isEmpty() ? null : leaders.get(0);
  }

  /**
   * The nodes that claim to lead a partition at a site; silent ones only if there is no other. The
   * node with the most claims comes last, because one that has lost its peers claims all it owns.
   */
  synchronized List<NodeName> leaders(long siteId, int partition) {
    List<Heard> claims = new ArrayList<>();
    for (Heard heard : latest.values()) {
      if (heard.siteId == siteId && heard.led.get(partition)) {
        claims.add(heard);
      }
    }
    if (claims.size() == 1) {
      return List.of(claims.get(0).node);
    }
    List<Heard> fresh = claims.stream().filter(this::isFresh).toList();
    return (fresh.isEmpty() ? claims : fresh)
        .stream()
            .sorted(Comparator.comparingInt(heard -> heard.report.led().size()))
            .map(Heard::node)
            .toList();
  }

  synchronized List<NodeName> nodesOf(long siteId) {
    return latest.entrySet().stream()
        .filter(node -> node.getValue().siteId == siteId)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Whether a site has all its members, and this node hears from all its leaders. */
  synchronized boolean isWhole(long siteId) {
    return nodesOf(siteId).stream().anyMatch(this::isCalm)
        && IntStream.range(0, partitions).allMatch(p -> leader(siteId, p) != null);
  }

  /** Whether a node has reported at all since it was last unreachable. */
  synchronized boolean hasReported(NodeName node) {
    return latest.containsKey(node);
  }

  /** Whether some node of a site has reported within the last second. */
  boolean isHeard(long siteId) {
    return !heardNodes(siteId).isEmpty();
  }

  /** The nodes of a site that have reported within the last second. */
  synchronized List<NodeName> heardNodes(long siteId) {
    return latest.values().stream()
        .filter(heard -> heard.siteId == siteId && isFresh(heard))
        .map(Heard::node)
        .toList();
  }

  synchronized boolean isCalm(NodeName node) {
    Heard heard = latest.get(node);
    return heard != null && isFresh(heard) && heard.report.isCalm();
  }

  private boolean isFresh(Heard heard) {
    return clock.monotonicNanos() - heard.nanos < FRESH_NANOS;
  }
}
