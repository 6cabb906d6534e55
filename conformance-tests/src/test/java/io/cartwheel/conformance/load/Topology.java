package io.cartwheel.conformance.load;

import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.List;

/** Where a test's clients connect, and the consistency level of their keys. */
enum Topology {
  /** Eventual keys, and clients at the members. */
  MEMBERS,

  /** Transactional keys, and clients at a gateway for each member. */
  GATEWAYS;

  /** Starts a prepared cluster, and returns the nodes for clients. */
  List<TestNode> start(TestCluster cluster, int heapMegabytes) {
    String heap = "-Xmx" + heapMegabytes + "m";
    List<TestNode> members = List.copyOf(cluster.nodes());
    if (this == MEMBERS) {
      members.forEach(member -> member.with(TestCluster.EVENTUAL));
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
