package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.storage.GuardedStore;
import io.cartwheel.storage.Pin;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.memory.MemoryProvider;

/** A pin of a simulated disk, whose few rows are simply copied. */
final class CopiedPin implements Pin {
  private final StorageEngine copy = MemoryProvider.withoutDirectory(Node.TABLES);

  CopiedPin(StorageEngine original) {
    try (StorageIterator rows = original.iterate(NodeStore.ROWS, null, null)) {
      copy.load(NodeStore.ROWS, () -> GuardedStore.operations(NodeStore.ROWS, rows));
    }
  }

  @Override
  public StorageIterator scan(Table table, byte[] from, byte[] to) {
    return copy.scan(table, from, to);
  }

  /** Leaves the copy to the garbage collector, because a walk outlasts its pin. */
  @Override
  public void close() {}
}
