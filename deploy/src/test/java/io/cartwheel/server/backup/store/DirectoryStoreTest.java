package io.cartwheel.server.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Root adds a backup to the directory of another user. */
class DirectoryStoreTest {
  private static final int NOBODY = 65_534;

  @TempDir Path directory;

  @BeforeEach
  void giveAwayTheDirectory() throws IOException {
    assumeTrue(ownerOf(directory).equals(0), "needs root");
    Files.setAttribute(directory, "unix:uid", NOBODY);
  }

  @Test
  void allFiles_belongToTheOwnerOfTheDirectory() throws IOException {
    try (Store store = DirectoryStore.open(directory, Store.Use.ADD)) {
      store.write("chunks/ab/cd", new byte[1]);
      store.beginFolder("backups/one", "index").close();
      store.commitFolder("backups/one", "index");
    }

    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.toList()) {
        assertEquals(NOBODY, ownerOf(file), file.toString());
      }
    }
  }

  @Test
  void symbolicLink_getsTheOwnerNoFileElsewhere(@TempDir Path elsewhere) throws IOException {
    Files.createSymbolicLink(directory.resolve("chunks"), elsewhere);

    try (Store store = DirectoryStore.open(directory, Store.Use.ADD)) {
      store.write("chunks/ab", new byte[1]);
    }

    assertEquals(0, ownerOf(elsewhere.resolve("ab")));
  }

  private static Object ownerOf(Path file) throws IOException {
    return Files.getAttribute(file, "unix:uid");
  }
}
