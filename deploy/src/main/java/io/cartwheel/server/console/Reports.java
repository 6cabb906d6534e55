package io.cartwheel.server.console;

import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects what each node says of itself. Reports travel between the nodes as JSON, so a later
 * release can add fields.
 */
final class Reports {
  static final String STATUS = "status";
  static final String SLOW_LOG = "slowlog";

  private final Inspector inspector;

  /**
   * @param hints how many it holds for each other node
   * @param caches null from a node of release 1.0.0
   */
  record StatusReport(
      NodeStatus status,
      Traffic traffic,
      Map<String, Long> hints,
      boolean hintsPaused,
      boolean unsavedSecret,
      @Nullable List<CacheStatus> caches) {}

  /**
   * @param unavailable why it cannot serve, or null
   * @param conflicts keys with siblings of which it is the first reachable owner
   * @param importStatus the first line of RING IMPORT STATUS; null if it has run no import
   */
  record NodeStatus(
      String version,
      long upSeconds,
      @Nullable String unavailable,
      int clients,
      long diskFreeBytes,
      long diskTotalBytes,
      boolean storageStalled,
      long wrongClocks,
      long conflicts,
      int partitionsNotCurrent,
      long rowsRepaired,
      @Nullable Map<String, String> importStatus) {}

  record SlowCommand(String node, long timeMillis, long micros, List<Bytes> words, String client) {}

  Reports(Inspector inspector) {
    this.inspector = inspector;
  }

  /** By the names of the nodes that answer. */
  SortedMap<String, StatusReport> statuses() {
    return collect(STATUS, StatusReport.class);
  }

  SortedMap<String, SlowCommand[]> slowLogs() {
    return collect(SLOW_LOG, SlowCommand[].class);
  }

  private <T> SortedMap<String, T> collect(String name, Class<T> type) {
    SortedMap<NodeName, byte[]> answers = Waiting.forResult(done -> inspector.reports(name, done));
    SortedMap<String, T> reports = new TreeMap<>();
    answers.forEach(
        (node, json) -> {
          T report = Json.read(json, type);
          if (report != null) {
            reports.put(node.value(), report);
          }
        });
    return reports;
  }
}
