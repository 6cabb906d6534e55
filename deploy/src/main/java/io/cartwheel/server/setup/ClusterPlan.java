package io.cartwheel.server.setup;

import io.cartwheel.server.setup.History.Topic;
import io.cartwheel.server.support.UserError;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Everything that a cluster's settings files are made from. The constructor throws {@link
 * UserError} for nodes that could not form a cluster.
 */
public record ClusterPlan(
    String name, Credentials credentials, KeyspacePlan keyspaces, List<PlannedNode> nodes) {
  private static final int MIN_MEMBERS = 3;
  private static final int MAX_OF_A_ROLE = 100;
  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,47}");

  public ClusterPlan {
    nodes = List.copyOf(nodes);
    checkName("the cluster's name", name);
    List<PlannedNode> members = nodes.stream().filter(PlannedNode::isMember).toList();
    if (members.isEmpty()) {
      throw UserError.usage("no member is listed");
    } else if (Math.max(members.size(), nodes.size() - members.size()) > MAX_OF_A_ROLE) {
      throw UserError.usage("too many hosts; allowed: up to 100 members and 100 gateways");
    }
    checkRacks(nodes);
    for (int i = 0; i < nodes.size(); i++) {
      for (PlannedNode later : nodes.subList(i + 1, nodes.size())) {
        checkTogether(nodes.get(i), later);
      }
    }
  }

  /** A new cluster, with a random secret and password. */
  public static ClusterPlan create(String name, KeyspacePlan keyspaces, List<PlannedNode> nodes) {
    // A stored plan may have fewer, while a dead member is being replaced.
    if (nodes.stream().filter(PlannedNode::isMember).count() < MIN_MEMBERS) {
      throw UserError.usage(
          "a cluster needs at least 3 members to outlast a failure; give --members HOST,HOST,HOST");
    }
    return new ClusterPlan(name, Credentials.random(), keyspaces, nodes);
  }

  ClusterPlan with(List<PlannedNode> added) {
    History history = credentials.history().minus(Topic.REMOVED_SEEDS, seedsOf(added));
    return new ClusterPlan(
        name,
        credentials.with(history),
        keyspaces,
        Stream.concat(nodes.stream(), added.stream()).toList());
  }

  ClusterPlan without(List<PlannedNode> removed) {
    History history = credentials.history().plus(Topic.REMOVED_SEEDS, seedsOf(removed));
    return new ClusterPlan(
        name,
        credentials.with(history).revised(),
        keyspaces,
        nodes.stream().filter(node -> !removed.contains(node)).toList());
  }

  ClusterPlan with(Credentials next) {
    return new ClusterPlan(name, next, keyspaces, nodes);
  }

  /** The peer addresses of the members among some nodes. */
  static List<String> seedsOf(List<PlannedNode> nodes) {
    return nodes.stream()
        .filter(PlannedNode::isMember)
        .map(member -> member.peerAddress().toString())
        .toList();
  }

  String password() {
    return credentials.password().current();
  }

  public List<PlannedNode> members() {
    return nodes.stream().filter(PlannedNode::isMember).toList();
  }

  /** Whether all nodes run on one machine, straight from their folders. */
  boolean isLocal() {
    return members().get(0).isLoopback();
  }

  /**
   * Whether other machines can scrape the node. A gateway stays on loopback if its machine is
   * unknown, or if a member there has the same port.
   */
  boolean servesHttps(PlannedNode node) {
    return node.isMember()
        || (!node.isLoopback() && nodes.stream().noneMatch(other -> other.usesHttpPortOf(node)));
  }

  private static void checkName(String subject, String text) {
    if (!NAME.matcher(text).matches()) {
      throw UserError.usage(
          "%s is '%s'; allowed: 1 to 48 letters, digits, dots, dashes and underscores"
              .formatted(subject, text.replaceAll("\\p{C}", "?")));
    }
  }

  private static void checkRacks(List<PlannedNode> nodes) {
    nodes.stream().filter(PlannedNode::hasRack).forEach(node -> checkName("a rack", node.rack()));
    if (nodes.stream().filter(PlannedNode::isMember).map(PlannedNode::hasRack).distinct().count()
        > 1) {
      throw UserError.usage(
          "only some members would have a rack; allowed: --racks for all or none");
    }
  }

  private static void checkTogether(PlannedNode one, PlannedNode other) {
    String problem = null;
    if (one.folder().equals(other.folder())
        && (one.role() == other.role() || !one.host().equals(other.host()))) {
      problem = "would have the same files; allowed: one member and one gateway on each machine";
    } else if (one.sharesAPortWith(other)) {
      problem = "would use the same port; give one of them another, as HOST:PORT";
    } else if (isOutOfReach(one, other) || isOutOfReach(other, one)) {
      problem = "could not connect, because only its own machine reaches a member on loopback";
    }
    if (problem != null) {
      throw UserError.usage(one + " and " + other + " " + problem);
    }
  }

  private static boolean isOutOfReach(PlannedNode target, PlannedNode caller) {
    return target.isMember() && target.isLoopback() && !caller.isLoopback();
  }

  @Override
  public String toString() {
    return name + " " + nodes;
  }
}
