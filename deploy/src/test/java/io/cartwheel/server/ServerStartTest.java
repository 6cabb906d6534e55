package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.membership.stored.DirectoryOwner;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.server.process.Preflight;
import io.cartwheel.server.process.Server;
import io.cartwheel.server.process.StoredNames;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a start does to a data directory, and what it accepts from one. */
@Tag("slow")
class ServerStartTest {
  private static final List<Table> EARLIER_TABLES = NodeStore.TABLES.subList(0, 3);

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
  void wrongNameOrPartitions_leaveADirectoryOfAnEarlierFormatUnconverted() throws IOException {
    Settings old = settings.with("node.name", "a");
    writeEarlierDirectory(old.with("storage.rocksdb.log", "no"));
    String format = Files.readString(data.resolve("FORMAT")).replaceFirst("=\\d+", "=1");
    Files.writeString(data.resolve("FORMAT"), format);

    assertOthersAreRefused(old);
    assertEquals(format, Files.readString(data.resolve("FORMAT")));
    assertFalse(Files.exists(data.resolve("LOG")));
    open(old, EARLIER_TABLES).close();
  }

  @ParameterizedTest
  @CsvSource({"rocksdb, rocksdb", "mvstore, mvstore", "memory-log, mvstore"})
  void wrongNameOrPartitions_addNoTable(String main, String other) {
    Settings old =
        settings
            .with("node.name", "a")
            .with("storage.engine", main)
            .with("keyspaces.other.engine", other);
    writeEarlierDirectory(old);

    assertOthersAreRefused(old);
    open(old, EARLIER_TABLES).close();

    Server.start(old, "").close();
    assertThrows(StorageException.class, () -> open(old, EARLIER_TABLES).close());
  }

  private void writeEarlierDirectory(Settings old) {
    try (StorageEngine engine = open(old, EARLIER_TABLES)) {
      new DirectoryOwner(old.text("cluster.name"), new NodeName(old.nodeName()))
          .claim(NodeStore.open(engine, old.number("cluster.partitions"), () -> 1));
    }
  }

  private StorageEngine open(Settings old, List<Table> tables) {
    return old.engines().open(null, data, tables, old.keyspaces(), 64, unconverted -> {});
  }

  private static void assertOthersAreRefused(Settings old) {
    assertRefused(old.with("node.name", "b"), "belongs to node 'a'");
    assertRefused(old.with("cluster.name", "other"), "belongs to cluster");
    assertRefused(old.with("cluster.partitions", "64"), "cluster.partitions is 64");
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
    Preflight.check(local, data, List.of());
    assertRefused(exposed, "cluster.secret is the sample file's");
    assertFalse(Files.exists(data));

    DataDirectory.open(data, "rocksdb", 1).close();
    Preflight.check(exposed, data, List.of());
  }

  @Test
  void sampleSecret_isAcceptedForANewDirectoryOnlyWhileASeedRuns() throws IOException {
    Settings joining =
        settings
            .with("cluster.secret", "change-me")
            .with("peer.announce", "127.0.0.1:" + settings.peerPort())
            .with("peer.bind", "0.0.0.0");
    try (ServerSocket seed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String seeds = joining.peerAnnounce() + ",localhost:" + seed.getLocalPort();
      joining = joining.with("cluster.seeds", seeds);
      Preflight.check(joining, data, List.of());
    }
    assertRefused(joining, "cluster.secret is the sample file's");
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
