package io.cartwheel.conformance.load;

import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.List;

/** Where a test's clients connect, and the consistency level of their keys. */
enum Topology {
  /** The built-in defaults: eventual keys, and clients at the members. */
  MEMBERS,

  /** The recommended setup: transactional keys, and clients at a gateway for each member. */
  GATEWAYS;

  /** Starts a prepared cluster, and returns the nodes for clients. */
  List<TestNode> start(TestCluster cluster, int heapMegabytes) {
    String heap = "-Xmx" + heapMegabytes + "m";
    List<TestNode> members = List.copyOf(cluster.nodes());
    if (this == GATEWAYS) {
      members.forEach(member -> member.with("keyspaces.default.consistency=transactional"));
    }
    members.forEach(member -> member.withJvmOption(heap).start());
    members.forEach(TestNode::awaitServing);
    return this == MEMBERS
        ? members
        : members.stream()
            .map(member -> cluster.add().withJvmOption(heap).startAsGateway())
            .toList();
  }
}
