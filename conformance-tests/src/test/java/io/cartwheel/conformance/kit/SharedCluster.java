package io.cartwheel.conformance.kit;

import io.cartwheel.conformance.injection.FaultyCluster;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests the one cluster that they share, as a parameter. It starts with the first test that
 * asks and ends after the last. Who uses it kills none of its nodes, flushes nothing, and uses keys
 * of its own.
 */
public final class SharedCluster implements ParameterResolver {
  private static final ExtensionContext.Namespace NAMESPACE =
      ExtensionContext.Namespace.create(SharedCluster.class);

  /** A busy machine makes the nodes slow, not wrong. */
  private static final String[] PATIENT = {
    "cartwheel.request-timeout=20s",
    "cartwheel.reap.floor=120s",
    "cartwheel.replica-timeout=4s",
    "cartwheel.attempt-timeout=8s",
    "cartwheel.heartbeat.timeout=10s",
  };

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return context
        .getRoot()
        .getStore(NAMESPACE)
        .computeIfAbsent(TestCluster.class, _ -> start(), TestCluster.class);
  }

  /** Another one like it, for a test that must not meet the keys of others. */
  public static TestCluster start() {
    return start(3);
  }

  public static TestCluster start(int size) {
    TestCluster cluster =
        TestCluster.prepare(
            size,
            // No test kills these nodes.
            "cartwheel.keyspaces.default.fsync=everysec",
            "cartwheel.keyspaces.\"newest:\".consistency=eventual",
            "cartwheel.keyspaces.\"newest:\".conflicts=newest",
            "cartwheel.keyspaces.\"one:\".n=1",
            "cartwheel.keyspaces.\"one:\".r=1",
            "cartwheel.keyspaces.\"one:\".w=1",
            "cartwheel.keyspaces.\"short:\".default-ttl=1s",
            "cartwheel.keyspaces.\"hour:\".default-ttl=1h",
            "cartwheel.keyspaces.\"all:\".w=3");
    try {
      cluster.nodes().forEach(node -> node.with(PATIENT).start());
      cluster.nodes().forEach(TestNode::awaitServing);
      FaultyCluster.awaitReachable(cluster, size);
    } catch (AssertionError e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  /** Adds a gateway with the same timeouts to a cluster that no other test uses. */
  public static TestNode addGateway(TestCluster cluster) {
    return cluster.add(PATIENT).startAsGateway();
  }
}
