package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;

import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.migration.MigrationKit.Run;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes for each class of import and export tests, which are empty when a test begins. */
abstract class MigrationFixture {
  /** Marks a class that needs only one. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface OneNode {}

  static TestCluster cluster;

  @TempDir Path directory;

  @BeforeAll
  static void startCluster(TestInfo test) {
    cluster =
        SharedCluster.start(
            test.getTestClass().orElseThrow().isAnnotationPresent(OneNode.class) ? 1 : 3);
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void emptyCluster() throws IOException {
    here("FLUSHALL");
  }

  /** A test that has failed may have left its import running. */
  @AfterEach
  void stopImport() throws IOException {
    new ImportControl(cluster.node(0)).stopIfRunning();
  }

  Run cartwheel(String command, String... variables) throws IOException {
    return MigrationKit.cartwheel(cluster.node(0), directory, command, variables);
  }

  static String here(String... lines) throws IOException {
    return ask(cluster.node(0).port(), lines);
  }

  /** The value {@code newer} is written last. */
  static void makeSiblings(String key) throws IOException {
    String token = here("SET " + key + " first", "GET " + key + " CONTEXT").split(" ", -1)[2];
    here("SET " + key + " older CONTEXT " + token, "SET " + key + " newer CONTEXT " + token);
  }
}
