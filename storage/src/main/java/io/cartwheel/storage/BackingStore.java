package io.cartwheel.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where rows go in bulk, from a log in front that still has them (Dynamo's "persistent backing
 * store": DeCandia et al., "Dynamo", 2007, section 4.2). {@link StorageEngine} says what holds for
 * every method here. Whoever keeps rows elsewhere than on a disk of this machine may also throw
 * {@link UnavailableException}, from every method that may wait, and from {@link
 * StorageIterator#next}.
 */
public interface BackingStore extends AutoCloseable {

  /** The value under {@code key}, or null. May wait for the disk. */
  byte @Nullable [] get(Table table, byte[] key);

  /**
   * Like {@link #get}, but never waits for the disk: returns {@link #COLD} (compare by identity) if
   * the answer is not in memory, so that an event loop can hand the read to a thread that may
   * block.
   */
  byte @Nullable [] getIfWarm(Table table, byte[] key);

  /** What {@link #getIfWarm} returns if only the disk knows. */
  byte[] COLD = new byte[0];

  /**
   * For how many threads it pays to call {@link #get} at once, each for a short value: a disk does
   * many times as much when it has many reads before it. Never changes. 0, the default, leaves it
   * at the few threads that also do everything else.
   */
  default int readThreads() {
    return 0;
  }

  /**
   * A snapshot of the entries with {@code from <= key < to}, in order; a null bound is open. It is
   * taken when this returns, without waiting for the disk; the walk may wait. Later writes are not
   * seen. The caller closes it, on any thread but one at a time.
   */
  StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to);

  /**
   * Like {@link #iterate}, for entries that will not be read again soon. A store with a cache
   * should leave them out of it.
   */
  default StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return iterate(table, from, to);
  }

  /**
   * Takes the entries of one table in bulk; a value of null deletes. Their keys ascend and none
   * comes twice. Returns when they are on the disk, and may wait for the engine's background work;
   * until then a reader may see any part of them, and where the process ends any part may be there.
   * For who still has them elsewhere; after an {@link UnavailableException} they come once more,
   * before any others.
   *
   * @param entries may be walked over several times, one after the other
   */
  void load(Table table, Iterable<WriteBatch.Operation> entries);

  /**
   * Writes a copy that can be opened as a data directory, consistent at one moment, into the absent
   * {@code target}. A failure, also an existing target, is a {@link StorageException} that does not
   * break the engine and leaves no target.
   */
  void checkpoint(Path target);

  /** Whether the store has {@link #pin}. Never changes; false by default. */
  default boolean canPin() {
    return false;
  }

  /**
   * Fixes the present entries of all tables, without waiting for the disk. Unlike an iterator, a
   * pin costs no heap, and on the disk only what changes, so it may last for days.
   *
   * @throws UnavailableException if that cannot be done right now
   */
  default Pin pin() {
    throw new UnsupportedOperationException("this engine cannot pin its entries");
  }

  /** About how many bytes the range takes, without reading it; bounds as in {@link #iterate}. */
  long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to);

  /**
   * What the engine currently reports about itself, by name, with units in the names; nothing by
   * default. This is where write stalls can be seen. Cheap enough to be asked once a second.
   */
  default Map<String, Long> gauges() {
    return Map.of();
  }

  /**
   * Estimates what the store takes on the disk and what a {@link #compaction} would give back. May
   * wait for the disk. By default there is nothing to give back, and the node never compacts by
   * itself.
   */
  default DiskUsage diskUsage() {
    return DiskUsage.NONE;
  }

  /** Plans a compaction of all tables; by default there is nothing to do. */
  default Compaction compaction() {
    return Compaction.NONE;
  }

  /**
   * How much free space on this machine's disk the store needs to apply deletes and compact; 0 by
   * default. The node refuses values rather than use it up. Cheap enough to be asked once a second.
   */
  default long compactionRoomBytes() {
    return 0;
  }

  /**
   * Tasks that each read one file from the disk, past the store's caches, and verify its checksums.
   * A file belongs to the range in which its first key lies; bounds as in {@link #iterate}. A task
   * may take a second, and reports damage as a read does. None by default, which is enough where a
   * walk meets all damage.
   */
  default List<Runnable> fileChecks(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return List.of();
  }

  /**
   * The rollback that the opening has found, or null. Only a store outside the data directory can
   * go back while the directory does not.
   */
  default @Nullable Rollback rollback() {
    return null;
  }

  /** Syncs and closes. Idempotent. Open iterators become unusable. */
  @Override
  void close();
}
