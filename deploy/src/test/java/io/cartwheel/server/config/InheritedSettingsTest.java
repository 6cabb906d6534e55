package io.cartwheel.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class InheritedSettingsTest {
  private static final String EVENTS = InheritedSettings.EVENTS;
  private static final Map<String, String> GATEWAY =
      Map.of("node.role", "gateway", "cluster.seeds", "127.0.0.1:16379");

  private final Settings plain = new Settings(GATEWAY);

  @Test
  void membersThatDiffer_giveTheUnionOfEvents_andTheMostCommonValidValue() {
    NodeConfig config = NodeConfigs.of(plain);

    config.inherit(
        List.of(
            Map.of(EVENTS, "xE", "databases", "4", "reap.floor", "90000ms"),
            Map.of(EVENTS, "gK", "databases", "32", "reap.floor", "70000ms"),
            Map.of(EVENTS, "?", "databases", "32", "max-value-size", "-1")));

    assertEquals("gxKE", config.keyspaceEvents().toString());
    assertEquals(32, config.databases());
    assertEquals("90000ms", config.all().get("reap.floor"));
    assertEquals(plain.bytes("max-value-size"), config.maxValueSizeBytes());
  }

  @Test
  void everyInheritedSetting_isOfferedInAFormThatAGatewayTakes() {
    Settings member = new Settings(Map.of());
    Map<String, String> offered = new TreeMap<>(member.shared(true).clusterWide());
    offered.putAll(NodeConfigs.of(member).inheritable());

    InheritedSettings inherited = new InheritedSettings(plain).from(List.of(offered), 1 << 30);

    assertEquals(Set.copyOf(InheritedSettings.NAMES), inherited.texts().keySet());
    assertEquals(new InheritedSettings(member).limits(), inherited.limits());
  }

  @Test
  void ownSettings_win_andOnlyTheyAreSaved(@TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("gateway.conf"));
    NodeConfig config = NodeConfigs.of(plain.with("databases", "16"), file, 100);
    assertNull(config.set(Map.of(EVENTS, "Kg")));

    config.inherit(List.of(Map.of(EVENTS, "xE", "databases", "4", "busy-reply-threshold", "70")));

    assertEquals(16, config.databases());
    assertEquals("gK", config.keyspaceEvents().toString());
    assertEquals(70, config.scriptTimeLimitMillis());
    assertTrue(config.hasUnsavedEvents());
    assertNull(config.rewrite());
    assertFalse(config.hasUnsavedEvents());
    assertFalse(Files.readString(file).contains("busy-reply-threshold"));
  }

  @Test
  void announcedVersion_followsTheMembers_andMustBeThreeNumbers() {
    NodeConfig member = NodeConfigs.of(new Settings(Map.of()));
    NodeConfig gateway = NodeConfigs.of(plain);
    assertEquals("7.4.0", gateway.redisVersion());

    for (String wrong : List.of("8", "8.2", "8.2.x", "8.256.0", "8.2.0\r\nrole:slave", "")) {
      assertNotNull(member.set(Map.of("resp.redis-version", wrong)), wrong);
      assertThrows(UserError.class, () -> new Settings(Map.of("resp.redis-version", wrong)));
    }
    assertNull(member.set(Map.of("resp.redis-version", "8.2.0")));
    gateway.inherit(List.of(member.inheritable()));

    assertEquals("8.2.0", gateway.redisVersion());
  }

  @Test
  void valueSize_isLimitedByTheGatewaysHeap() {
    InheritedSettings inherited =
        new InheritedSettings(plain).from(List.of(Map.of("max-value-size", "512MB")), 600 << 20);

    assertEquals(100 << 20, inherited.limits().maxValueBytes());
  }

  @Test
  void shippedFile_leavesAGatewayItsDefaults() {
    SettingSources sources = new SettingSources();
    sources.addFile(Path.of("conf/cartwheel.conf"));
    sources.texts().putAll(GATEWAY);
    Settings shipped = new Settings(sources.texts());

    assertEquals(List.of(), InheritedSettings.NAMES.stream().filter(shipped::isGiven).toList());
    Map<String, String> differing = new TreeMap<>(shipped.shown());
    differing.entrySet().removeAll(plain.shown().entrySet());
    differing.values().removeIf(value -> value.startsWith("10.0.0.1"));
    differing.keySet().removeIf(name -> name.startsWith("keyspaces."));
    assertEquals(Map.of(), differing);
  }
}
