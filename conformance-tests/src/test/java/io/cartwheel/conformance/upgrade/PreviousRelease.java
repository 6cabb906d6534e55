package io.cartwheel.conformance.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The real build of the latest release, which {@code deploy/bin/build-commit} makes from the
 * history.
 */
record PreviousRelease(Path jars) {
  /** Release 1.0.0. */
  static final String COMMIT = "42c4515dc63538050a2c05c60ae9cfb51c003b6a";

  static final int CLUSTER_VERSION = 1;

  static PreviousRelease build() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                LocalCluster.CHECKOUT.resolve("deploy/bin/build-commit").toString(), COMMIT)
            .redirectErrorStream(true)
            .start();
    List<String> lines =
        new String(process.getInputStream().readAllBytes(), UTF_8).lines().toList();
    assertEquals(0, process.waitFor(), String.join("\n", lines));
    return new PreviousRelease(Path.of(lines.get(lines.size() - 1), "deploy/target/lib"));
  }

  /** Starts all nodes with this release. */
  void start(TestCluster cluster) {
    cluster.nodes().forEach(node -> node.withJars(jars).start());
    FaultyCluster.awaitWhole(cluster);
  }

  /** Activates the newest cluster version of the checkout, which all nodes must run. */
  static void finalizeUpgrade(TestCluster cluster) {
    assertEquals("+OK", cluster.node(0).ask("RING", "UPGRADE", "FINALIZE"));
    awaitStatus(cluster, "version=" + DataFormat.SUPPORTED.newest() + " state=finalized");
  }

  /** Waits until {@code RING UPGRADE STATUS} has this text at every node. */
  static void awaitStatus(TestCluster cluster, String summary) {
    for (TestNode node : cluster.nodes()) {
      Await.quietly(summary, 30_000, () -> node.ask("RING", "UPGRADE", "STATUS").contains(summary));
    }
  }
}
