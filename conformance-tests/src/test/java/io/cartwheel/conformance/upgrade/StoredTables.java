package io.cartwheel.conformance.upgrade;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The tables of a stopped node. Reads a copy, because opening a directory changes its files. */
final class StoredTables implements AutoCloseable {
  private final StorageEngine engine;

  /**
   * @param scratch gets the copy
   */
  StoredTables(TestNode node, Path scratch) throws IOException {
    Path data = node.dataDirectory();
    Path copy = Files.createTempDirectory(scratch, "copy").resolve("data");
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(data.relativize(file)));
      }
    }
    this.engine = StorageEngines.open("rocksdb", copy, Node.TABLES, Map.of());
  }

  boolean hasValue(Table table, Predicate<byte[]> wanted) {
    try (StorageIterator values = engine.iterate(table, null, null)) {
      while (values.next()) {
        if (wanted.test(values.value())) {
          return true;
        }
      }
    }
    return false;
  }

  /** A line for each entry of each table. */
  List<String> entries() {
    HexFormat hex = HexFormat.of();
    List<String> entries = new ArrayList<>();
    for (Table table : Node.TABLES) {
      try (StorageIterator all = engine.iterate(table, null, null)) {
        while (all.next()) {
          entries.add(table + " " + hex.formatHex(all.key()) + " " + hex.formatHex(all.value()));
        }
      }
    }
    return entries;
  }

  @Override
  public void close() {
    engine.close();
  }
}
