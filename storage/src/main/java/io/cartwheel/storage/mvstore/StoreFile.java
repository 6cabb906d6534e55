package io.cartwheel.storage.mvstore;

import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.RowFiles;
import io.cartwheel.storage.SealFile;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.jspecify.annotations.Nullable;

/**
 * An open MVStore: a map for each table, whose values are {@link CheckedValue}s, and one with the
 * bytes of each.
 *
 * <p>MVStore opens what it finds whole, which after a crash may be more than was synced, with holes
 * in it, and after damage less, without a word. So a {@link SealFile} says which version was the
 * last to be {@linkplain #seal sealed}. {@link ChunkFile} opens that one, and no other; until the
 * next is sealed, nothing of it is overwritten.
 *
 * <p>To shrink the file, MVStore moves chunks, after which no earlier version can be found. No row
 * changes meanwhile, so the seal then says {@link #MOVING}, and an opening keeps any later version.
 *
 * <p>A snapshot is one more version that is kept.
 */
final class StoreFile implements RowFiles {
  private static final String FILE = "rows.mv";

  private static final String MOVING = " moving";
  private static final String TABLE = "table.";
  private static final String SIZES = "sizes";

  /** Among the sizes, but no table's name: the version of the last compaction. */
  private static final String COMPACTED = "#compacted";

  /** Rows lie anywhere, and each that changes costs a page to be written. */
  private static final int PAGE_BYTES = 4 << 10;

  /** Of changed pages on the heap; then they are written. */
  private static final int UNSAVED_BYTES = 8 << 20;

  /** With less of the file in use, the emptiest parts of it are written anew. */
  private static final int FILL_PERCENT = 60;

  private static final int TIDIED_BYTES = 4 << 20;

  /** What comes meanwhile has to wait: so most is tidied between rows, where it does not. */
  private static final long LAST_TIDYING_NANOS = 200_000_000;

  /** A compaction rewrites chunks until this much of them is live. */
  private static final int COMPACTED_PERCENT = 90;

  /** What one step of a compaction rewrites or moves, unless a chunk is larger. */
  private static final int STEP_BYTES = 16 << 20;

  /** A load keeps the pages that it replaces until it is sealed. */
  private static final long MOST_ROOM_BYTES = 256 << 20;

  /** MVStore does not survive a failed write, so this much stays free for its bookkeeping. */
  private static final long MARGIN_BYTES = 1 << 20;

  private final Path data;
  private final MVStore store;
  private final Map<Table, MVMap<byte[], byte[]>> maps = new LinkedHashMap<>();
  private final MVMap<String, Long> sizes;
  private MVStore.TxCounter sealed;

  private StoreFile(Path data, MVStore store, List<Table> tables) {
    this.data = data;
    this.store = store;
    this.sealed = store.registerVersionUsage();
    this.sizes = store.openMap(SIZES);
    for (Table table : tables) {
      MVMap.Builder<byte[], byte[]> map = new MVMap.Builder<>();
      maps.put(
          table,
          store.openMap(TABLE + table.name(), map.keyType(RawBytes.TYPE).valueType(RawBytes.TYPE)));
    }
  }

  /**
   * Opens or creates the files in {@code data}.
   *
   * @param directory for messages
   * @throws StorageException where they are damaged, or hold another table
   */
  static StoreFile open(Path directory, Path data, List<Table> tables, MvStoreSettings settings) {
    MVStore store = null;
    boolean opened = false;
    try {
      String seal = SealFile.prepare(data, FILE);
      long version = seal == null ? 0 : SealFile.parse(seal.replace(MOVING, ""));
      boolean isExact = seal != null && !seal.endsWith(MOVING);
      store = openSealed(data, settings, version, isExact);
      refuseUnknownTables(directory, store, tables);
      ((ChunkFile) store.getFileStore()).eraseLaterChunks();
      if (!isExact) {
        SealFile.write(data, Long.toString(store.getCurrentVersion()));
      }
      StoreFile file = new StoreFile(data, store, tables);
      opened = true;
      return file;
    } catch (IOException | MVStoreException e) {
      throw StorageException.damaged(directory, String.valueOf(e.getMessage()), e);
    } finally {
      if (!opened && store != null) {
        store.closeImmediately();
      }
    }
  }

  /** Opens the version that was sealed last. Writes nothing to a file that lacks it. */
  private static MVStore openSealed(
      Path data, MvStoreSettings settings, long sealed, boolean isExact) throws IOException {
    MVStore store = isExact ? openByHeader(data, settings, sealed) : null;
    if (store == null) {
      store = openStore(data, settings, isExact ? sealed : Long.MAX_VALUE, true);
    }
    if (store.getCurrentVersion() < sealed) {
      store.closeImmediately();
      throw new IOException("the last changes in " + FILE + " are missing");
    }
    return store;
  }

  /** Null if the header does not lead to the sealed version. */
  private static @Nullable MVStore openByHeader(Path data, MvStoreSettings settings, long sealed) {
    try {
      MVStore store = openStore(data, settings, sealed, false);
      if (store.getCurrentVersion() == sealed) {
        return store;
      }
      store.closeImmediately();
      return null;
    } catch (MVStoreException e) {
      // An earlier version may be partly overwritten. If this is damage, the scan reports it.
      return null;
    }
  }

  private static MVStore openStore(
      Path data, MvStoreSettings settings, long latestVersion, boolean scansAll) {
    Map<String, Object> config =
        Map.of("pageSplitSize", PAGE_BYTES, "cacheSize", (int) (settings.cacheSizeBytes() >> 20));
    ChunkFile file = new ChunkFile(config, latestVersion, scansAll);
    file.open(data.resolve(FILE).toAbsolutePath().toString(), false, null);
    MVStore.Builder builder = new MVStore.Builder().adoptFileStore(file).autoCommitDisabled();
    MVStore store;
    try {
      store = (settings.isCompressed() ? builder.compress() : builder).open();
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
    // What is needed is held by its version, and each is synced before the next is written.
    store.setRetentionTime(0);
    store.setVersionsToKeep(0);
    return store;
  }

  private static void refuseUnknownTables(Path directory, MVStore store, List<Table> tables) {
    for (String map : store.getMapNames()) {
      if (map.startsWith(TABLE)
          && tables.stream().noneMatch(table -> map.equals(TABLE + table.name()))) {
        throw StorageException.unknownTable(directory, map.substring(TABLE.length()));
      }
    }
  }

  /** The rows of a table, with {@link CheckedValue}s. */
  @SuppressWarnings("NullAway")
  private MVMap<byte[], byte[]> map(Table table) {
    return maps.get(table);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    byte[] value = map(table).get(key);
    return value == null ? null : CheckedValue.valueOf(key, value);
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return new MvStoreIterator(store, map(table), from, to);
  }

  /** Changes stay on the heap until there are too many, or the next {@link #seal}. */
  @Override
  public void put(Table table, Iterator<WriteBatch.Operation> entries) {
    MVMap<byte[], byte[]> map = map(table);
    long more = 0;
    try {
      while (entries.hasNext()) {
        WriteBatch.Operation row = entries.next();
        more += put(map, row.key(), row.value());
        if (store.getUnsavedMemory() >= UNSAVED_BYTES) {
          save();
          tidy();
        }
      }
    } finally {
      // After a full disk the same entries come again, and find those that were put.
      sizes.merge(table.name(), more, Long::sum);
    }
  }

  /** Returns how many bytes more there are. */
  private static int put(MVMap<byte[], byte[]> map, byte[] key, byte @Nullable [] value) {
    byte[] before = value == null ? map.remove(key) : map.put(key, CheckedValue.of(key, value));
    return (value == null ? 0 : key.length + value.length)
        - (before == null ? 0 : key.length + before.length - CheckedValue.CHECKSUM_BYTES);
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    MVMap<byte[], byte[]> map = map(table);
    if (from != null && to != null && Arrays.compareUnsigned(from, to) >= 0) {
      // Ranks would not tell: rows may come between the two.
      return 0;
    }
    long rows = map.sizeAsLong();
    long first = from == null ? 0 : rank(map, from);
    long end = to == null ? rows : rank(map, to);
    long bytes = sizes.getOrDefault(table.name(), 0L);
    return end <= first ? 0 : (long) (bytes * ((end - first) / (double) rows));
  }

  /** How many keys are lower. */
  private static long rank(MVMap<byte[], byte[]> map, byte[] key) {
    long index = map.getKeyIndex(key);
    return index < 0 ? -index - 1 : index;
  }

  @Override
  public Map<String, Long> gauges() {
    return Map.of(
        "cache-used-bytes",
        (long) store.getCacheSizeUsed() << 20,
        "file-size-bytes",
        store.getFileStore().size(),
        "file-used-percent",
        (long) store.getFileStore().getChunksFillRate());
  }

  @Override
  public void seal() throws IOException {
    sealVersion();
    long begun = System.nanoTime();
    boolean isTidied = false;
    while (System.nanoTime() - begun < LAST_TIDYING_NANOS && tidy()) {
      isTidied = true;
    }
    if (isTidied) {
      // Only now what was there before can be overwritten.
      sealVersion();
    }
  }

  /** Writes one of the emptiest parts of the file anew; false if that has not become too large. */
  private boolean tidy() {
    boolean isTidied = store.compact(FILL_PERCENT, TIDIED_BYTES);
    if (isTidied) {
      save();
    }
    return isTidied;
  }

  private void sealVersion() throws IOException {
    save();
    markSealed();
  }

  private void markSealed() throws IOException {
    SealFile.write(data, Long.toString(store.getCurrentVersion()));
    MVStore.TxCounter before = sealed;
    sealed = store.registerVersionUsage();
    store.deregisterVersionUsage(before);
  }

  private void save() {
    DiskFullException.requireRoom(data, store.getUnsavedMemory() + MARGIN_BYTES);
    store.commit();
    store.sync();
  }

  @Override
  public DiskUsage diskUsage() {
    long sizeBytes = store.getFileStore().size();
    long chunkBytes = sizeBytes / 100 * store.getFillRate();
    return DiskUsage.ofLive(sizeBytes, chunkBytes / 100 * store.getFileStore().getChunksFillRate());
  }

  @Override
  public long compactionRoomBytes() {
    return Math.min(store.getFileStore().size(), MOST_ROOM_BYTES);
  }

  /** Rewrites the live pages of sparse chunks, then moves chunks into the gaps before them. */
  @Override
  public Compaction compaction() {
    return Compaction.inOrder(List.of(repeated(this::rewriteChunks), repeated(this::moveChunks)));
  }

  /** Part of a compaction; returns whether it has achieved something. */
  private interface Step {
    boolean run(int limitBytes) throws IOException;
  }

  /**
   * Repeats a step while it achieves something, but not for more than the whole file. A step skips
   * chunks above its limit, so one that achieves nothing is tried with larger limits.
   */
  private Compaction repeated(Step step) {
    long sizeBytes = store.getFileStore().size();
    return new Compaction() {
      private long stepsLeft = 2 * (sizeBytes / STEP_BYTES + 4);
      private int limitBytes = STEP_BYTES;

      @Override
      public boolean step() {
        try {
          if (step.run(limitBytes)) {
            return --stepsLeft > 0;
          }
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        limitBytes *= 2;
        return limitBytes <= MOST_ROOM_BYTES;
      }
    };
  }

  private boolean rewriteChunks(int limitBytes) throws IOException {
    boolean isRewritten = store.compact(COMPACTED_PERCENT, limitBytes);
    // Chunks are freed once a later version than their last is sealed, so force one.
    sizes.put(COMPACTED, store.getCurrentVersion());
    sealVersion();
    return isRewritten;
  }

  private boolean moveChunks(int limitBytes) throws IOException {
    ChunkFile file = (ChunkFile) store.getFileStore();
    sealVersion();
    long before = file.size();
    // Chunks that are in the way go to the end of the file first.
    long liveBytes = before / 100 * file.getFillRate();
    DiskFullException.requireRoom(data, Math.min(limitBytes, liveBytes) + MARGIN_BYTES);
    SealFile.write(data, store.getCurrentVersion() + MOVING);
    file.moveChunks(COMPACTED_PERCENT, limitBytes);
    markSealed();
    return file.size() < before;
  }

  /** Closes without writing: what is not sealed is lost. */
  @Override
  public void close() {
    store.closeImmediately();
  }
}
