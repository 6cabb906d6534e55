package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("backup")
@Timeout(300)
class RestoreWithNodeDownTest {
  @TempDir Path backups;

  @Test
  void changesOfKeyspacesThatKeepTheQuorums_doNotWaitForTheNode() throws Exception {
    try (TestCluster cluster = TestCluster.start(3, KillTest.PATIENT)) {
      TestNode node = cluster.node(0);
      FaultyCluster.awaitWhole(cluster);
      assertEquals("+OK", node.ask("SET", "jobs:1", "saved"));
      BackupTool.succeed("backup", "create", backups, "--port", node.port());
      cluster.node(2).kill();
      assertEquals("+OK", node.ask("SET", "jobs:1", "damaged"));
      assertEquals("+OK", node.ask("RING", "KEYSPACE", "SET", "default", "FLUSH", "keep"));

      String output =
          BackupTool.succeed("restore", backups, "--port", node.port(), "--overwrite").text();

      assertTrue(output.contains("going on without"), output);
      assertEquals("$5 saved", node.ask("GET", "jobs:1"));
      assertFalse(cluster.node(1).ask("RING", "KEYSPACE", "LIST").contains("flush=keep"));
    }
  }
}
