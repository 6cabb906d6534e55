package io.cartwheel.conformance.failover;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.injection.LinkProxy.Flow;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCertificates;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.tls.LocalAuthority;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A cluster with Sentinel ports, and the means to make one of its nodes fail. */
final class Rig implements AutoCloseable {
  /** From a node's plain ports to those with TLS, as {@link TestNode#withTls} has it. */
  private static final int TLS_OFFSET = 4_000;

  final FaultyCluster cluster;
  final int balancerPort;

  /** Null without TLS. */
  final @Nullable LocalAuthority authority;

  /** Where clients of {@link Client.Way#DIRECT} connect; the test provides that server. */
  int directPort;

  /** Between two writes, jobs or messages of a client. */
  long paceMillis = 250;

  private boolean dropsPackets;

  /** Starts the members of a cluster that has been prepared. */
  Rig(FaultyCluster cluster, boolean usesTls) throws Exception {
    this.cluster = cluster;
    authority =
        usesTls
            ? TestCertificates.write(directory().resolve("tls"), cluster.links().hosts())
            : null;
    for (TestNode node : cluster.members()) {
      node.with(
          "sentinel.port=" + node.sentinelPort(),
          "resp.mode=standalone",
          "keyspaces.default.conflicts=newest");
      if (authority != null) {
        node.withTls(authority).with("sentinel.tls=yes", "tls-auth-clients=no");
      }
    }
    cluster.startAll();
    // The members' ports look free until the members listen on them.
    balancerPort = TestCluster.freePorts(1).get(0);
  }

  Path directory() {
    return cluster.cluster().directory();
  }

  int dataPort(TestNode node) {
    return node.port() + (authority == null ? 0 : TLS_OFFSET);
  }

  private int clusterPort(TestNode node) {
    return dataPort(node) + TestNode.CLUSTER_PORT_OFFSET;
  }

  static int httpPort(TestNode node) {
    return URI.create("http://" + node.httpAddress()).getPort();
  }

  List<Integer> portsFor(Client.Way way, List<TestNode> nodes) {
    return switch (way) {
      case HAPROXY -> List.of(balancerPort);
      case DIRECT -> List.of(directPort);
      case SENTINEL -> nodes.stream().map(TestNode::sentinelPort).toList();
      case CLUSTER -> nodes.stream().map(this::clusterPort).toList();
    };
  }

  /** The members, beginning with the one that all Sentinels name. */
  List<TestNode> masterFirst() {
    List<TestNode> nodes = new ArrayList<>(cluster.members());
    Set<Integer> named = new HashSet<>();
    Await.quietly(
        "the Sentinels agree",
        60_000,
        () -> {
          named.clear();
          for (TestNode node : nodes) {
            named.add(masterPortAt(node));
          }
          return named.size() == 1;
        });
    nodes.sort(Comparator.comparing(node -> !named.contains(dataPort(node))));
    return nodes;
  }

  private int masterPortAt(TestNode node) throws IOException {
    Socket socket = authority == null ? new Socket() : authority.client().createSocket();
    try (RawClient sentinel = new RawClient(socket, node.sentinelPort(), 10_000)) {
      String address = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
      return Integer.parseInt(RawClient.text(RawClient.elements(address).get(1)));
    }
  }

  /** A hash tag whose keys cluster clients send to this node. */
  static String tagAt(TestNode node) throws IOException {
    try (RawClient client = new RawClient(node.clusterPort())) {
      List<String> runs = RawClient.elements(client.call("CLUSTER", "SLOTS"));
      for (int tag = 0; tag < 1_000; tag++) {
        int slot = number(client.call("CLUSTER", "KEYSLOT", String.valueOf(tag)));
        if (runs.stream()
            .map(RawClient::elements)
            .filter(run -> number(run.get(0)) <= slot && slot <= number(run.get(1)))
            .anyMatch(run -> number(RawClient.elements(run.get(2)).get(1)) == node.clusterPort())) {
          return "{" + tag + "}";
        }
      }
      throw new AssertionError(node.port() + " is the master of no slot");
    }
  }

  /** 0 for nil. */
  static int number(String reply) {
    String text = RawClient.text(reply);
    return text == null ? 0 : Integer.parseInt(text);
  }

  void cutOff(TestNode node) {
    int index = cluster.cluster().nodes().indexOf(node);
    IntStream.range(0, cluster.cluster().size())
        .filter(other -> other != index)
        .forEach(other -> cluster.links().bothWays(index, other, Flow.HELD));
  }

  void silence(TestNode node) throws IOException {
    PacketFilter.drop(
        List.of(dataPort(node), clusterPort(node), node.sentinelPort(), httpPort(node)));
    dropsPackets = true;
    cutOff(node);
  }

  /** Ends any fault of the node, and waits until the cluster is in sync. */
  void repair(TestNode node) throws IOException {
    if (node.process().isAlive()) {
      node.resume();
    } else {
      node.start();
    }
    cluster.links().heal();
    passPackets();
    node.awaitServing();
    cluster.awaitSettled();
  }

  private void passPackets() throws IOException {
    if (dropsPackets) {
      dropsPackets = false;
      PacketFilter.clear();
    }
  }

  @Override
  public void close() throws IOException {
    try (cluster) {
      passPackets();
    }
  }
}
