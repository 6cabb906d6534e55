package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static io.cartwheel.conformance.migration.MigrationKit.ask;
import static io.cartwheel.conformance.migration.MigrationKit.url;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.migration.MigrationKit.Run;
import java.io.IOException;
import java.nio.file.Path;

/** A running {@code cartwheel export}, with the options that the manual gives for a way back. */
final class WayBack implements AutoCloseable {
  private final Path directory;
  private final Run run;

  WayBack(TestNode node, RealRedis target, Path directory) throws IOException {
    this.directory = directory;
    this.run =
        MigrationKit.cartwheel(
            node, directory, "export --follow --on-conflict replace --delete-extra " + url(target));
  }

  /** The shared settings have a keyspace with one copy, for which a scan needs every node. */
  static void letScansSpareANode(TestCluster cluster) {
    assertEquals(
        "+OK",
        cluster.node(0).ask("RING", "KEYSPACE", "SET", "one:", "N", "3", "R", "2", "W", "2"));
    KeyspaceAdmin.awaitDone(cluster.nodes(), "one:");
  }

  Run run() {
    return run;
  }

  /** Waits until the export prints this, from now on. */
  void awaitOutput(String text) throws IOException {
    int from = run.err().length();
    Await.quietly(
        text, WAIT_MILLIS, () -> run.err().indexOf(text, from) >= 0 || !run.process().isAlive());
    assertTrue(run.process().isAlive(), run.err());
  }

  void awaitFollowing() throws IOException {
    awaitOutput("following: ");
  }

  /** Ends it as Ctrl-C does, and requires both sides to be equal. */
  void finish(TestNode node, RealRedis target) throws IOException, InterruptedException {
    run.process().destroy();
    run.expect(0);
    MigrationKit.cartwheel(node, directory, "import verify --rate 0 " + url(target)).expect(0);
    assertEquals("*0", ask(target.port(), "KEYS cartwheel:*"));
  }

  @Override
  public void close() {
    run.process().destroyForcibly().onExit().join();
  }
}
