package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.membership.DirectoryOwner;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start does to a data directory, and what it accepts from one. */
class ServerStartTest {
  @TempDir Path directory;

  private Path data;
  private Settings settings;

  @BeforeEach
  void chooseDirectoryAndPorts() {
    data = directory.resolve("data");
    settings =
        new Settings(
            Map.of("node.data-dir", data.toString(), "resp.port", "" + OneNode.freePort()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"resp.port", "resp.cluster-port", "peer.port"})
  void portInUse_leavesAnOldDirectoryUnconverted(String name) throws IOException {
    DataDirectory.open(data, "rocksdb", 1).close();
    String format = Files.readString(data.resolve("FORMAT"));
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Settings clashing =
          settings
              .with("peer.port", "" + settings.peerPort())
              .with("resp.cluster-port", "0")
              .with(name, "" + busy.getLocalPort());
      assertRefused(clashing, busy.getLocalPort() + ": the port is in use");
    }
    assertEquals(format, Files.readString(data.resolve("FORMAT")));
  }

  @Test
  void addressThatIsListedTwice_isRefusedBeforeTheDirectoryIsMade() {
    assertRefused(settings.with("resp.bind", "127.0.0.1 127.0.0.1"), "this address twice");
    assertFalse(Files.exists(data));
  }

  @Test
  void sampleSecret_isRefusedOnlyForANewDirectoryBeyondLoopback() {
    Settings local = settings.with("cluster.secret", "change-me");
    Settings exposed = local.with("peer.announce", "127.0.0.1:1").with("peer.bind", "0.0.0.0");
    Preflight.check(local, data);
    assertRefused(exposed, "cluster.secret is the sample file's");
    assertFalse(Files.exists(data));

    DataDirectory.open(data, "rocksdb", 1).close();
    Preflight.check(exposed, data);
  }

  @ParameterizedTest
  @CsvSource({
    "007, 7, 7",
    "1.10, 1.1, 1.1",
    "1e3, 1000, 1000",
    "true, yes, yes",
    "caf\u00e9, caf\uFFFD, caf\uFFFD",
    "caf\u00e9, caf\uFFFD\uFFFD, caf\uFFFD\uFFFD",
    "007, 007, 007",
    "007, 8, 007",
    "caf\u00e9, cafe, caf\u00e9"
  })
  void storedName_isUsedOnlyIfItIsAMisreadingOfTheSetting(
      String typed, String stored, String used) {
    DirectoryOwner owner = new DirectoryOwner(stored, new NodeName("a"));
    Settings adopted = StoredNames.withOwner(settings.with("cluster.name", typed), owner);
    assertEquals(used, adopted.text("cluster.name"));
  }

  @Test
  void directoryWithMisreadNames_opensWithTheNamesAsTyped() {
    Settings stored = settings.with("storage.engine", "memory-log");
    Server.start(stored.with("node.name", "1").with("cluster.name", "yes"), "").close();

    Server.start(stored.with("node.name", "01").with("cluster.name", "true"), "").close();
    assertRefused(stored.with("node.name", "02"), "belongs to node '1'");
  }

  private static void assertRefused(Settings settings, String cause) {
    UserError error = assertThrows(UserError.class, () -> Server.start(settings, "").close());
    assertTrue(error.getMessage().contains(cause), error.getMessage());
  }
}
