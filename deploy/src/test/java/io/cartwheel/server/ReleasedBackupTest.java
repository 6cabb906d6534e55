package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.Catalog;
import io.cartwheel.server.backup.Pruner;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Backups beside those of release 1.0.0, which made {@code released-backup} after {@code SET string
 * v} and {@code HSET hash f v}.
 */
@Tag("long")
@Tag("backup")
class ReleasedBackupTest extends BackupFixture {
  /** The files that release 1.0.0 lists, and so may prune. */
  private static final Pattern SEEN_BY_RELEASE =
      Pattern.compile("LOCK|backups/\\d{8}T\\d{6}Z/manifest|chunks/\\w/\\w{64}");

  @Test
  void releasedBackup_restores_andIsPrunedWithTheLaterOnesOfItsCluster() throws IOException {
    copyReleased("released-backup");
    RedisConnection node = node();

    restore(node, Mode.EMPTY);
    assertEquals("v", ask(node, "GET string"));
    assertEquals("[f, v]", ask(node, "HGETALL hash"));

    String latest = create(node).id();
    try (Repository repository = open(Store.Use.PRUNE)) {
      Pruner.prune(repository, KEEP_ONE, listener);
      assertEquals(List.of(latest), repository.ids());
    }
    assertEquals(Set.of(directory().resolve("LOCK")), seenByRelease());
  }

  @Test
  void newerBackupOfTheRelease_isNotPassedOver() throws IOException {
    RedisConnection node = node();
    create(node);
    Path newer = Files.createDirectory(directory().resolve("backups/29990101T000000Z"));
    try (Stream<Path> released =
        Files.list(Path.of("src/test/resources/released-backup/backups"))) {
      Files.copy(released.findFirst().orElseThrow().resolve("manifest"), newer.resolve("manifest"));
    }

    try (Repository repository = open(Store.Use.READ)) {
      Catalog catalog = Catalog.read(repository, listener);
      IOException refusal =
          assertThrows(IOException.class, () -> catalog.latest(null, node.url(), listener));
      assertTrue(refusal.getMessage().contains("29990101T000000Z"), refusal.getMessage());
    }
  }

  private Set<Path> seenByRelease() throws IOException {
    return files().stream()
        .filter(file -> SEEN_BY_RELEASE.matcher(directory().relativize(file).toString()).matches())
        .collect(Collectors.toSet());
  }
}
