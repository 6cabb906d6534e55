package io.cartwheel.cluster.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens data directories that earlier releases have written. {@code stored-directory/0.1} was made
 * by {@link StoredDirectory}, before a row could be stored in parts.
 */
class StoredDirectoryTest {
  @TempDir private Path directory;

  @Test
  void directoryOfAnEarlierFormat_opensWithAllItsRowsAndHints()
      throws IOException, URISyntaxException {
    copy(Path.of(StoredDirectoryTest.class.getResource("/stored-directory/0.1").toURI()));

    try (StorageEngine engine =
        StorageEngines.open("rocksdb", directory, NodeStore.TABLES, Map.of())) {
      assertEquals(
          StoredDirectory.ID, NodeStore.open(engine, ReplicaNode.PARTITIONS, () -> 43).dataId());
      ReplicaNode node = new ReplicaNode(2, engine);
      node.service.start();
      node.time.advanceMillis(1_000);

      SortedMap<String, List<String>> expected = StoredDirectory.rows();
      SortedMap<String, List<String>> read = new TreeMap<>();
      expected.keySet().forEach(key -> read.put(key, values(node.read(key))));
      assertEquals(expected, read);
      assertEquals(List.copyOf(expected.keySet()), keys(node));
      assertEquals(expected.size() - 1, node.count(ReplicaNode.ALL), "one is deleted");
      StoredDirectory.KEPT.forEach(key -> assertTrue(node.keepsFor(StoredDirectory.AWAY, key)));
    }
  }

  private static List<String> values(Row row) {
    return Stream.of(OneShard.text(row).split(",", -1)).sorted().toList();
  }

  /** What a walk finds. */
  private static List<String> keys(ReplicaNode node) {
    List<String> keys = new ArrayList<>();
    for (int partition : ReplicaNode.ALL) {
      node.scan(partition, 1_000)
          .rows()
          .forEach(row -> keys.add(new String(row.entry().key(), StandardCharsets.UTF_8)));
    }
    return keys.stream().sorted().toList();
  }

  /** An engine writes where it reads. */
  private void copy(Path kept) throws IOException {
    try (Stream<Path> files = Files.walk(kept)) {
      for (Path file : files.filter(f -> !f.equals(kept)).toList()) {
        Files.copy(file, directory.resolve(kept.relativize(file).toString()));
      }
    }
  }
}
