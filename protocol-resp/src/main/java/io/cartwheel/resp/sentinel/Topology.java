package io.cartwheel.resp.sentinel;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What one Sentinel knows at one moment.
 *
 * @param own its report
 * @param nodes the members that have a Sentinel port, in order of their names
 */
record Topology(Report own, List<Node> nodes) {
  /**
   * @param address {@code host:port} of its plain port
   * @param report the last that has arrived
   */
  record Node(String address, boolean isSelf, boolean isReachable, Report report) {
    /** Whether clients can be sent there. */
    boolean isUp() {
      return isReachable && report.isServing();
    }
  }

  Master master() {
    return own.master();
  }

  /** Empty if the master has left the ring, or has not been heard from since this node started. */
  Optional<Node> masterNode() {
    return nodes.stream().filter(node -> node.address.equals(master().address())).findFirst();
  }

  boolean isMasterUp() {
    return masterNode().filter(Node::isUp).isPresent();
  }

  List<Node> replicas() {
    return nodes.stream().filter(node -> !node.address.equals(master().address())).toList();
  }

  List<Node> otherSentinels() {
    return nodes.stream().filter(node -> !node.isSelf).toList();
  }

  /** With other addresses for the nodes' ports for clients. */
  Topology withAddresses(UnaryOperator<String> other) {
    Master master = new Master(master().epoch(), other.apply(master().address()), master().beat());
    return new Topology(
        new Report(own.runId(), own.address(), own.isServing(), master, own.isMasterDown()),
        nodes.stream()
            .map(node ->
                new Node(other.apply(node.address), node.isSelf, node.isReachable, node.report))
            .toList());
  }

  /** With this node as the master, and as up. */
  Topology withStandIn(Node standIn) {
    Master master = new Master(master().epoch(), standIn.address, 0);
    Report report =
        new Report(standIn.report.runId(), standIn.report.address(), true, master, false);
    Node up = new Node(standIn.address, standIn.isSelf, true, report);
    return new Topology(
        new Report(own.runId(), own.address(), own.isServing(), master, false),
        nodes.stream().map(node -> node.equals(standIn) ? up : node).toList());
  }

  /** The same at all Sentinels that reach the same nodes. */
  Optional<Node> successor() {
    return replicas().stream().filter(Node::isUp).findFirst();
  }
}
