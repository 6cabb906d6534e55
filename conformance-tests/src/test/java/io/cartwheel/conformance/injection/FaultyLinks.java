package io.cartwheel.conformance.injection;

import io.cartwheel.conformance.injection.DelayLine.Delay;
import io.cartwheel.conformance.injection.LinkProxy.Flow;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The network between the nodes of a cluster, with faults on demand. Each node announces a name,
 * the same to all; each other node looks it up in a hosts file of its own and finds a {@link
 * LinkProxy} that nobody else is led to. So every proxy knows who dials and who is dialled. A link
 * between two nodes is both proxies between them, whoever has dialled.
 *
 * <p>Clients are not on these wires. Nodes are named by their index in the cluster.
 */
public final class FaultyLinks implements AutoCloseable {
  /** All of 127.0.0.0/8 is this machine. */
  private static final int NETWORK = 77;

  private final int size;
  private final Path directory;
  private final List<String> announced;

  /** By who dials, then who is dialled; null from a node to itself. */
  private final LinkProxy[][] proxies;

  /** Stands between the nodes of a cluster that was prepared and has not been started. */
  FaultyLinks(TestCluster cluster) {
    this(cluster, cluster.size());
  }

  /** Only the first {@code founders} nodes are seeds; the others can join later. */
  FaultyLinks(TestCluster cluster, int founders) {
    this(cluster.nodes().stream().map(FaultyLinks::peerPort).toList(), cluster.directory());
    for (int node = 0; node < size; node++) {
      cluster
          .node(node)
          .withJvmOption(jvmOption(node))
          .with(
              "cartwheel.peer.announce=" + announced.get(node),
              "cartwheel.cluster.seeds=" + String.join(",", announced.subList(0, founders)));
    }
  }

  /**
   * For nodes that the caller starts, each with its {@link #jvmOption} and its {@linkplain
   * #announced address}.
   *
   * @param directory gets the hosts files
   */
  public FaultyLinks(List<Integer> peerPorts, Path directory) {
    this.directory = directory;
    size = peerPorts.size();
    proxies = new LinkProxy[size][size];
    announced =
        IntStream.range(0, size).mapToObj(to -> name(to) + ":" + peerPorts.get(to)).toList();
    for (int from = 0; from < size; from++) {
      StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
      for (int to = 0; to < size; to++) {
        InetAddress direct = InetAddress.getLoopbackAddress();
        InetAddress place = from == to ? direct : LinkProxy.loopback(NETWORK, from, to + 1);
        int port = peerPorts.get(to);
        if (from != to) {
          // A node may dial back where a connection came from; that must lead to a proxy too.
          InetAddress source = LinkProxy.loopback(NETWORK, to, from + 1);
          proxies[from][to] =
              new LinkProxy(
                  new InetSocketAddress(place, port), new InetSocketAddress(direct, port), source);
        }
        hosts.append(place.getHostAddress()).append(' ').append(name(to)).append('\n');
      }
      write(hostsFile(from), hosts.toString());
    }
  }

  /** Makes a node look its peers up in its own hosts file. */
  public String jvmOption(int node) {
    return "-Djdk.net.hosts.file=" + hostsFile(node);
  }

  /** The {@code peer.announce} of each node. */
  public List<String> announced() {
    return announced;
  }

  private Path hostsFile(int node) {
    return directory.resolve("node-" + node + ".hosts");
  }

  /** The host names that the nodes announce to each other. */
  public List<String> hosts() {
    return IntStream.range(0, size).mapToObj(FaultyLinks::name).toList();
  }

  private static String name(int node) {
    return "peer-" + node + ".cartwheel.test";
  }

  private static int peerPort(TestNode node) {
    return node.port() + 10_000;
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Resets the connections between two nodes, and refuses new ones. */
  public void cut(int a, int b) {
    proxies[a][b].cut();
    proxies[b][a].cut();
  }

  /** What {@code from} says to {@code to} becomes of this; the other way nothing changes. */
  public void oneWay(int from, int to, Flow flow) {
    proxies[from][to].outward(flow);
    proxies[to][from].inward(flow);
  }

  /** Both ways. */
  public void bothWays(int a, int b, Flow flow) {
    oneWay(a, b, flow);
    oneWay(b, a, flow);
  }

  /** What {@code from} says to {@code to} takes this long; the other way nothing changes. */
  void slow(int from, int to, Delay delay) {
    proxies[from][to].outward(delay);
    proxies[to][from].inward(delay);
  }

  /** Cuts every link between the first {@code first} nodes and the others. */
  public void split(int first) {
    for (int a = 0; a < first; a++) {
      for (int b = first; b < size; b++) {
        cut(a, b);
      }
    }
  }

  /** Leaves every node alone. */
  public void cutAll() {
    for (int a = 0; a < size; a++) {
      for (int b = a + 1; b < size; b++) {
        cut(a, b);
      }
    }
  }

  /** All links are as good as new. */
  public void heal() {
    forEach(LinkProxy::heal);
  }

  @Override
  public void close() {
    forEach(LinkProxy::close);
  }

  private void forEach(java.util.function.Consumer<LinkProxy> action) {
    for (LinkProxy[] row : proxies) {
      for (LinkProxy proxy : row) {
        if (proxy != null) {
          action.accept(proxy);
        }
      }
    }
  }
}
