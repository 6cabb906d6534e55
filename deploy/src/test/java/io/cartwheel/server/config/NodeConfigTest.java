package io.cartwheel.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.resp.acl.Passwords;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.server.control.RedactedArgs;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Setting;
import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.SettingTable;
import io.cartwheel.server.settings.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigTest {
  private final NodeConfig config = NodeConfigs.of(new Settings(Map.of("requirepass", "hunter2")));

  @Test
  void all_answersWhatClientsAskAndNoSecret() {
    for (String name :
        List.of(
            "save",
            "appendonly",
            "maxmemory",
            "maxmemory-policy",
            "databases",
            "timeout",
            "notify-keyspace-events",
            "maxclients",
            "proto-max-bulk-len")) {
      assertTrue(config.all().containsKey(name), name);
    }
    config.set(Map.of("requirepass", "hunter3", "masterauth", "hunter4"));
    assertFalse(config.all().toString().contains("hunter"));
  }

  void scopes_areTheCluster_exceptAtAMemberOfAnEarlierReleasesCluster() {
    Settings member = new Settings(Map.of());
    Settings gateway =
        new Settings(Map.of("node.role", "gateway", "cluster.seeds", "127.0.0.1:17001"));

    assertTrue(config.isPubSubClusterWide());
    assertTrue(config.isClientListClusterWide());
    Settings.SCOPES.forEach(scope -> assertEquals("node", member.scope(scope, Defaults.EVENTUAL)));
    assertEquals("cluster", gateway.scope(Settings.PUBSUB_SCOPE, Defaults.EVENTUAL));
    assertFalse(
        NodeConfigs.of(new Settings(Map.of("resp.pubsub-scope", "node"))).isPubSubClusterWide());
  }

  @Test
  void set_changesWhatMayChangeAndShowsIt() {
    assertNull(config.set(Map.of("maxclients", "5", "timeout", "7", "protected-mode", "no")));
    assertEquals(5, config.maxClients());
    assertEquals(7000, config.idleTimeoutMillis());
    assertFalse(config.protectedMode());
    assertEquals("5", config.all().get("maxclients"));
    assertEquals("7", config.all().get("timeout"));
  }

  @Test
  void set_changesTheLimitOfTransfers() {
    assertEquals(0, config.transferMaxRate());
    assertNull(config.set(Map.of("transfer.max-rate", "50mb")));
    assertEquals("transfer.max-rate", config.set(Map.of("transfer.max-rate", "-1")).name());
    assertEquals(50 << 20, config.transferMaxRate());
    assertEquals("52428800", config.all().get("transfer.max-rate"));
  }

  @Test
  void set_changesWhatClientsMayLeaveLie_inRedissWords() {
    assertNull(config.set(Map.of("maxmemory-clients", "10mb", "clients.stall-timeout", "5s")));
    assertEquals(10 << 20, config.clientsMaxMemoryBytes());
    assertEquals(5000, config.stallTimeoutMillis());
    assertEquals("10485760", config.all().get("maxmemory-clients"));
    assertEquals("10485760", config.all().get("clients.max-memory"));
    assertNull(config.set(Map.of("clients.max-memory", "5%")));
    assertEquals(Runtime.getRuntime().maxMemory() / 100 * 5, config.clientsMaxMemoryBytes());
    assertEquals("maxmemory-clients", config.set(Map.of("maxmemory-clients", "5x")).name());
    assertNull(config.set(Map.of("client-output-buffer-limit", "normal 1mb 2k 3")));
    assertEquals(
        "normal 1048576 2000 3 slave 268435456 67108864 60 pubsub 33554432 8388608 60",
        config.all().get("client-output-buffer-limit"));
    assertEquals(
        "Invalid client class specified in buffer limit configuration.",
        config.set(Map.of("client-output-buffer-limit", "norml 1 2 3")).reason());
  }

  @Test
  void encodingLimits_areRediss_andHaveItsOldNamesToo() {
    assertEquals(EncodingLimits.DEFAULT, config.encodingLimits());

    assertNull(config.set(Map.of("hash-max-ziplist-value", "1kb", "list-max-listpack-size", "5")));

    assertEquals(1024, config.encodingLimits().hashValueBytes());
    assertEquals("1024", config.all().get("hash-max-listpack-value"));
    assertEquals("5", config.all().get("list-max-ziplist-size"));
  }

  @Test
  void sizesAndLimits_areTakenAndShownInBytes() {
    assertNull(config.set(Map.of("proto-max-bulk-len", "2mb", "slowlog-log-slower-than", "-1")));
    assertEquals(2 << 20, config.protoMaxBulkLenBytes());
    assertEquals("2097152", config.all().get("proto-max-bulk-len"));
    assertNull(config.set(Map.of("proto-max-bulk-len", "2M")));
    assertEquals(2_000_000, config.protoMaxBulkLenBytes());
    assertEquals(-1, config.slowLogMicros());
    assertEquals(128, config.slowLogLength());
    assertEquals(300, config.keepAliveSeconds());
    assertEquals(1 << 30, config.queryBufferLimitBytes());
    assertEquals(
        "argument must be a memory value",
        config.set(Map.of("client-query-buffer-limit", "x")).reason());
    assertTrue(
        config
            .set(Map.of("client-query-buffer-limit", "1"))
            .reason()
            .startsWith("argument must be between 1048576 and "));
  }

  @Test
  void rewrite_putsWhatWasSetAtTheEndOfTheFile_andNothingElse(@TempDir Path directory)
      throws IOException {
    Path file = directory.resolve("node.conf");
    String written = "cartwheel {\n  # mine\n  maxclients = 7 # few\n}";
    Files.writeString(file, written);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    NodeConfig first = NodeConfigs.of(read(file), file, Integer.MAX_VALUE);
    assertNull(
        first.set(Map.of("timeout", "9", "requirepass", "p\u00c3\u00a9 \"", "maxclients", "8")));
    assertNull(first.set(Map.of("masteruser", "me", "client-output-buffer-limit", "pubsub 1 2 3")));
    assertNull(first.rewrite());
    assertTrue(Files.readString(file).startsWith(written + "\n# Generated by CONFIG REWRITE\n"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    NodeConfig second = NodeConfigs.of(read(file), file, Integer.MAX_VALUE);
    assertEquals(8, second.maxClients());
    assertEquals(9_000, second.idleTimeoutMillis());
    assertEquals(Passwords.of(bytes("p\u00e9 \"")), second.acl().requirepass());
    assertEquals(1, second.outputLimits().pubsub().hardBytes());
    assertNull(second.set(Map.of("maxclients", "5")));
    assertNull(second.rewrite());
    assertEquals(5, NodeConfigs.of(read(file), file, Integer.MAX_VALUE).maxClients());
    assertEquals(
        9_000,
        NodeConfigs.of(read(file), file, Integer.MAX_VALUE).idleTimeoutMillis(),
        "what an earlier one wrote");
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(List.of(file), left.toList());
    }
  }

  @Test
  void rewrite_ofAFileThatCannotBeAddedTo_saysWhy(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("node.json");
    Files.writeString(file, "{\"cartwheel\": {\"maxclients\": 7}}");
    NodeConfig json = NodeConfigs.of(read(file), file, Integer.MAX_VALUE);
    assertNull(json.set(Map.of("maxclients", "5")));
    assertTrue(json.rewrite().startsWith("Rewriting config file: "), json.rewrite());
    assertEquals("{\"cartwheel\": {\"maxclients\": 7}}", Files.readString(file));
    assertEquals("The server is running without a config file", config.rewrite());
  }

  private static Settings read(Path file) {
    SettingSources sources = new SettingSources();
    sources.addFile(file);
    return new Settings(sources.texts());
  }

  @Test
  void everySetting_isKnown_andChangedOrImmutable() {
    for (Setting setting : SettingTable.ALL) {
      assertTrue(config.knows(setting.name()), setting.name());
      boolean changeable =
          List.of(
                      "latency-monitor-threshold",
                      "maxclients",
                      "acl-pubsub-default",
                      "acllog-max-len",
                      "notify-keyspace-events",
                      "proto-max-bulk-len",
                      "protected-mode",
                      "requirepass",
                      "resp.redis-version",
                      "slowlog-log-slower-than",
                      "slowlog-max-len",
                      "busy-reply-threshold",
                      "tcp-keepalive",
                      "timeout",
                      "tracking-table-max-keys",
                      "transfer.max-rate")
                  .contains(setting.name())
              || EncodingLimits.NAMES.contains(setting.name())
              || SecuritySettings.NAMES.contains(setting.name())
              || setting.name().startsWith("client");
      assertEquals(changeable, config.immutable(setting.name(), "another") == null, setting.name());
    }
    assertFalse(config.knows("nonsense"));
  }

  @Test
  void password_isTheDefaultUsers_andCanBeTakenAway() {
    assertEquals(Passwords.of(bytes("hunter2")), config.acl().requirepass());
    assertNull(config.set(Map.of("requirepass", "")));
    assertEquals(Passwords.ANY, config.acl().requirepass());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void noSecretSetting_reachesTheSlowLogOrTheAuditLog_evenIfItCannotBeSet() {
    Stream<String> secrets =
        SettingTable.ALL.stream()
            .filter(setting -> setting.kind() == Setting.Kind.SECRET)
            .map(Setting::name);
    for (String name :
        Stream.concat(secrets, Stream.of("masterauth", "storage.jdbc.url")).toList()) {
      byte[][] words =
          Stream.of("CONFIG", "SET", name, "hunter2")
              .map(word -> word.getBytes(UTF_8))
              .toArray(byte[][]::new);

      assertEquals("(redacted)", new String(RedactedArgs.of("config|set", words)[3], UTF_8), name);
      assertEquals(
          "(redacted)",
          new String(RedactedArgs.forAudit("config|set", words, any -> true)[3], UTF_8),
          name);
    }
  }
}
