package io.cartwheel.server.doctor;

import io.cartwheel.cluster.state.Condition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Turns the conditions that the nodes report into findings. */
final class StateFindings {
  /**
   * The doctor's own comparison of the nodes names the values, so these matter only if that found
   * nothing.
   */
  private static final Set<Condition> COMPARED =
      Set.of(Condition.SETTINGS_DIFFER, Condition.CLOCKS_DIFFER, Condition.HINTS_WAITING);

  private StateFindings() {}

  /** Puts them before the other findings of their checks. */
  static void addTo(Map<String, List<Finding>> checks, Survey survey) {
    Map<String, List<Finding>> reported = new LinkedHashMap<>();
    for (NodeReport node : survey.nodes()) {
      for (Condition condition : node.state().conditions()) {
        if (ProgressCheck.CONDITIONS.contains(condition)) {
          continue;
        }
        String check = checkOf(condition);
        if (!COMPARED.contains(condition) || checks.getOrDefault(check, List.of()).isEmpty()) {
          reported.computeIfAbsent(check, name -> new ArrayList<>()).add(finding(node, condition));
        }
      }
    }
    reported.forEach((check, findings) -> findings.addAll(checks.getOrDefault(check, List.of())));
    checks.putAll(reported);
  }

  private static String checkOf(Condition condition) {
    return switch (condition) {
      case DISK_LOW, STORAGE_STALLED, STORAGE_UNREACHABLE, SCRUB_FINDINGS, SCRUB_OVERDUE -> "disk";
      case RECOVERY_POINT_OVERDUE -> "backup";
      case KEYS_BLOCKED, WITHOUT_VOTE -> "linearizable";
      case SITE_FILLING,
          SITE_INCOMPLETE,
          SITE_REMOVED,
          SITE_OUTDATED,
          SITE_UNREACHABLE,
          SITE_DIFFERS,
          SITE_LAGGING ->
          "sites";
      case HINTS_WAITING -> "hints";
      case SETTINGS_DIFFER -> "settings";
      case CLOCKS_DIFFER, TIME_DISPUTED -> "clocks";
      default -> "members";
    };
  }

  private static Finding finding(NodeReport node, Condition condition) {
    String reason = node.state().reason(condition);
    String advice = condition.advice();
    return switch (condition.severity()) {
      case OK, WARNING -> Finding.warning(node.name() + " " + reason, advice);
      case DEGRADED -> Finding.failure(node.name() + " " + reason, advice);
      case MAINTENANCE -> Finding.warning(node.name() + " is " + condition.summary(), advice);
      case UNAVAILABLE ->
          Finding.failure(node.name() + " cannot serve all requests: " + reason, advice);
    };
  }
}
