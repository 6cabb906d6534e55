package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.message.SiteMessages.Progress;
import io.cartwheel.cluster.message.SiteMessages.Report;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the nodes of all sites, this one included, have reported. Safe for use by all threads. */
final class SiteReports {
  /** An older report does not show that its site is still calm. */
  static final long FRESH_NANOS = 1_000_000_000;

  private record Heard(long siteId, Report report, BitSet led, long nanos) {}

  private record Direction(long fromId, long toId) {}

  private final int partitions;
  private final Clock clock;
  private final SortedMap<NodeName, Heard> latest = new TreeMap<>();

  /** By partition. A watermark stays true when the node that reported it is gone. */
  private final Map<Direction, long[]> watermarks = new LinkedHashMap<>();

  SiteReports(int partitions, Clock clock) {
    this.partitions = partitions;
    this.clock = clock;
  }

  synchronized void onReport(long siteId, NodeName from, Report report) {
    BitSet led = new BitSet(partitions);
    report.led().forEach(partition -> led.set(partition, partition < partitions));
    latest.put(from, new Heard(siteId, report, led, clock.monotonicNanos()));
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
    long[] marks = watermarks.get(new Direction(fromId, toId));
    return marks == null ? 0 : Arrays.stream(marks).min().orElseThrow();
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

  /**
   * The node that leads a partition at a site. Of several, one that has fallen silent comes last.
   */
  synchronized @Nullable NodeName leader(long siteId, int partition) {
    NodeName silent = null;
    for (Map.Entry<NodeName, Heard> node : latest.entrySet()) {
      Heard heard = node.getValue();
      if (heard.siteId == siteId && heard.led.get(partition)) {
        if (isFresh(heard)) {
          return node.getKey();
        }
        silent = node.getKey();
      }
    }
    return silent;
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

  /** Whether some node of a site has reported within the last second. */
  synchronized boolean isHeard(long siteId) {
    return latest.values().stream().anyMatch(heard -> heard.siteId == siteId && isFresh(heard));
  }

  synchronized boolean isCalm(NodeName node) {
    Heard heard = latest.get(node);
    return heard != null && isFresh(heard) && heard.report.isCalm();
  }

  private boolean isFresh(Heard heard) {
    return clock.monotonicNanos() - heard.nanos < FRESH_NANOS;
  }
}
