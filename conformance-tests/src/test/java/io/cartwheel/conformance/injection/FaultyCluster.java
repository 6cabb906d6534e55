package io.cartwheel.conformance.injection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.Replicas;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.AcknowledgedWrites;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** A cluster behind faulty links, and what must hold of it once a fault is over. */
public final class FaultyCluster implements AutoCloseable {
  /** Much more than it takes on an idle machine. */
  private static final long CONVERGE_MILLIS = 60_000;

  private final TestCluster cluster;
  private final FaultyLinks links;
  private final List<TestNode> members;

  private FaultyCluster(TestCluster cluster, int founders) {
    this.cluster = cluster;
    this.links = new FaultyLinks(cluster, founders);
    this.members = new CopyOnWriteArrayList<>(cluster.nodes().subList(0, founders));
  }

  /** Nodes that are not started yet; settings as {@code key=value}. */
  public static FaultyCluster prepare(int size, String... settings) {
    return new FaultyCluster(TestCluster.prepare(size, settings), size);
  }

  /**
   * As {@link #prepare}, with one more node, the last, which stays down until it is to {@link
   * #join}.
   */
  public static FaultyCluster prepareWithSpare(int size, String... settings) {
    return prepareWithOthers(size, 1, settings);
  }

  /** As {@link #prepare}, with further nodes that are no members, and that the caller starts. */
  public static FaultyCluster prepareWithOthers(int size, int others, String... settings) {
    return new FaultyCluster(TestCluster.prepare(size + others, settings), size);
  }

  /** Nodes that serve. */
  public static FaultyCluster start(int size, String... settings) {
    FaultyCluster faulty = prepare(size, settings);
    faulty.startAll();
    return faulty;
  }

  public void startAll() {
    try {
      members.forEach(TestNode::start);
      members.forEach(TestNode::awaitServing);
      awaitReachable(members.size());
    } catch (AssertionError e) {
      close();
      throw e;
    }
  }

  public TestCluster cluster() {
    return cluster;
  }

  public FaultyLinks links() {
    return links;
  }

  public TestNode node(int index) {
    return cluster.node(index);
  }

  /** The nodes that are in the ring. */
  public List<TestNode> members() {
    return List.copyOf(members);
  }

  /** Starts a node, adds it to the ring, and waits until it has its partitions. */
  public void join(TestNode node) {
    node.start();
    Await.until(
        node.port() + " waits to join",
        120_000,
        () -> members.get(0).ask("RING", "NODES").contains("waiting"));
    changeRing("JOIN", node);
    members.add(node.awaitServing());
    awaitSettled();
  }

  /** Has a node hand its partitions over, and stops it. */
  public void leave(TestNode node) {
    members.remove(node);
    changeRing("LEAVE", node);
    for (TestNode member : members) {
      Await.until(
          node.port() + " has left at " + member.port(),
          300_000,
          () -> !member.ask("RING", "NODES").contains("name=" + name(node) + " "));
    }
    node.stop();
    awaitSettled();
  }

  private void changeRing(String change, TestNode node) {
    assertEquals("+OK", members.get(0).ask("RING", change, name(node)));
    assertEquals("+OK", members.get(0).ask("RING", "COMMIT"));
  }

  private static String name(TestNode node) {
    return "127.0.0.1:" + node.port();
  }

  /** Waits until all members are in sync, no partition moves, and no hint is left. */
  public void awaitSettled() {
    for (TestNode member : members) {
      member.awaitSafeToStop();
      Await.quietly(
          member.port() + " has delivered its hints",
          CONVERGE_MILLIS,
          () -> member.ask("INFO", "ring").contains(" hints_pending:0 "));
    }
  }

  /** Waits until each member reaches this many nodes, itself among them. */
  public void awaitReachable(int count) {
    awaitReachable(members, count);
  }

  /** As {@link #awaitReachable(int)}, of a cluster without faults. */
  public static void awaitReachable(TestCluster cluster, int count) {
    awaitReachable(cluster.nodes(), count);
  }

  private static void awaitReachable(List<TestNode> nodes, int count) {
    for (TestNode node : nodes) {
      Await.quietly(
          node.port() + " reaches " + count + " nodes",
          CONVERGE_MILLIS,
          () -> reachable(node) == count);
    }
  }

  /** Waits until each node has what it missed. */
  public static void awaitCurrent(TestCluster cluster) {
    for (TestNode node : cluster.nodes()) {
      Await.until(node.port() + " has what it missed", 60_000, () -> isCurrent(node));
    }
  }

  /** Waits until all nodes serve, reach each other, and are current. */
  public static void awaitWhole(TestCluster cluster) {
    cluster.nodes().forEach(TestNode::awaitServing);
    awaitReachable(cluster, cluster.size());
    awaitCurrent(cluster);
  }

  /** Whether the node knows of no write that it has missed. */
  public static boolean isCurrent(TestNode node) throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      return client.call("INFO", "ring").contains("ring_partitions_not_current:0\r\n");
    }
  }

  /** How many nodes a node reaches, itself among them. */
  public static long reachable(TestNode node) throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      String nodes = RawClient.text(client.call("RING", "NODES"));
      return nodes.lines().filter(line -> !line.contains("reachable=no")).count();
    }
  }

  /**
   * After a fault, when all nodes are up, all links are healed and the clients are stopped: waits
   * until every acknowledged write is readable at every node, the replicas are equal and no hint is
   * left, and prints how long that took. Then each node is left alone, and must still hold the same
   * as the others.
   *
   * @return in ms how long it took to converge
   */
  public long awaitConverged(AcknowledgedWrites writes) throws IOException {
    assertTrue(writes.complaints().isEmpty(), () -> String.join("\n", writes.complaints()));
    long start = System.nanoTime();
    awaitReachable(cluster.size());
    for (TestNode node : cluster.nodes()) {
      awaitNone("missing at " + node.port(), () -> writes.missing(node));
    }
    long tookMillis = awaitEqual(writes.keys(), start);
    for (TestNode node : cluster.nodes()) {
      assertEquals(List.of(), writes.missing(node));
      // Of its last run: a run may have been ended for a reason, and have told it.
      String log = node.log();
      log = log.substring(Math.max(0, log.lastIndexOf("Server: Cartwheel ")));
      assertFalse(log.contains("\tat "), log);
    }
    System.out.println(
        "keys of one writer with siblings: " + writes.numbersWithSiblings(cluster.node(0)));
    return tookMillis;
  }

  /** As {@link #awaitConverged}, of the replicas of these keys alone. */
  public long awaitEqual(List<String> keys, long startNanos) throws IOException {
    awaitNone("different between replicas", () -> Replicas.differences(cluster, keys));
    awaitNone("hints", () -> Replicas.hints(cluster));
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    System.out.println("converged after " + tookMillis + " ms");
    links.cutAll();
    awaitReachable(1);
    assertEquals(List.of(), Replicas.differences(cluster, keys), "between nodes left alone");
    links.heal();
    awaitReachable(cluster.size());
    return tookMillis;
  }

  /** What is wrong, a line each. */
  public interface Listing {
    List<String> list() throws IOException;
  }

  /** Waits until nothing is listed; fails with what is left. */
  public static void awaitNone(String what, Listing listing) throws IOException {
    try {
      Await.quietly("nothing is " + what, CONVERGE_MILLIS, () -> listing.list().isEmpty());
    } catch (AssertionError e) {
      List<String> left = listing.list();
      throw new AssertionError(
          left.size()
              + " are "
              + what
              + ", as\n"
              + String.join("\n", left.subList(0, Math.min(left.size(), 20))),
          e);
    }
  }

  @Override
  public void close() {
    try {
      cluster.close();
    } finally {
      links.close();
    }
  }
}
