package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DryRunTest {
  @TempDir Path directory;

  private List<String> check(String... overrides) {
    SettingSources sources = new SettingSources();
    sources.addOverride("node.data-dir=" + directory.resolve("data"));
    for (String override : overrides) {
      sources.addOverride(override);
    }
    Settings settings = new Settings(sources.texts());
    DryRun.check(settings);
    return DryRun.warnings(settings);
  }

  @Test
  void validSettings_passBesideARunningNode_andCreateNothing() throws IOException {
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      check("peer.port=" + busy.getLocalPort());
    }
    assertFalse(Files.exists(directory.resolve("data")));
  }

  @Test
  void aclFile_isReadAsAtAStart() throws IOException {
    Path file = Files.writeString(directory.resolve("users.acl"), "user a on >secret ~* +get\n");
    check("aclfile=" + file);

    Files.writeString(file, "user a on >secret ~* +gte\n");
    settingThatWouldFailAStart_isNamed("aclfile=" + file, "users.acl:1");
  }

  @ParameterizedTest
  @CsvSource({
    "storage.rocksdb.block-cach=1, block-cach",
    "storage.engine=mvstore storage.mvstore.frob=1, frob",
    "storage.engine=memory storage.memory.frob=1, frob",
    "storage.engine=none, none",
    "http.port=6379, http.port and cartwheel.resp.port",
    "site.name=east site.port=6379, site.port and cartwheel.resp.port",
    "aclfile=absent.acl, absent.acl",
    "node.data-dir=pom.xml, node.data-dir",
    "sentinel.port=6379, sentinel.port",
    "tls-port=6380 tls-auth-clients=no tls-cert-file=absent.crt tls-key-file=absent.key, absent",
    "version-cache-size=100GiB, version-cache-size"
  })
  void settingThatWouldFailAStart_isNamed(String overrides, String name) {
    UserError error = assertThrows(UserError.class, () -> check(overrides.split(" ")));
    assertEquals(UserError.USAGE, error.exitCode());
    assertTrue(error.getMessage().contains(name), error.getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cluster.seeds=127.0.0.1:16379,127.0.0.2:16380 | 1",
        "cluster.seeds=localhost:16379 | 1",
        "cluster.seeds=127.0.0.1:16379 peer.port=16379 | 0",
        "cluster.seeds=127.0.0.1:16379,127.0.0.1:16380 | 0",
        "cluster.seeds=127.0.0.2:16379 | 0",
        "cluster.seeds=127.0.0.1:16379 node.role=gateway | 0"
      })
  void seedOnThisHostWithAnotherPort_isAWarning(String overrides, int count) {
    List<String> warnings = check(("resp.port=6380 " + overrides).split(" "));

    assertEquals(count, warnings.size(), warnings::toString);
    warnings.forEach(text -> assertTrue(text.endsWith("peer.port = 16379"), text));
  }

  @ParameterizedTest
  @CsvSource({"6380, 0, 1", "6380, 16379, 0", "6380, 17000, 0", "6379, 0, 0"})
  void peerPortThatFollowsTheTlsPortAwayFromItsAnnouncement_isAWarning(
      String tlsPort, String peerPort, int count) {
    Settings settings =
        new Settings(
            Map.of(
                "resp.port", "0",
                "tls-port", tlsPort,
                "tls-cert-file", "node.pem",
                "tls-key-file", "node.pem",
                "tls-auth-clients", "no",
                "peer.port", peerPort,
                "peer.announce", "127.0.0.1:16379",
                "cluster.seeds", "127.0.0.1:16379"));

    assertEquals(count, DryRun.warnings(settings).size());
  }
}
