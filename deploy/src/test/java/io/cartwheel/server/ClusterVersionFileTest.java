package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.server.process.ClusterVersionFile;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterVersionFileTest {
  private static final int NEWEST = DataFormat.SUPPORTED.newest();

  @TempDir private Path directory;

  @Test
  void laterVersion_refusesTheStart_beforeAnythingIsWritten() throws IOException {
    ClusterVersionFile.tryWrite(directory, new StoredVersion(NEWEST, NEWEST + 1));

    String message = assertThrows(UserError.class, () -> new OneNode(directory)).getMessage();

    assertTrue(message.contains("start a release that supports version " + (NEWEST + 1)), message);
    try (Stream<Path> files = Files.list(directory)) {
      assertEquals(List.of(directory.resolve("CLUSTER_VERSION")), files.toList());
    }
  }

  @Test
  void checkpoint_isRefusedLikeItsOriginal(@TempDir Path checkpoint) throws IOException {
    ClusterVersionFile.tryWrite(directory, StoredVersion.at(NEWEST + 1));
    ClusterVersionFile.copy(directory, checkpoint);

    assertThrows(UserError.class, () -> ClusterVersionFile.check(checkpoint));
  }

  @Test
  void linesOfLaterReleases_areSkipped_butDamageIsReported() throws IOException {
    Path file = directory.resolve("CLUSTER_VERSION");
    Files.writeString(file, "active=%d\nrequired=%d\nmore=1\n".formatted(NEWEST, NEWEST));
    ClusterVersionFile.check(directory);

    Files.writeString(file, "active=2\nrequired=1\n");
    UserError error = assertThrows(UserError.class, () -> ClusterVersionFile.check(directory));
    assertTrue(error.getMessage().contains("it is damaged; delete the file"), error.getMessage());
  }
}
