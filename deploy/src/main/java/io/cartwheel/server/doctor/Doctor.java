package io.cartwheel.server.doctor;

import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.client.ReportedKeyspaces;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Runs all checks on a survey. */
public final class Doctor {
  private Doctor() {}

  /**
   * The findings of each check, by its name; a check that has passed has none.
   *
   * @param clusterWide the settings that must be the same on all nodes
   */
  public static Map<String, List<Finding>> examine(Survey survey, Set<String> clusterWide) {
    Map<String, List<Finding>> checks = new LinkedHashMap<>();
    checks.put("members", ClusterChecks.members(survey));
    checks.put("clocks", ClusterChecks.clocks(survey));
    checks.put("descriptors", onEachNode(survey, NodeChecks::descriptors));
    checks.put("disk", onEachNode(survey, node -> NodeChecks.disk(node, survey)));
    checks.put("heap", onEachNode(survey, NodeChecks::heap));
    List<Finding> settings = new ArrayList<>(ClusterChecks.settings(survey, clusterWide));
    settings.addAll(onEachNode(survey, UnsavedEventsCheck::examine));
    settings.addAll(onEachNode(survey, NodeChecks::settingsFile));
    checks.put("settings", settings);
    checks.put("hints", onEachNode(survey, node -> NodeChecks.hints(node, survey)));
    checks.put("progress", ProgressCheck.examine(survey));
    checks.put("racks", ClusterChecks.racks(survey));
    checks.put("import", ImportCheck.examine(survey));
    List<Finding> security = new ArrayList<>(onEachNode(survey, NodeChecks::security));
    security.addAll(ClusterChecks.passwords(survey));
    checks.put("security", security);
    checks.put("backup", BackupCheck.examine(survey));
    if (survey.nodes().stream().anyMatch(node -> node.info().number("site_lag") > 0)) {
      checks.put("sites", List.of());
    }
    List<Finding> gateways = GatewayCheck.examine(survey, clusterWide);
    if (!gateways.isEmpty() || !survey.gatewayNames().isEmpty()) {
      checks.put("gateways", gateways);
    }
    StateFindings.addTo(checks, survey);
    return checks;
  }

  /** The checks of keyspaces that read no key; {@link PrefixCheck} has the others. */
  public static List<Finding> examineKeyspaces(Survey survey) {
    NodeReport node = survey.nodes().get(0);
    List<String> settings = node.settingItems();
    List<Finding> findings = new ArrayList<>();
    try {
      boolean isSite = !node.settings().text("site.name").isEmpty();
      Keyspaces keyspaces = ReportedKeyspaces.of(settings);
      findings.addAll(new SiblingCheck(keyspaces, isSite).observedIn(survey));
      findings.addAll(DefaultsCheck.examine(node, keyspaces, isSite));
    } catch (IOException e) {
      findings.add(
          Finding.warning(
              "the keyspaces were not checked for siblings: " + e.getMessage(),
              "Use the doctor of the newest release that the nodes run."));
    }
    findings.addAll(new FlushCheck(settings).findings());
    return findings;
  }

  private static List<Finding> onEachNode(
      Survey survey, Function<NodeReport, List<Finding>> check) {
    return survey.nodes().stream().map(check).flatMap(List::stream).toList();
  }
}
