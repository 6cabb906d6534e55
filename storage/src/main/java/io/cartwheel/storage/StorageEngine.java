package io.cartwheel.storage;

/**
 * Named tables of ordered byte keys on one disk directory (or in memory). Keys order as unsigned
 * bytes, shorter first.
 *
 * <p>Every method may be called from any thread. Byte arrays passed in are not copied and must not
 * be changed afterwards; arrays handed out belong to the caller. A failed write or sync throws
 * {@link StorageException}, and the engine must be considered broken: the caller should stop the
 * process rather than retry, because nobody can tell what the disk kept. The engine itself refuses
 * everything from then on. A call after {@link #close} throws {@link IllegalStateException}, also
 * on iterators; {@link #close} waits for calls under way. A table that the engine was not opened
 * with causes an {@link IllegalArgumentException}.
 */
public interface StorageEngine extends BackingStore {

  /** An empty batch for {@link #write}. */
  WriteBatch newBatch();

  /**
   * Applies the whole batch or nothing, in the order of its calls, and returns when it is as
   * durable as asked.
   */
  void write(WriteBatch batch, Durability durability);

  /**
   * Like {@link #write}, but does not wait for the engine's own background work: if that is so far
   * behind that a write would be held up, nothing is written, and the caller may try the same batch
   * again later. For an event loop, which has other things to do meanwhile. An engine that never
   * holds writes up need not override this.
   *
   * @return false if nothing was written
   */
  default boolean tryWrite(WriteBatch batch, Durability durability) {
    write(batch, durability);
    return true;
  }

  /** Writes them in batches. */
  @Override
  default void load(Table table, Iterable<WriteBatch.Operation> entries) {
    try (WriteBatch batch = newBatch()) {
      for (WriteBatch.Operation entry : entries) {
        if (entry.value() == null) {
          batch.delete(table, entry.key());
        } else {
          batch.put(table, entry.key(), entry.value());
        }
        if (batch.size() == LOAD_BATCH_ENTRIES) {
          write(batch, Durability.BUFFERED);
          batch.clear();
        }
      }
      if (batch.size() > 0) {
        write(batch, Durability.BUFFERED);
      }
    }
    sync();
  }

  /** So many entries at once keep a {@link #load} from holding up others for long. */
  int LOAD_BATCH_ENTRIES = 500;

  /** Returns when everything written before is on the disk. */
  void sync();

  /**
   * Moves buffered writes into the files that {@link #diskUsage} and {@link #compaction} work on,
   * and gives back the space of the log that held them. Does nothing by default.
   *
   * @throws UnavailableException if that cannot be done now
   */
  default void flush() {}

  /**
   * About how much room on the disk will yet be taken by what has been written; 0 by default. From
   * any thread.
   */
  default long waitingBytes() {
    return 0;
  }

  /**
   * A number that keeps changing while the engine works off what makes {@link #tryWrite} refuse: by
   * it a node tells a slow engine, for which clients wait, from one that stands still. Constant by
   * default. From any thread.
   */
  default long progress() {
    return 0;
  }

  /**
   * How much free space the engine needs for logging deletes, besides {@link #compactionRoomBytes};
   * 0 by default.
   */
  default long logRoomBytes() {
    return 0;
  }
}
