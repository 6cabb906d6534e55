package io.cartwheel.conformance.kit;

import io.cartwheel.conformance.bench.server.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster of real processes on loopback, with data in a directory of its own, both gone after
 * {@link #close}.
 */
public final class TestCluster implements AutoCloseable {
  /** Without one, a cluster takes no password. */
  public static final String SECRET = "cartwheel.cluster.secret=of-the-test-cluster";

  /** For tests of eventual keys and their siblings, which lower the default level. */
  public static final String EVENTUAL = "cartwheel.keyspaces.default.conflicts=siblings";

  private final Path directory;
  private final List<TestNode> nodes = new ArrayList<>();

  private TestCluster(Path directory) {
    this.directory = directory;
    // A test run that is itself killed leaves no processes.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> nodes.forEach(TestNode::destroy)));
  }

  /**
   * Starts this many nodes and returns when all of them serve; further settings as {@code
   * key=value}.
   */
  public static TestCluster start(int size, String... settings) {
    TestCluster cluster = prepare(size, settings);
    cluster.nodes.forEach(TestNode::start);
    cluster.nodes.forEach(TestNode::awaitServing);
    return cluster;
  }

  /** As {@link #start}, with each node's {@link TestNode#sentinelPort} open. */
  public static TestCluster startWithSentinels(int size, String... settings) {
    TestCluster cluster = prepare(size, settings);
    cluster.nodes.forEach(
        node -> node.with("cartwheel.sentinel.port=" + node.sentinelPort()).start());
    cluster.nodes.forEach(TestNode::awaitServing);
    return cluster;
  }

  /** As {@link #start}, but starts no process yet. */
  public static TestCluster prepare(int size, String... settings) {
    try {
      TestCluster cluster = new TestCluster(Files.createTempDirectory("cartwheel-test"));
      List<Integer> ports = freePorts(size);
      List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + (port + 10_000)).toList();
      for (int i = 0; i < size; i++) {
        List<String> all = new ArrayList<>();
        all.add("cartwheel.resp.port=" + ports.get(i));
        all.add("cartwheel.cluster.seeds=" + String.join(",", seeds));
        all.add("cartwheel.node.data-dir=" + cluster.directory.resolve("node-" + i));
        all.add(SECRET);
        all.addAll(List.of(settings));
        cluster.nodes.add(new TestNode(ports.get(i), cluster.directory.resolve("node-" + i), all));
      }
      return cluster;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One more node, which knows the first one's address and no other; it is not started yet. */
  public TestNode add(String... settings) {
    int port = freePorts(1).get(0);
    Path data = directory.resolve("node-" + nodes.size());
    List<String> all = new ArrayList<>();
    all.add("cartwheel.resp.port=" + port);
    all.add("cartwheel.cluster.seeds=127.0.0.1:" + (nodes.get(0).port() + 10_000));
    all.add("cartwheel.node.data-dir=" + data);
    all.add(SECRET);
    all.addAll(List.of(settings));
    nodes.add(new TestNode(port, data, all));
    return nodes.get(nodes.size() - 1);
  }

  public int size() {
    return nodes.size();
  }

  public TestNode node(int index) {
    return nodes.get(index);
  }

  public List<TestNode> nodes() {
    return nodes;
  }

  public Path directory() {
    return directory;
  }

  @Override
  public void close() {
    nodes.forEach(TestNode::reportOwnEnd);
    try {
      MemoryBudgets.awaitFreeIfIdle(nodes);
    } finally {
      endAndDelete();
    }
  }

  private void endAndDelete() {
    try {
      nodes.forEach(TestNode::end);
    } finally {
      // A test that has timed out is interrupted, and cannot wait for the first node's end.
      nodes.forEach(TestNode::destroy);
    }
    try (var files = Files.walk(directory)) {
      for (Path path : files.sorted((a, b) -> b.compareTo(a)).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** So many in a row that are free now, as are the others that nodes on them would use. */
  public static List<Integer> freePorts(int count) {
    return FreePorts.row(count);
  }

  /** Sets the consistency level of all keys, and waits until it holds. */
  public TestCluster atLevel(String level) {
    Await.quietly(
        "the change of level begins",
        60_000,
        () ->
            node(0)
                .ask(
                    "RING",
                    "KEYSPACE",
                    "SET",
                    "default",
                    "CONSISTENCY",
                    level,
                    "CONFLICTS",
                    "newest")
                .equals("+OK"));
    Await.until(
        "the keys are " + level,
        180_000,
        () -> node(0).ask("RING", "KEYSPACE", "STATUS").matches("(?s).*change=\\d+ step=done.*"));
    return this;
  }
}
