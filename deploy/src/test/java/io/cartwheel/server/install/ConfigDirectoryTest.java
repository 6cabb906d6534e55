package io.cartwheel.server.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigDirectoryTest {
  @Test
  void failedWrite_leavesNoFile(@TempDir Path etc) throws IOException {
    PosixFileAttributes own = Files.readAttributes(etc, PosixFileAttributes.class);
    ConfigDirectory config = new ConfigDirectory(etc, own.owner(), own.group());
    Path obstacle = Files.createDirectory(etc.resolve("node.pem"));

    assertThrows(IOException.class, () -> config.write("node.pem", "key"));

    try (Stream<Path> files = Files.list(etc)) {
      assertEquals(List.of(obstacle), files.toList());
    }
  }
}
