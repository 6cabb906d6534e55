package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.server.backup.BackupJob;
import io.cartwheel.server.backup.Listener;
import io.cartwheel.server.backup.Manifest;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.store.DirectoryStore;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups that lose a node, or are told to stop. */
@Tag("long")
@Tag("backup")
@Timeout(300)
@NullMarked
class InterruptedBackupTest {
  private static final int KEYS = 400;

  /** Each node's snapshot has many more pages than are read ahead. */
  private static final String VALUE = "x".repeat(10_000);

  @TempDir private Path directory;
  private final List<String> notes = new ArrayList<>();

  /** Backs up through one node, and kills another once the first rows are merged. */
  private Manifest backUp(TestNode seed, TestNode victim) throws IOException {
    Listener listener =
        new Listener() {
          private boolean hasKilled;

          @Override
          public void onProgress(String stage, double fraction, long keys) {
            if (keys > KEYS / 10 && !hasKilled) {
              hasKilled = true;
              victim.kill();
            }
          }

          @Override
          public void note(String text) {
            notes.add(text);
          }
        };
    try (Repository repository = new Repository(DirectoryStore.open(directory, Store.Use.ADD))) {
      return new BackupJob(repository, new ServerUrl("127.0.0.1", seed.port(), null), listener)
          .run(Duration.ofSeconds(10));
    }
  }

  @Test
  void backupGoesOnWithoutOneNode_butNotWithoutTwo() throws Exception {
    try (TestCluster source = TestCluster.start(3, KillTest.PATIENT);
        RawClient client = new RawClient(source.node(1).port(), 60_000)) {
      FaultyCluster.awaitWhole(source);
      for (int i = 0; i < KEYS; i++) {
        assertEquals("+OK", client.ask("SET", "key:" + i, VALUE + i));
      }

      Manifest made = backUp(source.node(0), source.node(0));

      assertTrue(
          notes
              .get(notes.size() - 1)
              .startsWith("going on without node " + made.facts().absentNodes() + ":"),
          notes::toString);
      assertThrows(IOException.class, () -> backUp(source.node(1), source.node(2)));
    }
    try (TestCluster target = TestCluster.start(1);
        RawClient client = new RawClient(target.node(0).port())) {
      BackupTool.succeed("restore", directory, "--port", target.node(0).port());
      for (int i = 0; i < KEYS; i++) {
        assertEquals(VALUE + i, RawClient.text(client.call("GET", "key:" + i)));
      }
    }
  }

  @Test
  void sigterm_releasesTheLockAndTheSnapshot() throws Exception {
    try (SeaweedFs s3 = SeaweedFs.start(directory);
        TestCluster cluster = TestCluster.start(1);
        RawClient client = new RawClient(cluster.node(0).port(), 60_000)) {
      for (int i = 0; i < KEYS; i++) {
        assertEquals(":500001", client.ask("SETRANGE", "key:" + i, "500000", "x"));
      }
      Object[] create = {
        "backup", "create", "s3://" + SeaweedFs.BUCKET, "-p", cluster.node(0).port()
      };

      try (BackupTool.Running tool = BackupTool.start(s3.environment(), create)) {
        Await.until("the first upload", 120_000, () -> !s3.keys("chunks/").isEmpty());
        tool.process().destroy();
        BackupTool stopped = tool.await();
        assertEquals(1, stopped.exitCode(), stopped.text());
        assertTrue(stopped.text().contains("stopped before the end"), stopped.text());
      }

      assertEquals(List.of(), s3.keys("locks/"));
      String hold = client.ask("SNAPSHOT", "HOLD", "next", "1000");
      assertFalse(hold.startsWith("-"), hold);
    }
  }
}
