package io.cartwheel.server;

import static io.cartwheel.cluster.ring.Consistency.EVENTUAL;
import static io.cartwheel.cluster.ring.Consistency.TRANSACTIONAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cartwheel.server.cli.StoredLevel;
import io.cartwheel.server.process.StoredLevelReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
class StoredLevelReaderTest {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  @TempDir Path directory;

  @Test
  void eachFile_getsTheAnswerOfItsData() throws IOException {
    Map<String, String> settings =
        Map.of("storage.engine", "rocksdb", "keyspaces.default.consistency", "transactional");
    try (OneNode node = new OneNode(directory.resolve("used"), settings);
        OneNode.Connection client = node.connectWhenServing()) {
      assertEquals("+OK", client.line("SET k v"));
    }

    List<StoredLevel> levels =
        StoredLevel.readAll(
            List.of(JAVA, "-cp", System.getProperty("java.class.path")),
            List.of(directory.resolve("missing.conf"), fileOf("used"), fileOf("new")));

    assertInstanceOf(StoredLevel.Unreadable.class, levels.get(0));
    assertEquals(
        List.of(new StoredLevel.Known(TRANSACTIONAL, 1, true), new StoredLevel.None()),
        levels.subList(1, levels.size()));
    assertFalse(Files.exists(directory.resolve("new")));
  }

  @Test
  void directoryOfTheFirstRelease_isEventual_andStaysUnconverted() throws IOException {
    Path data = Files.createDirectory(directory.resolve("old"));
    ReleasedDirectoryTest.unpack("0.1.0.zip", data);
    String format = Files.readString(data.resolve("FORMAT"));

    assertEquals(new StoredLevel.Known(EVENTUAL, 0, true), StoredLevelReader.read(fileOf("old")));
    assertEquals(format, Files.readString(data.resolve("FORMAT")));
  }

  @Test
  void readerThatFails_leavesTheLevelUnknown() throws IOException {
    List<StoredLevel> levels =
        StoredLevel.readAll(List.of(JAVA, "-cp", directory.toString()), List.of(fileOf("new")));

    assertInstanceOf(StoredLevel.Unreadable.class, levels.get(0));
  }

  private Path fileOf(String name) throws IOException {
    return Files.writeString(
        directory.resolve(name + ".conf"),
        "cartwheel.node.data-dir = \"" + directory.resolve(name) + "\"\n");
  }
}
