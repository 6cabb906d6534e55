package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.backup.BackupTool;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/** Incremental backups in one place, which the tools of two builds add to during an upgrade. */
final class BackupSeries {
  /** Data that never changes, so that a delta is smaller than a new base. */
  private static final int CONSTANT_KEYS = 1_000;

  private static final int CONSTANT_BYTES = 2_000;

  private final Path place;
  private final TestNode source;
  private final KeyspaceClients clients;
  private final Map<String, Map<String, Integer>> salesById = new LinkedHashMap<>();

  BackupSeries(Path place, TestNode source, KeyspaceClients clients) {
    this.place = place;
    this.source = source;
    this.clients = clients;
    for (int i = 0; i < CONSTANT_KEYS; i++) {
      assertEquals("+OK", source.ask("SET", "constant:" + i, constant(i)));
    }
  }

  /** Adds a backup with the tool in these jars, while no load runs. Returns its ID. */
  String create(Path jars) throws IOException, InterruptedException {
    String id = run(jars, "backup", "create", place, "--port", source.port(), "--wait", 120).id();
    String manifest = Files.readString(place.resolve("backups/" + id + ".2/manifest"));
    boolean hasDelta = manifest.lines().anyMatch(line -> line.matches("segment .*,.*"));
    assertEquals(!salesById.isEmpty(), hasDelta, manifest);
    salesById.put(id, clients.sales());
    return id;
  }

  /** Restores one backup after the other into a new node of the build in these jars. */
  void assertRestored(Path jars, String... ids) throws IOException, InterruptedException {
    try (TestCluster target = TestCluster.prepare(1, KillTest.PATIENT)) {
      TestNode node = target.node(0).withJars(jars).start().awaitServing();
      PreviousRelease.awaitStatus(target, "state=finalized");
      for (String id : ids) {
        // One node cannot hold a linearizable keyspace.
        run(jars, "restore", place, id, "--replace", "--skip", "keyspaces", "--port", node.port());
        KeyspaceClients.assertSales(salesById.get(id), node);
        try (RawClient client = new RawClient(node.port())) {
          for (int i = 0; i < CONSTANT_KEYS; i++) {
            assertEquals(constant(i), RawClient.text(client.call("GET", "constant:" + i)));
          }
        }
      }
    }
  }

  private static String constant(int key) {
    byte[] bytes = new byte[CONSTANT_BYTES / 2];
    new Random(key).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static BackupTool run(Path jars, Object... arguments)
      throws IOException, InterruptedException {
    try (BackupTool.Running tool = BackupTool.start(jars, Map.of(), arguments)) {
      return tool.await().ok();
    }
  }
}
