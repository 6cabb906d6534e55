package io.cartwheel.server.console;

import com.google.gson.annotations.SerializedName;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.cluster.state.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether the cluster is healthy.
 *
 * @param summary one sentence on the gravest problem
 * @param findings one sentence on each further problem, and on each linked site
 */
record ClusterHealth(Level level, String summary, List<String> findings) {
  /** Further nodes are only counted. */
  private static final int MAX_NAMES = 3;

  enum Level {
    @SerializedName("ok")
    OK,
    /** The nodes report no problem, but the doctor has no result yet. */
    @SerializedName("neutral")
    UNKNOWN,
    /** Somebody should act. */
    @SerializedName("warning")
    WARNING,
    /** The node that serves the console is unavailable. */
    @SerializedName("critical")
    CRITICAL
  }

  /**
   * @param own the state of the node that serves the console
   */
  static ClusterHealth of(List<ClusterNode> nodes, NodeState own) {
    List<ClusterNode> members = nodes.stream().filter(ClusterNode::isMember).toList();
    List<String> problems = problems(members, own);
    if (problems.isEmpty()) {
      String up = members.size() == 1 ? "its only node is" : "all " + members.size() + " nodes are";
      return new ClusterHealth(Level.OK, "The cluster is healthy: " + up + " up.", List.of());
    }
    return new ClusterHealth(
        own.severity() == Severity.UNAVAILABLE ? Level.CRITICAL : Level.WARNING,
        problems.get(0),
        problems.subList(1, problems.size()));
  }

  /** The same with the gateways that cannot serve, whose applications no member can help. */
  ClusterHealth withGateways(List<ClusterGateway> gateways) {
    Map<String, List<String>> bySummary = new TreeMap<>();
    for (ClusterGateway gateway : gateways) {
      ClusterGateway.Problem problem = gateway.problem();
      if (problem != null) {
        bySummary
            .computeIfAbsent(problem.summary(), _ -> new ArrayList<>())
            .add(gateway.description());
      }
    }
    if (bySummary.isEmpty()) {
      return this;
    }
    List<String> problems = new ArrayList<>();
    if (level != Level.OK) {
      problems.add(summary);
      problems.addAll(findings);
    }
    bySummary.forEach(
        (state, names) -> problems.add(sentence("Gateway", names, gateways.size(), state + ".")));
    return new ClusterHealth(
        level == Level.OK ? Level.WARNING : level,
        problems.getFirst(),
        problems.subList(1, problems.size()));
  }

  /**
   * The same with the doctor's verdict. It quotes no finding, because those need further rights.
   *
   * @param checkup null while there is none
   */
  ClusterHealth judgedBy(@Nullable Checkup checkup) {
    if (checkup == null) {
      return level == Level.OK
          ? new ClusterHealth(
              Level.UNKNOWN, "All nodes are up; the doctor is checking them.", findings)
          : this;
    } else if (checkup.failures() == 0) {
      return this;
    }
    String failures = checkup.failures() + (checkup.failures() == 1 ? " failure." : " failures.");
    if (level == Level.OK) {
      return new ClusterHealth(
          Level.WARNING, "All nodes are up, but the doctor finds " + failures, findings);
    }
    List<String> all = new ArrayList<>(findings);
    all.add("The doctor finds " + failures);
    return new ClusterHealth(level, summary, all);
  }

  /** The same with a finding on each linked site. */
  ClusterHealth with(List<SiteAdmin.Link> links) {
    List<String> all = new ArrayList<>(findings);

    for (SiteAdmin.Link link : links) {
      all.add(
          String.format(
              Locale.ROOT,
              "Site %s is %.1f s behind.",
              link.site().name(),
              link.lagMillis() / 1000.0));
    }
    return new ClusterHealth(level, summary, all);
  }

  /** The gravest first. */
  private static List<String> problems(List<ClusterNode> members, NodeState own) {
    List<String> problems = new ArrayList<>();
    List<Condition> others = new ArrayList<>(List.of(Condition.values()));
    for (Condition condition : own.conditions()) {
      if (condition.severity() == Severity.UNAVAILABLE) {
        problems.add("This node cannot serve all requests: " + own.reason(condition) + ".");
        others.remove(condition);
      }
    }
    boolean servesAll =
        problems.isEmpty()
            && members.stream()
                .noneMatch(node ->
                    node.reachable()
                        && node.state().conditions().stream().anyMatch(ClusterHealth::isFault));
    add(
        problems,
        members,
        node -> !node.reachable(),
        servesAll ? "down, but the others serve all requests." : "down.");
    others.sort(Comparator.comparing(condition -> !isFault(condition)));
    for (Condition condition : others) {
      add(problems, members, node -> node.state().has(condition), condition.summary() + ".");
    }
    add(problems, members, node -> node.reachable() && node.status() == null, "slow to answer.");
    return problems;
  }

  private static boolean isFault(Condition condition) {
    return condition.severity() == Severity.DEGRADED
        || condition.severity() == Severity.UNAVAILABLE;
  }

  private static void add(
      List<String> problems, List<ClusterNode> members, Predicate<ClusterNode> such, String state) {
    List<String> names = members.stream().filter(such).map(ClusterNode::name).toList();
    if (!names.isEmpty()) {
      problems.add(sentence("Node", names, members.size(), state));
    }
  }

  /**
   * @param total how many of the kind there are
   */
  private static String sentence(String kind, List<String> names, int total, String state) {
    if (names.size() == 1) {
      return "%s %s is %s".formatted(kind, names.getFirst(), state);
    } else if (names.size() > MAX_NAMES) {
      return "%s of %s %ss are %s"
          .formatted(names.size(), total, kind.toLowerCase(Locale.ROOT), state);
    }
    String allButLast = String.join(", ", names.subList(0, names.size() - 1));
    return "%ss %s and %s are %s".formatted(kind, allButLast, names.getLast(), state);
  }
}
