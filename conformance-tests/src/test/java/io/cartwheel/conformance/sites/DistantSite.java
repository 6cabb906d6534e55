package io.cartwheel.conformance.sites;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.injection.DelayLine;
import io.cartwheel.conformance.injection.LinkProxy;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A cluster of three processes whose site ports are 80 ms away, there and back. */
public final class DistantSite implements AutoCloseable {
  static final long ROUND_TRIP_MILLIS = 80;

  /** Where Sentinel and TLS clients would be served, so these ports are known to be free. */
  private static final int SITE_OFFSET = 3_000;

  private static final int PROXY_OFFSET = 4_000;

  public final TestCluster cluster;
  private final String name;
  private final List<LinkProxy> proxies = new ArrayList<>();

  public DistantSite(String name, Consumer<TestNode> prepare) {
    this.name = name;
    this.cluster =
        TestCluster.prepare(
            3,
            "site.name=" + name,
            "site.secret=shared",
            "cluster.secret=" + name,
            "keyspaces.default.consistency=eventual",
            "keyspaces.default.conflicts=newest",
            "node.loops=1",
            "heartbeat.timeout=10s");
    for (TestNode node : cluster.nodes()) {
      LinkProxy proxy =
          new LinkProxy(loopback(node.port() + PROXY_OFFSET), loopback(node.port() + SITE_OFFSET));
      proxy.outward(new DelayLine.Delay(ROUND_TRIP_MILLIS / 2, 0, 0));
      proxy.inward(new DelayLine.Delay(ROUND_TRIP_MILLIS / 2, 0, 0));
      proxies.add(proxy);
      prepare.accept(
          node.with(
              "site.port=" + (node.port() + SITE_OFFSET),
              "site.announce=127.0.0.1:" + proxy.port()));
      node.start();
    }
    cluster.nodes().forEach(TestNode::awaitServing);
    for (TestNode node : cluster.nodes()) {
      Await.until(
          "the newest cluster version is active",
          60_000,
          () -> node.ask("RING", "UPGRADE", "STATUS").contains("state=finalized"));
    }
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  /** Prepares a gateway, which is not started yet. */
  public TestNode addGateway() {
    return cluster.add("node.role=gateway", "cluster.secret=" + name, "heartbeat.timeout=10s");
  }

  public String ask(String... words) {
    return cluster.node(0).ask(words);
  }

  RawClient connect(int node) throws IOException {
    return new RawClient(cluster.node(node).port());
  }

  void beginJoin(DistantSite other) {
    String id = ask("RING", "SITE", "STATUS").replaceFirst("(?s).*? id=(\\w+).*", "$1");
    assertEquals("+OK", other.ask("RING", "SITE", "ADD", name, id, seed()));
    assertEquals("+OK", ask("RING", "SITE", "JOIN", other.seed()));
  }

  /** Returns once this site is filled. */
  public void join(DistantSite other) {
    beginJoin(other);
    for (TestNode node : cluster.nodes()) {
      try {
        Await.until(
            name + " is filled",
            120_000,
            () -> node.ask("RING", "SITE", "STATUS").contains("state=active local=yes"));
      } catch (AssertionError late) {
        throw new AssertionError(
            node.ask("RING", "SITE", "STATUS") + other.ask("RING", "SITE", "STATUS") + node.log(),
            late);
      }
    }
  }

  String seed() {
    return "127.0.0.1:" + proxies.get(0).port();
  }

  /** Returns once the other site has all writes so far. */
  public void awaitShipped() {
    Await.until(
        "the writes of " + name + " have crossed",
        120_000,
        () -> ask("RING", "SITE", "WAIT", "1", "10000").equals(":1"));
  }

  void setFlow(LinkProxy.Flow flow) {
    for (LinkProxy proxy : proxies) {
      proxy.outward(flow);
      proxy.inward(flow);
    }
  }

  @Override
  public void close() {
    cluster.close();
    proxies.forEach(LinkProxy::close);
  }
}
