package io.cartwheel.storage.rocksdb;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;

/**
 * The open sequence snapshots of a database. A compaction keeps the versions that they see, whereas
 * a checkpoint or an iterator would keep whole files. All calls come from inside the engine's gate,
 * or from the engine after it has shut that.
 */
final class RocksDbPins {
  private final RocksDB db;

  /** The oldest first. */
  private final SequencedSet<Snapshot> open = new LinkedHashSet<>();

  RocksDbPins(RocksDB db) {
    this.db = db;
  }

  synchronized Snapshot take() {
    Snapshot snapshot = db.getSnapshot();
    open.add(snapshot);
    return snapshot;
  }

  /** An iterator copies the snapshot's sequence number, so it needs the snapshot only here. */
  synchronized RocksIterator iterate(
      Snapshot snapshot, ColumnFamilyHandle family, ReadOptions options) {
    if (!open.contains(snapshot)) {
      throw new IllegalStateException("this pin is closed");
    }
    return db.newIterator(family, options.setSnapshot(snapshot));
  }

  /** Null if there is no pin. */
  synchronized @Nullable RocksIterator iterateOldest(
      ColumnFamilyHandle family, ReadOptions options) {
    return open.isEmpty() ? null : iterate(open.getFirst(), family, options);
  }

  synchronized void release(Snapshot snapshot) {
    if (open.remove(snapshot)) {
      db.releaseSnapshot(snapshot);
    }
  }

  synchronized void releaseAll() {
    List.copyOf(open).forEach(this::release);
  }
}
