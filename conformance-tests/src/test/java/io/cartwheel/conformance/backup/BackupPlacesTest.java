package io.cartwheel.conformance.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools with places that are no plain directory. */
@Tag("long")
@Tag("backup")
class BackupPlacesTest {
  private static final Path RCLONE = Path.of("/usr/bin/rclone");

  @TempDir Path directory;

  @Test
  void rcloneMountWithDefaultOptions_takesBackupsAndExports() throws Exception {
    assumeTrue(
        Files.isExecutable(RCLONE) && Files.isWritable(Path.of("/dev/fuse")),
        "no rclone, or no FUSE");
    Path remote = Files.createDirectory(directory.resolve("remote"));
    Path mount = Files.createDirectory(directory.resolve("mount"));
    Files.createFile(remote.resolve("mounted"));
    Process rclone =
        new ProcessBuilder("" + RCLONE, "--config", "/dev/null", "mount", "" + remote, "" + mount)
            .redirectError(directory.resolve("log").toFile())
            .start();
    try (TestCluster cluster = TestCluster.start(1);
        RawClient client = new RawClient(cluster.node(0).port())) {
      Await.until(
          "the mount", 60_000, () -> !rclone.isAlive() || Files.exists(mount.resolve("mounted")));
      assumeTrue(rclone.isAlive(), "this machine allows no FUSE mounts");
      int port = cluster.node(0).port();
      for (String value : List.of("old", "new")) {
        client.call("SET", "key", value);
        BackupTool.succeed("backup", "create", mount, "-p", port);
      }
      BackupTool.succeed("backup", "prune", mount, "--keep", 1);
      BackupTool.succeed("export", mount.resolve("dump.rdb"), "-p", port);

      client.call("DEL", "key");
      BackupTool.succeed("restore", mount, "-p", port);
      assertEquals("new", RawClient.text(client.call("GETDEL", "key")));
      BackupTool.succeed("import", remote.resolve("dump.rdb"), "-p", port);
      assertEquals("new", RawClient.text(client.call("GET", "key")));
    } finally {
      rclone.destroy();
      rclone.waitFor();
    }
  }

  @Test
  void s3WithAnIncompleteKey_namesTheVariables() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      BackupTool run =
          BackupTool.runWith(
              Map.of("AWS_ACCESS_KEY_ID", SeaweedFs.WRITER),
              "backup",
              "list",
              "s3://backups",
              "--s3-endpoint",
              "http://127.0.0.1:" + server.getLocalPort());

      assertEquals(1, run.exitCode());
      assertTrue(
          run.text().matches("cartwheel: no credentials.*EnvironmentVariable[^,]*Secret key.*\n"),
          run.text());
    }
  }
}
