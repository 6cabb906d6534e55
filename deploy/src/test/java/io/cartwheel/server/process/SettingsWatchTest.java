package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.settings.FileSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsWatchTest {
  @TempDir Path directory;

  private SettingsWatch watch;

  @BeforeEach
  void writeUsableFiles() throws IOException {
    Path file = directory.resolve("node.conf");
    Files.writeString(file, "cartwheel.aclfile = ${CARTWHEEL_CONFIG_DIR}/users.acl\n");
    Files.setLastModifiedTime(
        Files.writeString(directory.resolve("users.acl"), "user a on\n"), FileTime.fromMillis(1));
    Supplier<Map<String, String>> texts = () -> FileSettings.read(file, warning -> {});
    watch = new SettingsWatch(texts.get(), texts);
  }

  @ParameterizedTest
  @CsvSource({
    "node.conf, cartwheel {, cartwheel.timeout = 1",
    "node.conf, cartwheel.timeoutt = 1, cartwheel.timeout = 1",
    "node.conf, cartwheel.tls-port = 7000, ''",
    "users.acl, user b frob, user b on"
  })
  void changedFile_isUnusableUntilItIsMended(String name, String wrong, String right)
      throws IOException {
    Path file = directory.resolve(name);
    String before = Files.readString(file);

    Files.writeString(file, before + wrong);
    watch.refresh();
    assertTrue(watch.isUnusable());

    Files.writeString(file, before + right);
    watch.refresh();
    assertFalse(watch.isUnusable());
  }
}
