package io.cartwheel.server.migration.export;

import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.util.HashMap;
import java.util.Map;

/**
 * Notices that a Redis evicts keys during a copy. Such a Redis acknowledges every write, so only
 * its statistics show that the copy is incomplete.
 */
final class TargetEvictions {
  private final Map<ServerUrl, Long> evictedKeys = new HashMap<>();
  private final Report report;
  private boolean isReported;

  TargetEvictions(Report report) {
    this.report = report;
  }

  /** Compares a master's count with the one from the previous call. */
  void check(ServerUrl master, ServerInfo info) {
    String field = info.field("evicted_keys");
    if (isReported || info.isCartwheel() || !field.matches("\\d{1,18}")) {
      return;
    }
    long count = Long.parseLong(field);
    Long previous = evictedKeys.put(master, count);
    if (previous != null && count > previous) {
      isReported = true;
      report.add(
          Problem.general(
              Problem.Reason.INCOMPLETE,
              master
                  + " is full and has evicted keys, so its copy may lack some;"
                  + " raise its maxmemory, and export again"));
    }
  }
}
