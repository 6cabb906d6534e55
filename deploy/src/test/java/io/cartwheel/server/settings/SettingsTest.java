package io.cartwheel.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.FileKeyspaces;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
  private static final PeerSecurity NO_SECRET = new PeerSecurity(List.of(""), null, false);

  @TempDir Path directory;

  @Test
  void defaults_areThoseOfANodeOnLoopback() {
    Settings settings = overrides();
    assertEquals(6379, settings.number("resp.port"));
    assertEquals(16379, settings.peerPort());
    assertEquals("127.0.0.1:6379", settings.nodeName());
    assertEquals("127.0.0.1:16379", settings.peerAnnounce());
    Keyspace keyspace = settings.keyspaces().of(new Key("any".getBytes(StandardCharsets.UTF_8)));
    assertEquals(
        new Keyspace("", 3, 2, 2, Keyspace.Conflicts.TOKENS, 0, Keyspace.Fsync.ALWAYS)
            .atLevel(Consistency.TRANSACTIONAL),
        keyspace);
    assertEquals(
        16 << 20, settings.toNodeSettings(1 << 20, NO_SECRET).limits().maxValueSizeBytes());
  }

  @Test
  void clientsOfRedisCluster_areToldTheirOwnPort_orThatOfAllWhereThereIsNone() {
    assertEquals("127.0.0.1:7379", overrides().clusterAnnounce());
    assertEquals("127.0.0.1:9", overrides("resp.cluster-port=9").clusterAnnounce());
    Settings announced = overrides("resp.announce=db:1", "resp.port=7001");
    assertEquals("db:8001", announced.clusterAnnounce());
    assertEquals("db:8001", announced.toNodeSettings(1 << 20, NO_SECRET).self().clusterAnnounce());
    assertEquals("8001", announced.shown().get("resp.cluster-port"));
    assertEquals("c:2", overrides("resp.cluster-announce=c:2").clusterAnnounce());
    Settings none = overrides("resp.cluster-port=0", "resp.announce=db:1");
    assertEquals(0, none.clusterPort());
    assertEquals("db:1", none.clusterAnnounce());
  }

  @Test
  void bind_takesSeveralAddressesAsRedisDoes() throws IOException {
    for (String written :
        List.of("[\"127.0.0.1\", \"::1\"]", "\"127.0.0.1 ::1\"", "\"127.0.0.1, ::1\"")) {
      SettingSources sources = new SettingSources();
      sources.addFile(
          file("cartwheel { resp.bind = " + written + ", peer.bind = " + written + " }"));
      Settings settings = new Settings(sources.texts());
      assertEquals(List.of("127.0.0.1", "::1"), settings.hosts("resp"));
      assertEquals(
          List.of("127.0.0.1", "::1"),
          settings.toNodeSettings(1 << 20, NO_SECRET).peering().bindHosts());
      assertEquals("127.0.0.1:6379", settings.respAnnounce());
    }
  }

  @Test
  void anOptionalAddress_isPassedOverWhereTheMachineLacksIt() {
    Settings settings =
        overrides(
            "resp.bind=-203.0.113.1 127.0.0.1",
            "peer.bind=127.0.0.1 -2001:db8::1",
            "cluster.secret=s");
    assertEquals(List.of("127.0.0.1"), settings.hosts("resp"));
    assertEquals(List.of("127.0.0.1"), settings.hosts("peer"));
    assertEquals("127.0.0.1:6379", settings.respAnnounce());
    assertEquals(List.of("::"), overrides("resp.bind=* ::*", "resp.announce=h:1").hosts("resp"));
    Settings nowhere = overrides("resp.bind=-203.0.113.1 -203.0.113.2");
    UserError error = assertThrows(UserError.class, () -> nowhere.hosts("resp"));
    assertTrue(error.getMessage().contains("is '-203.0.113.1,-203.0.113.2'"), error.getMessage());
  }

  @Test
  void ipv6_isAnnouncedInBrackets() {
    Settings settings = overrides("resp.bind=::1", "peer.bind=::1", "resp.port=7001");
    assertEquals("[::1]:7001", settings.nodeName());
    assertEquals("[::1]:8001", settings.clusterAnnounce());
    assertEquals("[::1]:17001", settings.peerAnnounce());
  }

  @Test
  void precedence_isOverrideThenEnvironmentThenFileThenDefault() throws IOException {
    Path file =
        file("cartwheel { resp.port = 1001, maxclients = 11, request-timeout = 2s, timeout = 5 }");
    SettingSources sources = new SettingSources();
    sources.addFile(file);
    sources.addEnvironment(
        Map.of("CARTWHEEL_RESP_PORT", "1002", "CARTWHEEL_MAXCLIENTS", "12", "PATH", "/bin"));
    sources.addOverride("cartwheel.resp.port=1003");
    Settings settings = new Settings(sources.texts());
    assertEquals(1003, settings.number("resp.port"));
    assertEquals(12, settings.number("maxclients"));
    assertEquals(2000, settings.number("request-timeout"));
    assertEquals(100, settings.number("version.sibling-limit"));
  }

  @Test
  void keyspaces_inheritFromTheDefaultAndAreChosenByLongestPrefix() throws IOException {
    SettingSources sources = new SettingSources();
    sources.addFile(
        file(
            "cartwheel.keyspaces { default { n = 5, r = 3 }, \"session:\" { conflicts = newest, default-ttl = 30m },"
                + " \"session:x\" { w = 1, fsync = always } }"));
    Settings settings = new Settings(sources.texts());
    Keyspace session =
        settings.keyspaces().of(new Key("session:1".getBytes(StandardCharsets.UTF_8)));
    assertEquals(
        new Keyspace(
            "session:", 5, 3, 2, Keyspace.Conflicts.NEWEST, 1_800_000, Keyspace.Fsync.ALWAYS),
        session);
    assertEquals(
        1, settings.keyspaces().of(new Key("session:xy".getBytes(StandardCharsets.UTF_8))).w());
  }

  @Test
  void keyspacesOfOneDatabase_inheritFromItsDefault() {
    Settings settings =
        overrides(
            "keyspaces.default.w=3",
            "keyspaces.db1.default.default-ttl=1s",
            "keyspaces.db1.\"c:\".r=1");

    assertEquals(
        new Keyspace(1, "c:", 3, 1, 3, Keyspace.Conflicts.TOKENS, 1_000, Keyspace.Fsync.ALWAYS),
        settings.keyspaces().of(new Key(1, new byte[] {'c', ':'})));
    assertEquals(0, settings.keyspaces().of(new Key(2, new byte[] {'c', ':'})).defaultTtlMillis());
    assertTrue(settings.shown().get("keyspaces.db1.default").contains("default-ttl=1000ms"));
    for (String wrong :
        List.of(
            "db16.default.n=3", "db1.default.engine=bdb", "db1.default.r=4", "db01.default.n=3")) {
      UserError error = assertThrows(UserError.class, () -> overrides("keyspaces." + wrong));
      assertTrue(error.getMessage().contains("keyspaces.db"), error.getMessage());
    }
  }

  @Test
  void durableReplicas_changeOnlyWhatWaitsForDisks() {
    Settings settings =
        overrides(
            "keyspaces.default.durable-replicas=1",
            "keyspaces.default.fsync=everysec",
            "keyspaces.\"money:\".fsync=always",
            "keyspaces.\"stock:\".fsync=always",
            "keyspaces.\"stock:\".durable-replicas=all");
    assertEquals(Keyspace.Fsync.EVERYSEC, fsync(settings, "other"));
    assertEquals(Keyspace.Fsync.ONE, fsync(settings, "money:1"));
    assertEquals(Keyspace.Fsync.ALWAYS, fsync(settings, "stock:1"));
    assertEquals(
        "n=3 r=2 w=2 conflicts=tokens default-ttl=0ms fsync=always durable-replicas=1 consistency=transactional",
        settings.shown().get("keyspaces.\"money:\""));
  }

  @Test
  void consistency_overridesWhatIsInherited_andRefusesWhatContradictsIt() {
    String level = "keyspaces.lock.consistency=linearizable";

    assertEquals(
        "n=3 r=2 w=2 conflicts=newest default-ttl=0ms fsync=always consistency=linearizable",
        overrides(level, "keyspaces.default.n=5", "keyspaces.default.fsync=no")
            .shown()
            .get("keyspaces.\"lock\""));
    String refusal =
        assertThrows(UserError.class, () -> overrides(level, "keyspaces.lock.fsync=no"))
            .getMessage();
    assertTrue(refusal.contains("linearizable needs fsync always"), refusal);
    refusal =
        assertThrows(UserError.class, () -> overrides(level, "storage.engine=memory")).getMessage();
    assertTrue(refusal.contains("outlasts a restart"), refusal);
  }

  @ParameterizedTest
  @CsvSource({
    "max-size=1mb, r=2, tokens, eventual",
    "max-size=1mb, conflicts=siblings, siblings, eventual",
    "consistency=eventual, conflicts=siblings, siblings, eventual",
    "max-size=0, conflicts=siblings, newest, transactional"
  })
  void inheritedLevel_givesWayOnlyToACacheOrANamedLevel(
      String one, String other, String conflicts, String level) {
    Keyspace keyspace =
        overrides(
                "keyspaces.default.consistency=transactional",
                "keyspaces.a." + one,
                "keyspaces.a." + other)
            .keyspaces()
            .at(0, "a");

    assertEquals(conflicts, keyspace.texts().get("conflicts"));
    assertEquals(level, keyspace.consistency().word());
  }

  @ParameterizedTest
  @CsvSource({
    "n=3, transactional tokens always, eventual siblings everysec",
    "conflicts=siblings, eventual siblings always, eventual siblings everysec",
    "conflicts=newest, transactional newest always, eventual newest everysec",
    "w=1, eventual tokens always, eventual siblings everysec",
    "max-size=1mb, eventual tokens everysec, eventual siblings everysec",
    "consistency=transactional, transactional tokens always, transactional newest everysec"
  })
  void unnamedSettings_dependOnTheReleaseThatFoundedTheCluster(
      String named, String inNew, String inOld) {
    FileKeyspaces file = overrides("keyspaces.a." + named).fileKeyspaces();

    assertEquals(inNew, promisesOf(file.withSafeDefaults().at(0, "a")));
    assertEquals(inOld, promisesOf(file.withEventualDefaults().at(0, "a")));
  }

  private static String promisesOf(Keyspace keyspace) {
    return "%s %s %s"
        .formatted(keyspace.consistency(), keyspace.conflicts(), keyspace.fsync())
        .toLowerCase(Locale.ROOT);
  }

  private static Keyspace.Fsync fsync(Settings settings, String key) {
    return settings.keyspaces().of(new Key(key.getBytes(StandardCharsets.UTF_8))).fsync();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "resp.port=0|setting cartwheel.resp.port is '0'; allowed: a whole number from 1 to 65535",
        "resp.port=many|setting cartwheel.resp.port is 'many'; allowed: a whole number from 0 to 65535",
        "resp.port=60000|setting cartwheel.resp.port is '60000'; allowed: up to 55535",
        "resp.cluster-port=6379|setting cartwheel.resp.cluster-port is '6379'; allowed: another port than resp.port",
        "peer.port=7379|setting cartwheel.resp.cluster-port is ''; allowed: another port than resp.port",
        "resp.cluster-announce=here|setting cartwheel.resp.cluster-announce is 'here'; allowed: host:port",
        "cluster.partitions=100|setting cartwheel.cluster.partitions is '100'; allowed: a power of two",
        "attempt-timeout=500ms|setting cartwheel.attempt-timeout is '500'; allowed: less than half of request-timeout",
        "heartbeat.timeout=300ms|setting cartwheel.heartbeat.timeout is '300'; allowed: at least twice",
        "request-timeout=soon|setting cartwheel.request-timeout is 'soon'; allowed: a duration",
        "max-value-size=1|setting cartwheel.max-value-size is '1'; allowed: a size",
        "node.min-free-disk=95%|setting cartwheel.node.min-free-disk is '95%'; allowed: a size as 500MB, or a share",
        "node.min-free-disk=some|setting cartwheel.node.min-free-disk is 'some'; allowed: a size as 500MB, or a share",
        "cluster.seeds=here|setting cartwheel.cluster.seeds is 'here'; allowed: host:port",
        "protected-mode=maybe|setting cartwheel.protected-mode is 'maybe'; allowed: yes, no",
        "keyspaces.default.w=4|setting cartwheel.keyspaces.\"default\".w is '4'; allowed: 1 to n, which is 3",
        "keyspaces.default.fsync=often|setting cartwheel.keyspaces.\"default\".fsync is 'often'; allowed: always",
        "keyspaces.default.durable-replicas=2|setting cartwheel.keyspaces.\"default\".durable-replicas is '2'; allowed: all, 1",
        "keyspaces.default.m=4|unknown setting cartwheel.keyspaces.default.m; allowed:",
        "port=7|unknown setting cartwheel.port; allowed: cartwheel.resp.port, cartwheel.resp.cluster-port, cartwheel.sentinel.port",
        "nonsense.zzz=7|unknown setting cartwheel.nonsense.zzz; all settings are listed",
        "peer.bind=10.0.0.1|setting cartwheel.peer.bind is '10.0.0.1', beyond loopback, but cartwheel.cluster.secret",
        "resp.bind=[::1]|setting cartwheel.resp.bind is '[::1]'; allowed: addresses of this machine",
        "resp.bind=|setting cartwheel.resp.bind is ''; allowed: addresses of this machine",
        "peer.bind=::1 ::|setting cartwheel.peer.bind is '::1,::', beyond loopback, but cartwheel.cluster.secret",
        "resp.bind=-::* *|setting cartwheel.resp.bind is '-::*,*', which others cannot connect to",
        "resp.bind=0.0.0.0|setting cartwheel.resp.bind is '0.0.0.0', which others cannot connect to",
        "node.name=a b|setting cartwheel.node.name is 'a b'; allowed: 1 to 255",
        "storage.memory.x=1|setting cartwheel.storage.memory.x is given, but storage.engine is 'rocksdb'",
        "keyspaces.default.engine=bdb|setting cartwheel.keyspaces.default.engine is not allowed",
        "x|option '-Dx'; allowed: -Dkey=value",
      })
  void wrongSetting_isOneLineWithNameValueAndWhatIsAllowed(String override, String message) {
    UserError error = assertThrows(UserError.class, () -> overrides(override));
    assertEquals(UserError.USAGE, error.exitCode());
    assertTrue(error.getMessage().startsWith(message), error.getMessage());
    assertFalse(error.getMessage().contains("\n"));
  }

  @Test
  void roomToLeaveFree_isASizeOrAShareOfTheDisk() {
    assertEquals(20, overrides().minFreeDisk().of(1_000));
    assertEquals(300 << 20, overrides("node.min-free-disk=300MB").minFreeDisk().of(1_000));
    assertEquals(0, overrides("node.min-free-disk=0").minFreeDisk().of(1_000));
    assertEquals("5%", overrides("node.min-free-disk=5 %").shown().get("node.min-free-disk"));
  }

  @Test
  void versionCache_mustFitIntoHalfOfTheHeap_withTheRowCache() {
    Settings settings = overrides("row-cache-size=100", "version-cache-size=400");
    settings.checkFits(1_000);
    assertEquals(400, settings.toNodeSettings(1 << 20, NO_SECRET).limits().versionCacheBytes());

    UserError error = assertThrows(UserError.class, () -> settings.checkFits(998));
    assertTrue(
        error.getMessage().contains("is '400'; allowed: up to 399 bytes"), error.getMessage());
    overrides("row-cache-size=900").checkFits(1_000);
  }

  @Test
  void versionCache_isTakenFromWhatMayWait() {
    assertEquals(300, overrides().waitingBytes(800));
    assertEquals(250, overrides("version-cache-size=50").waitingBytes(800));
    assertEquals(100, overrides("version-cache-size=400").waitingBytes(800));
  }

  @Test
  void file_thatIsMissingBrokenOrOfSomethingElseIsRefusedByName() throws IOException {
    for (String content : List.of("cartwheel {", "redis { port = 1 }", "cartwheel = 3")) {
      Path file = file(content);
      UserError error = assertThrows(UserError.class, () -> new SettingSources().addFile(file));
      assertTrue(error.getMessage().contains(file.toString()), error.getMessage());
      assertFalse(error.getMessage().contains("\n"));
    }
    assertThrows(UserError.class, () -> new SettingSources().addFile(directory.resolve("absent")));
  }

  @Test
  void shippedFile_namesEverySettingWithItsDefault() throws IOException {
    SettingSources sources = new SettingSources();
    String text = Files.readString(Path.of("conf/cartwheel.conf")).replaceAll("(?m)^ +// ", "");
    sources.addFile(Files.writeString(directory.resolve("uncommented.conf"), text));
    Settings shipped = new Settings(sources.texts());
    for (Setting setting : SettingTable.ALL) {
      assertTrue(sources.texts().containsKey(setting.name()), setting.name());
      if (!List.of("resp.bind", "peer.bind", "cluster.secret", "cluster.seeds", "node.data-dir")
          .contains(setting.name())) {
        assertEquals(
            setting.parse(setting.defaultText()),
            setting.parse(sources.texts().get(setting.name())),
            setting.name());
      }
    }
    assertEquals("10.0.0.1:16379", shipped.peerAnnounce());
  }

  @Test
  void shown_neverHoldsASecret() {
    Settings settings =
        overrides("requirepass=hunter2", "cluster.secret=hunter2", "cluster.seeds=a:1,b:2");
    assertFalse(settings.shown().toString().contains("hunter2"));
    assertEquals("a:1,b:2", settings.shown().get("cluster.seeds"));
    assertEquals(
        "n=3 r=2 w=2 conflicts=tokens default-ttl=0ms fsync=always consistency=transactional",
        settings.shown().get("keyspaces.default"));
  }

  @Test
  void engineSettings_comeFromTheEnvironmentToo_andPasswordsAreShownNowhere() {
    SettingSources sources = new SettingSources();
    sources.addOverride("storage.engine=jdbc");
    sources.addOverride("storage.jdbc.url=jdbc:mariadb://db/rows?user=u&password=hunter2&a=b");
    sources.addEnvironment(
        Map.of(
            "CARTWHEEL_STORAGE_JDBC_PASSWORD", "hunter2",
            "CARTWHEEL_STORAGE_JDBC_TABLE_PREFIX", "seven"));
    Map<String, String> shown = new Settings(sources.texts()).shown();
    assertEquals("seven", shown.get("storage.jdbc.table-prefix"));
    assertTrue(shown.get("storage.jdbc.url").startsWith("jdbc:mariadb://db/rows?"));
    assertFalse(shown.containsKey("storage.jdbc.password"));
    assertFalse(shown.toString().contains("hunter2"));

    sources.addOverride("storage.engine=rocksdb");
    UserError error = assertThrows(UserError.class, () -> new Settings(sources.texts()));
    assertFalse(error.getMessage().contains("hunter2"), error.getMessage());
  }

  private static Settings overrides(String... assignments) {
    SettingSources sources = new SettingSources();
    for (String assignment : assignments) {
      sources.addOverride(assignment);
    }
    return new Settings(sources.texts());
  }

  private Path file(String content) throws IOException {
    return Files.writeString(directory.resolve("some.conf"), content);
  }

  @Test
  void maxSize_isNotInherited() {
    Settings settings =
        new Settings(
            Map.of(
                "keyspaces.default.max-size",
                "1TB",
                "keyspaces.jobs.n",
                "3",
                "keyspaces.db1.default.max-size",
                "1MB",
                "keyspaces.db1.jobs.n",
                "3"));
    assertEquals(
        List.of("db1.default", "default"),
        settings.keyspaces().all().stream().filter(Keyspace::isCache).map(Keyspace::name).toList());
  }

  @Test
  void sharedSettings_areCanonical_andHaveNoSecrets() {
    Settings one =
        new Settings(
            Map.of(
                "reap.floor",
                "2m",
                "cluster.secret",
                "hush-hush-hush-hush",
                "requirepass",
                "hush"));
    Settings other = new Settings(Map.of("reap.floor", "120s", "resp.port", "7001"));
    assertEquals(other.shared(true), one.shared(true));
    assertEquals("120000ms", one.shared(true).clusterWide().get("reap.floor"));
  }
}
