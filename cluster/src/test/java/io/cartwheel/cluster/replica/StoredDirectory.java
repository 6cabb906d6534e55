package io.cartwheel.cluster.replica;

import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Makes a small data directory, to be kept as a fixture of its format: what one release has written
 * the next must read. To keep another one, after a change of format, give an absent directory:
 *
 * <pre>
 * deploy/bin/simulate --help   # compiles
 * java -cp cluster/target/test-classes:cluster/target/classes:storage/target/classes:$(cat \
 *   .cartwheel/cluster.class-path) io.cartwheel.cluster.replica.StoredDirectory DIRECTORY
 * </pre>
 */
final class StoredDirectory {
  static final long ID = 42;

  /** For whom two of the rows are kept. */
  static final NodeName AWAY = new NodeName("away");

  static final List<String> KEPT = List.of("k1", "k2");

  private static final long FAR_MILLIS = 1L << 45;

  private StoredDirectory() {}

  /** The keys, each with its concurrent values in alphabetical order; "-" is a tombstone. */
  static SortedMap<String, List<String>> rows() {
    SortedMap<String, List<String>> rows = new TreeMap<>();
    for (int i = 0; i < 20; i++) {
      rows.put("k" + i, List.of("v" + i));
    }
    rows.put("", List.of("of the empty key"));
    rows.put("empty", List.of(""));
    rows.put("{tag}a", List.of("of one slot"));
    rows.put("{tag}b", List.of("of one slot"));
    rows.put("always:synced", List.of("v"));
    rows.put("deleted", List.of("-"));
    rows.put("expires", List.of("in some hundred years"));
    rows.put("k\u00e4se\r\n\u0000", List.of("\u00fc"));
    rows.put("long", List.of("0123456789".repeat(30)));
    rows.put("written at once by three", List.of("a", "b", "c"));
    return rows;
  }

  public static void main(String[] arguments) throws IOException {
    Path draft = Files.createTempDirectory("stored-directory").resolve("data");
    try (StorageEngine engine = StorageEngines.open("rocksdb", draft, NodeStore.TABLES, Map.of())) {
      NodeStore.open(engine, ReplicaNode.PARTITIONS, () -> ID);
      ReplicaNode node = new ReplicaNode(1, engine);
      rows().forEach((key, values) -> write(node, key, values));
      KEPT.forEach(key -> node.keepFor(AWAY, key));
      engine.checkpoint(Path.of(arguments[0]));
    }
    // Larger than all the rest, and read by nobody.
    try (Stream<Path> files = Files.list(Path.of(arguments[0], "data"))) {
      for (Path file :
          files.filter(f -> f.getFileName().toString().startsWith("OPTIONS")).toList()) {
        Files.delete(file);
      }
    }
  }

  private static void write(ReplicaNode node, String key, List<String> values) {
    if (values.size() > 1) {
      values.forEach(value -> node.putBeside(key, value));
      return;
    }
    String value = values.get(0).equals("-") ? null : values.get(0);
    node.put(key, "overwritten", Sibling.NO_EXPIRY);
    node.put(key, value, key.equals("expires") ? FAR_MILLIS : Sibling.NO_EXPIRY);
  }
}
