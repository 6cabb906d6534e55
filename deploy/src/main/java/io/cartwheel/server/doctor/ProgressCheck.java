package io.cartwheel.server.doctor;

import io.cartwheel.cluster.state.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Reports background work that waits for a node or site. Most nodes wait for the same one, so equal
 * reasons share a finding.
 */
@NullMarked
final class ProgressCheck {
  static final List<Condition> CONDITIONS =
      List.of(
          Condition.PURGE_WAITING,
          Condition.REPAIR_WAITING,
          Condition.MOVES_WAITING,
          Condition.KEYSPACES_WAITING,
          Condition.UPGRADE_WAITING,
          Condition.SITES_WAITING);

  /** More nodes are only counted. */
  private static final int MAX_NAMES = 5;

  private ProgressCheck() {}

  static List<Finding> examine(Survey survey) {
    List<Finding> findings = new ArrayList<>();
    for (Condition condition : CONDITIONS) {
      Map<String, List<String>> nodesByReason = new TreeMap<>();
      for (NodeReport node : survey.nodes()) {
        String reason = node.state().reason(condition);
        if (reason != null) {
          nodesByReason.computeIfAbsent(reason, any -> new ArrayList<>()).add(node.name());
        }
      }
      nodesByReason.forEach((reason, nodes) ->
          findings.add(Finding.warning(subject(nodes) + " " + reason, condition.advice())));
    }
    return findings;
  }

  private static String subject(List<String> nodes) {
    return nodes.size() > MAX_NAMES ? nodes.size() + " nodes" : String.join(", ", nodes);
  }
}
