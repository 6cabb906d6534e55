package io.cartwheel.server.console;

import com.google.gson.annotations.SerializedName;
import io.cartwheel.cluster.node.DrainAdmin;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.server.console.Reports.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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
    /** All requests are served, but somebody should act. */
    @SerializedName("warning")
    WARNING,
    /** The node that serves the console has to refuse some requests. */
    @SerializedName("critical")
    CRITICAL
  }

  /**
   * @param notReady why this node is not ready, or null
   */
  static ClusterHealth of(List<ClusterNode> nodes, @Nullable String notReady) {
    String unavailable = isDrained(notReady) ? null : notReady;
    List<ClusterNode> members = nodes.stream().filter(ClusterNode::isMember).toList();
    List<String> problems = problems(members, unavailable);
    if (problems.isEmpty()) {
      String up = members.size() == 1 ? "its only node is" : "all " + members.size() + " nodes are";
      return new ClusterHealth(Level.OK, "The cluster is healthy: " + up + " up.", List.of());
    }
    return new ClusterHealth(
        unavailable == null ? Level.WARNING : Level.CRITICAL,
        problems.get(0),
        problems.subList(1, problems.size()));
  }

  /** The same with a finding on each linked site. */
  ClusterHealth with(List<SiteAdmin.Link> links) {
    List<String> all = new ArrayList<>(findings);
    boolean isAnyBehind = false;
    for (SiteAdmin.Link link : links) {
      isAnyBehind |= link.lagMillis() > SiteAdmin.WORRYING_LAG_MILLIS;
      all.add(
          String.format(
              Locale.ROOT,
              "Site %s is %.1f s behind.",
              link.site().name(),
              link.lagMillis() / 1000.0));
    }
    return isAnyBehind && level == Level.OK
        ? new ClusterHealth(
            Level.WARNING, "Another site lacks recent writes; see RING SITE STATUS.", all)
        : new ClusterHealth(level, summary, all);
  }

  /** The gravest first. */
  private static List<String> problems(List<ClusterNode> members, @Nullable String unavailable) {
    List<String> problems = new ArrayList<>();
    if (unavailable != null) {
      problems.add("This node cannot serve all requests: " + unavailable + ".");
    }
    String outcome = unavailable == null ? ", but the others serve all requests." : ".";
    add(problems, members, node -> !node.reachable(), "down" + outcome);
    if (unavailable == null) {
      add(
          problems,
          members,
          has(s -> s.unavailable() != null && !isDrained(s.unavailable())),
          "cut off from a quorum.");
    }
    add(problems, members, has(NodeStatus::storageStalled), "unable to write to storage.");
    add(problems, members, ClusterNode::diskLow, "low on disk space, and refusing new values.");
    add(problems, members, node -> node.reachable() && node.status() == null, "slow to answer.");
    add(
        problems,
        members,
        has(s -> DrainAdmin.DRAINED.equals(s.unavailable())),
        "drained for maintenance.");
    add(
        problems,
        members,
        has(s -> DrainAdmin.WARMING_UP.equals(s.unavailable())),
        "warming up after a start.");
    if (members.stream().anyMatch(has(status -> status.wrongClocks() > 0))) {
      problems.add("The nodes' clocks differ by more than clock.tolerance; RING NODES says whose.");
    }
    return problems;
  }

  /** A drained node is not ready, but answers all requests. */
  private static boolean isDrained(@Nullable String notReady) {
    return DrainAdmin.DRAINED.equals(notReady) || DrainAdmin.WARMING_UP.equals(notReady);
  }

  private static Predicate<ClusterNode> has(Predicate<NodeStatus> condition) {
    return node -> node.status() != null && condition.test(node.status());
  }

  private static void add(
      List<String> problems, List<ClusterNode> members, Predicate<ClusterNode> such, String state) {
    List<String> names = members.stream().filter(such).map(ClusterNode::name).toList();
    if (names.size() == 1) {
      problems.add("Node " + names.get(0) + " is " + state);
    } else if (names.size() > MAX_NAMES) {
      problems.add(names.size() + " of " + members.size() + " nodes are " + state);
    } else if (!names.isEmpty()) {
      int last = names.size() - 1;
      problems.add(
          "Nodes %s and %s are %s"
              .formatted(String.join(", ", names.subList(0, last)), names.get(last), state));
    }
  }
}
