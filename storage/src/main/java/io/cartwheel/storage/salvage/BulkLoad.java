package io.cartwheel.storage.salvage;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Loads entries with ascending keys into one table, in portions of bounded size. */
public final class BulkLoad {
  private static final int PORTION_BYTES = 16 << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 80;

  private final BackingStore store;
  private final Table table;
  private final List<WriteBatch.Operation> portion = new ArrayList<>();
  private long bytes;

  public BulkLoad(BackingStore store, Table table) {
    this.store = store;
    this.table = table;
  }

  /**
   * @param value null deletes the key
   */
  public void add(byte[] key, byte @Nullable [] value) {
    portion.add(new WriteBatch.Operation(table, key, value));
    bytes += ENTRY_OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
    if (bytes >= PORTION_BYTES) {
      flush();
    }
  }

  /** Returns when all entries are on the disk. */
  public void flush() {
    store.load(table, portion);
    portion.clear();
    bytes = 0;
  }
}
