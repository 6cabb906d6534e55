package io.cartwheel.server.console;

import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.ring.RingCommands;
import io.cartwheel.server.doctor.Doctor;
import io.cartwheel.server.doctor.Finding;
import io.cartwheel.server.doctor.Finding.Severity;
import io.cartwheel.server.doctor.PeerSurvey;
import io.cartwheel.server.doctor.Survey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What one run of the doctor has found.
 *
 * @param findings failures first; the counts also cover those beyond {@link #MAX_FINDINGS}
 */
@NullMarked
record Checkup(int failures, int warnings, List<Item> findings) {
  /** A fault of every node of a large cluster would fill the page; the command lists all. */
  static final int MAX_FINDINGS = 100;

  record Item(String check, boolean isFailure, String problem, String advice) {}

  /**
   * Asks all nodes, and blocks until they have answered or timed out. Empty if this node has not.
   *
   * @param clusterWide the settings that must be the same on all nodes
   */
  static Optional<Checkup> run(Services node, Inspector inspector, Set<String> clusterWide) {
    return PeerSurvey.take(
            node.ring().self().value(), RingCommands.nodeLines(node), new PeerDetails(inspector))
        .map(survey -> of(examine(survey, clusterWide)));
  }

  private static Map<String, List<Finding>> examine(Survey survey, Set<String> clusterWide) {
    Map<String, List<Finding>> checks = Doctor.examine(survey, clusterWide);
    checks.put("keyspaces", Doctor.examineKeyspaces(survey));
    return checks;
  }

  static Checkup of(Map<String, List<Finding>> checks) {
    List<Item> all = new ArrayList<>();
    checks.forEach((check, findings) -> {
      for (Finding found : findings) {
        boolean isFailure = found.severity() == Severity.FAILURE;
        all.add(new Item(check, isFailure, found.problem(), found.advice()));
      }
    });
    all.sort(Comparator.comparing(item -> !item.isFailure));
    int failures = (int) all.stream().filter(Item::isFailure).count();
    return new Checkup(failures, all.size() - failures, all.stream().limit(MAX_FINDINGS).toList());
  }
}
