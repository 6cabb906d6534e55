package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.BackupJob;
import io.cartwheel.server.backup.ClusterPoint;
import io.cartwheel.server.backup.ClusterPoints;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An interrupted restore of a recovery point, whose temporary copy is gone. */
@Tag("slow")
class ResumedPointTest extends BackupFixture {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void resume_continues_althoughClientsHaveLoadedAScript() throws Exception {
    Map<String, String> settings =
        Map.of(
            "storage.engine", "rocksdb",
            "node.min-free-disk", "1MB",
            "recovery-points.enabled", "yes",
            "recovery-points.max-pause", "5s");
    RedisConnection node = connect(new OneNode(temporary.resolve("member"), settings));
    run(node, "MSET cart:1 a cart:2 b");
    ClusterPoint point = ClusterPoints.take(node.url(), PATIENCE, listener);
    RestoreOptions options =
        restoreOptions(Mode.OVERWRITE, bytes("cart:"), only(), Set.of(Kind.values()), false);
    try (Repository copy = open(Store.Use.ADD)) {
      new BackupJob(copy, node.url(), listener).ofPoint(point).selecting(options).run(PATIENCE);
    }
    onRestoring = INTERRUPT;
    assertThrows(UncheckedIOException.class, () -> restore(node, options));
    node.call("SCRIPT", "LOAD", "return 'a script that is new'");

    CliRun resumed =
        CliRun.of(
            "restore --prefix cart: --resume --port %d --point-before %s"
                .formatted(node.url().port(), point.time().plusMillis(1)));

    assertEquals(0, resumed.code(), resumed.err());
    assertTrue(resumed.err().contains("resuming after"), resumed.err());
    assertEquals("[a, b]", ask(node, "MGET cart:1 cart:2"));
  }
}
