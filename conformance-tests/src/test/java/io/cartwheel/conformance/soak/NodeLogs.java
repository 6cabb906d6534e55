package io.cartwheel.conformance.soak;

import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The logs of a soak's nodes, which are deleted with their cluster. */
final class NodeLogs {
  private NodeLogs() {}

  static void save(TestCluster cluster, Path directory) throws IOException {
    for (TestNode node : cluster.nodes()) {
      Files.writeString(directory.resolve(node.port() + ".log"), node.log());
    }
  }

  /** The ports of the nodes that have logged one. */
  static List<Integer> withStackTraces(TestCluster cluster) {
    return cluster.nodes().stream()
        .filter(node -> node.log().contains("\n\tat "))
        .map(TestNode::port)
        .toList();
  }
}
