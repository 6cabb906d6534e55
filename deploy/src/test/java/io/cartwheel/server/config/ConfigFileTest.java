package io.cartwheel.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.settings.ConfigFile;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigFileTest {
  @TempDir Path directory;

  @Test
  void directoryOfTheRealFile_isSyncedAfterTheRename() throws IOException {
    Path real = Files.createFile(Files.createDirectory(directory.resolve("etc")).resolve("a.conf"));
    Path link = Files.createSymbolicLink(directory.resolve("link.conf"), real);
    List<Map<String, String>> synced = new ArrayList<>();
    ConfigFile.rewrite(
        link, Map.of("timeout", "5"), parent -> synced.add(read(parent.resolve("a.conf"))));
    assertEquals(List.of(Map.of("timeout", "5")), synced);
  }

  @Test
  void changesOfAMemberThatHasLeft_areSavedByItsGateway() throws IOException {
    Path file = Files.createFile(directory.resolve("a.conf"));
    NodeConfig member = NodeConfigs.of(new Settings(Map.of()), file, 100);
    assertNull(member.set(Map.of("timeout", "5", "requirepass", "new")));

    NodeConfig gateway = NodeConfigs.of(member.present(), file, 100);
    gateway.takeOver(member.unsaved());

    assertNull(gateway.rewrite());
    assertEquals(Map.of("timeout", "5", "requirepass", "new"), read(file));
  }

  @Test
  void whatPeopleWrote_keepsItsBytesAndItsOrder() throws IOException {
    String written = "\uFEFF# caf\u00e9\rcartwheel.timeout = 1\r";
    Path file = Files.writeString(directory.resolve("a.conf"), written);
    ConfigFile.rewrite(file, Map.of("timeout", "2"));
    Files.writeString(file, "cartwheel {\n  maxclients = 7\n}\n", StandardOpenOption.APPEND);
    ConfigFile.rewrite(file, Map.of("timeout", "3", "requirepass", "\u00e9#"));
    assertTrue(Files.readString(file).startsWith(written));
    assertEquals(Map.of("timeout", "3", "maxclients", "7", "requirepass", "\u00e9#"), read(file));
  }

  @Test
  void fileThatIsNotUtf8_isNotRewritten() throws IOException {
    String written = "cartwheel.requirepass = caf\u00e9\n";
    Path file = Files.writeString(directory.resolve("a.conf"), written, ISO_8859_1);

    IOException refusal =
        assertThrows(IOException.class, () -> ConfigFile.rewrite(file, Map.of("timeout", "2")));

    assertTrue(refusal.getMessage().contains("not UTF-8"), refusal.getMessage());
    assertEquals(written, Files.readString(file, ISO_8859_1));
  }

  @Test
  void addedSetting_standsBeforeTheSavedOnes_andOutlastsARewrite() throws IOException {
    Path file = Files.writeString(directory.resolve("a.conf"), "cartwheel.timeout = 1 # no end");
    ConfigFile.add(file, "maxclients", "7");
    ConfigFile.rewrite(file, Map.of("timeout", "2"));
    ConfigFile.add(file, "databases", "4");
    ConfigFile.rewrite(file, Map.of("timeout", "3"));
    assertEquals(Map.of("timeout", "3", "maxclients", "7", "databases", "4"), read(file));
    assertFalse(ConfigFile.savedPart(Files.readString(file)).contains("databases"));
  }

  @Test
  void passwordThatWouldBeReadDifferently_isNotWritten() throws IOException {
    Path properties = Files.createFile(directory.resolve("a.properties"));
    assertThrows(
        IOException.class, () -> ConfigFile.rewrite(properties, Map.of("requirepass", "a")));

    Path file = Files.createFile(directory.resolve("a.conf"));
    NodeConfig config = NodeConfigs.of(new Settings(Map.of()), file, Integer.MAX_VALUE);
    config.set(Map.of("requirepass", "\u00ff"));
    assertTrue(config.rewrite().contains("not UTF-8"));
    assertEquals("", Files.readString(file));
  }

  private static Map<String, String> read(Path file) {
    return FileSettings.read(file, warning -> {});
  }
}
