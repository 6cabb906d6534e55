package io.cartwheel.server.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.StorageKey;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the keyspaces must not hide stored rows in another engine. */
class EngineChoiceTest {
  private static final byte[] ROW = StorageKey.bytesOf(new Key("blob:small:1".getBytes(UTF_8)));
  private static final byte[] VALUE = {1};

  private final Settings outer =
      new Settings(Map.of("storage.engine", "memory-log"))
          .with("keyspaces.\"blob:\".engine", "mvstore");
  private final Settings nested = outer.with("keyspaces.\"blob:small:\".default-ttl", "1h");

  @TempDir private Path data;

  @Test
  void nestedKeyspace_canBeAddedOnlyWithTheEnclosingEngine() {
    writeRow(outer);

    assertRefused(nested);
    assertHasRow(nested.with("keyspaces.\"blob:small:\".engine", "mvstore"));
    assertHasRow(outer.with("keyspaces.other.n", "2").with("keyspaces.db1.\"blob:s\".n", "2"));
  }

  @Test
  void nestedKeyspaceInALegacyDirectory_isKept_andThenCannotBeRemoved() throws IOException {
    writeRow(nested);
    Files.writeString(data.resolve("data/RULE"), "memory-log, \"blob:\" mvstore\nmade\n");

    assertHasRow(nested);
    assertRefused(outer);
  }

  private void writeRow(Settings settings) {
    try (StorageEngine engine = open(settings);
        WriteBatch batch = engine.newBatch()) {
      batch.put(NodeStore.ROWS, ROW, VALUE);
      engine.write(batch, Durability.BUFFERED);
    }
  }

  private void assertHasRow(Settings settings) {
    try (StorageEngine engine = open(settings)) {
      assertArrayEquals(VALUE, engine.get(NodeStore.ROWS, ROW));
    }
  }

  private void assertRefused(Settings settings) {
    String message =
        assertThrows(StorageException.class, () -> assertHasRow(settings)).getMessage();
    assertTrue(message.contains("\"blob:small:\" memory-log"), message);
  }

  private StorageEngine open(Settings settings) {
    return settings
        .engines()
        .open(null, data, NodeStore.TABLES, settings.keyspaces(), 64, unconverted -> {});
  }
}
