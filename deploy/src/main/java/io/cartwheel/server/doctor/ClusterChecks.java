package io.cartwheel.server.doctor;

import static io.cartwheel.server.doctor.Finding.failure;
import static io.cartwheel.server.doctor.Finding.warning;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.summingLong;
import static java.util.stream.Collectors.toList;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.server.settings.LiveSettings;
import io.cartwheel.server.support.Shell;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The checks that compare nodes with each other. */
final class ClusterChecks {
  /** NTP keeps clocks far closer than this. */
  private static final long CLOCK_WARNING_MILLIS = 1_000;

  /**
   * Settings that describe one machine or follow from its heap and limits, and Redis's aliases of
   * settings that are compared under their own names.
   */
  private static final Pattern NOT_COMPARED =
      Pattern.compile(
          "node\\..*|(.*[.-])?(bind|port|announce|hosts|dir)|cluster\\.(seeds|rejoin)"
              + "|storage\\..*\\..*|.*-cache-size|.*max-?memory.*|maxclients"
              + "|.*ziplist.*|appendfsync|tls-(cert|key|ca-cert)-file");

  private static final String PASSWORD = "password_fingerprint";

  private ClusterChecks() {}

  static List<Finding> members(Survey survey) {
    List<Finding> findings = new ArrayList<>(MissingMembers.examine(survey));
    List<String> missing = MissingMembers.of(survey);
    for (Fields line : survey.ring()) {
      if (!missing.contains(line.text("name"))) {
        findings.addAll(member(line, survey, missing.size()));
      }
    }
    findings.addAll(LockoutCheck.ofMembers(survey));
    findings.addAll(SeedCheck.ofMembers(survey));
    if (survey.members().size() < survey.copies()) {
      findings.add(
          warning(
              "keys should have %d copies, but the ring has only %d of the nodes for them"
                  .formatted(survey.copies(), survey.members().size()),
              "Add nodes before you rely on this cluster."));
    }
    Map<String, List<String>> versions =
        nodesBy(survey.nodes(), node -> node.info().text("cartwheel_version"));
    if (versions.size() > 1) {
      findings.add(warning("the versions differ: " + describe(versions), "Finish the upgrade."));
    }
    if (survey.nodes().stream().anyMatch(node -> node.info().number("upgrade_pending") == 1)) {
      findings.add(
          warning(
              "an upgrade is not finalized, so the new release's formats are not in use",
              "Once all nodes run well on it, run cartwheel ring upgrade finalize;"
                  + " cartwheel ring upgrade status shows who lacks it."));
    }
    return findings;
  }

  private static List<Finding> member(Fields line, Survey survey, int down) {
    String name = line.text("name");
    if (line.text("status").equals("waiting")) {
      return List.of(
          warning(
              name + " waits to join the ring",
              "Run cartwheel ring join "
                  + Shell.quote(name)
                  + " and cartwheel ring commit, or stop the node. If its join is planned already, cartwheel ring clear cancels that."));
    }
    String silence = survey.silent().get(name);
    if (silence != null) {
      return List.of(
          warning(
              name + " is up, but could not be checked (" + silence + ")",
              "Look at its log. Run cartwheel doctor where clients run, and check the node's resp.announce and password."));
    }
    // Members that are down have their own finding; any others that a node misses are link faults.
    return survey.nodes().stream()
        .filter(node -> node.name().equals(name))
        .map(NodeReport::info)
        .filter(info -> info.number("members_reachable") + down < info.number("members"))
        .map(info ->
            failure(
                "%s reaches only %d of %d members"
                    .formatted(name, info.number("members_reachable"), info.number("members")),
                "Check peer.announce and the firewall; the log names refused handshakes."))
        .toList();
  }

  static List<Finding> clocks(Survey survey) {
    long toleranceMillis = survey.nodes().get(0).settings().number("clock.tolerance");
    List<Finding> findings = new ArrayList<>();
    for (Fields member : survey.members()) {
      long aheadMillis = member.number("clock-ahead-ms");
      String problem =
          "the clock of %s is %d ms %s"
              .formatted(
                  member.text("name"), Math.abs(aheadMillis), aheadMillis > 0 ? "ahead" : "behind");
      String advice = Condition.CLOCKS_DIFFER.advice();
      if (Math.abs(aheadMillis) > toleranceMillis) {
        findings.add(failure(problem + ", more than clock.tolerance", advice));
      } else if (Math.abs(aheadMillis) > CLOCK_WARNING_MILLIS) {
        findings.add(warning(problem, advice));
      }
    }
    return findings;
  }

  static List<Finding> settings(Survey survey, Set<String> clusterWide) {
    Set<String> names = new TreeSet<>();
    survey.nodes().forEach(node -> names.addAll(node.settings().values().keySet()));
    names.removeIf(name -> !clusterWide.contains(name) && NOT_COMPARED.matcher(name).matches());
    List<Finding> findings = new ArrayList<>();
    for (String name : names) {
      // A node of an earlier release lacks the newer settings, and cannot be given them.
      boolean mustExist = name.startsWith("keyspaces.") || clusterWide.contains(name);
      List<NodeReport> compared =
          survey.nodes().stream()
              .filter(node -> mustExist || node.settings().values().containsKey(name))
              .toList();
      Map<String, List<String>> values = nodesBy(compared, node -> node.settings().text(name));
      if (values.size() > 1) {
        String problem = name + " differs: " + describe(values);
        findings.add(
            clusterWide.contains(name)
                ? failure(problem, Condition.SETTINGS_DIFFER.advice())
                : warning(problem, howToAlign(name)));
      }
    }
    return findings;
  }

  private static String howToAlign(String setting) {
    return LiveSettings.ALL.contains(setting)
        ? "Unless this is intended, run cartwheel config set " + setting + " VALUE."
        : "Give it one value on all nodes, unless this is intended.";
  }

  /** Only a generated password has a fingerprint. */
  static List<Finding> passwords(Survey survey) {
    List<NodeReport> nodes =
        Stream.concat(survey.nodes().stream(), survey.gateways().reports().stream())
            .filter(node -> !node.info().text(PASSWORD).isEmpty())
            .toList();
    Collection<List<String>> groups = nodesBy(nodes, node -> node.info().text(PASSWORD)).values();
    if (groups.size() < 2) {
      return List.of();
    }
    return List.of(
        warning(
            groups.stream()
                .map(names -> "one on " + String.join(", ", names))
                .sorted()
                .collect(joining("; ", "the nodes' files have different passwords: ", "")),
            "If a change of the password is under way, cartwheel rotate status DIR says what remains."));
  }

  static List<Finding> racks(Survey survey) {
    List<Fields> members = survey.members();
    int copies = survey.copies();
    List<String> without =
        members.stream().filter(m -> m.text("rack").isEmpty()).map(m -> m.text("name")).toList();
    if (without.size() == members.size()) {
      // With up to N members, each has a copy of everything, wherever it stands.
      return members.size() <= copies
          ? List.of()
          : List.of(
              warning(
                  "no node has a rack, so all copies of a key may share one",
                  "If the machines are in several racks or zones, set node.rack on each, restart them, and run ring commit."));
    }
    if (!without.isEmpty()) {
      return List.of(
          warning(
              "no rack is set on " + String.join(", ", without) + ", but on the other nodes",
              "Set node.rack on all nodes; one without counts as a rack of its own."));
    }
    Map<String, Long> weights =
        members.stream()
            .collect(
                groupingBy(
                    m -> m.text("rack"), TreeMap::new, summingLong(m -> m.number("weight"))));
    if (weights.size() < Math.min(copies, members.size())) {
      return List.of(
          warning(
              "%d copies of each key share the racks %s".formatted(copies, weights.keySet()),
              "Spread the nodes over " + copies + " racks, so that losing one costs one copy."));
    }
    long total = weights.values().stream().mapToLong(Long::longValue).sum();
    // A rack holds one copy of a key at most, so weight beyond an Nth of the total is unused.
    if (members.size() > copies && Collections.max(weights.values()) * copies > total) {
      return List.of(
          warning(
              "the racks have uneven weights " + weights + ", so nodes in small racks carry more",
              "Give each rack the same number of nodes, or the same total weight."));
    }
    return List.of();
  }

  private static Map<String, List<String>> nodesBy(
      List<NodeReport> nodes, Function<NodeReport, String> value) {
    return nodes.stream()
        .collect(groupingBy(value, TreeMap::new, mapping(NodeReport::name, toList())));
  }

  private static String describe(Map<String, List<String>> nodesByValue) {
    return nodesByValue.entrySet().stream()
        .map(group -> "'" + group.getKey() + "' on " + String.join(", ", group.getValue()))
        .collect(joining("; "));
  }
}
