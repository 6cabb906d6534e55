package io.cartwheel.storage.divided;

import io.cartwheel.storage.BackingStore;
import io.cartwheel.storage.Compaction;
import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DiskUsage;
import io.cartwheel.storage.Rollback;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Several stores that look like one. A bulk of entries goes to one after the other: until all have
 * theirs, the log in front has them too, and gives them once more if the process ends in between.
 */
final class DividedStore implements BackingStore {
  private final DataDirectory directory;
  private final Division division;

  /** In the order of the division's engines. */
  private final List<BackingStore> stores;

  /**
   * @param directory closed with this
   */
  DividedStore(DataDirectory directory, Division division, List<BackingStore> stores) {
    this.directory = directory;
    this.division = division;
    this.stores = List.copyOf(stores);
  }

  private boolean isDivided(Table table) {
    return table.equals(division.table());
  }

  private BackingStore storeOf(Table table, byte[] key) {
    return isDivided(table) ? stores.get(division.engineOf().applyAsInt(key)) : stores.get(0);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return storeOf(table, key).get(table, key);
  }

  @Override
  public byte @Nullable [] getIfWarm(Table table, byte[] key) {
    return storeOf(table, key).getIfWarm(table, key);
  }

  @Override
  public int readThreads() {
    return stores.stream().mapToInt(BackingStore::readThreads).min().orElseThrow();
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return merge(table, store -> store.iterate(table, from, to));
  }

  @Override
  public StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return merge(table, store -> store.scan(table, from, to));
  }

  private StorageIterator merge(Table table, Function<BackingStore, StorageIterator> walk) {
    if (!isDivided(table)) {
      return walk.apply(stores.get(0));
    }
    List<StorageIterator> walks = new ArrayList<>(stores.size());
    for (BackingStore store : stores) {
      walks.add(walk.apply(store));
    }
    return new MergedIterator(walks);
  }

  @Override
  public void load(Table table, Iterable<WriteBatch.Operation> entries) {
    if (!isDivided(table)) {
      stores.get(0).load(table, entries);
      return;
    }
    for (int i = 0; i < stores.size(); i++) {
      int engine = i;
      stores.get(i).load(table, () -> iteratorOf(engine, entries));
    }
  }

  private Iterator<WriteBatch.Operation> iteratorOf(
      int engine, Iterable<WriteBatch.Operation> entries) {
    return StreamSupport.stream(entries.spliterator(), false)
        .filter(entry -> division.engineOf().applyAsInt(entry.key()) == engine)
        .iterator();
  }

  /** All stores are copied one after the other: the log in front changes nothing meanwhile. */
  @Override
  public void checkpoint(Path target) {
    DataDirectory.createCopy(
        target,
        DataDirectory.SEVERAL,
        Rule.FORMAT_VERSION,
        data -> {
          Files.createDirectory(data);
          for (int i = 0; i < stores.size(); i++) {
            stores.get(i).checkpoint(data.resolve(division.engines().get(i).name()));
          }
          Rule.write(data, division, true);
        });
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    long bytes = 0;
    for (BackingStore store : isDivided(table) ? stores : stores.subList(0, 1)) {
      bytes += store.approximateSizeBytes(table, from, to);
    }
    return bytes;
  }

  /** The first store's, and those of the others with the names of their engines in front. */
  @Override
  public Map<String, Long> gauges() {
    Map<String, Long> gauges = new TreeMap<>(stores.get(0).gauges());
    for (int i = 1; i < stores.size(); i++) {
      String engine = division.engines().get(i).name();
      stores.get(i).gauges().forEach((name, value) -> gauges.put(engine + "-" + name, value));
    }
    return gauges;
  }

  @Override
  public DiskUsage diskUsage() {
    return stores.stream().map(BackingStore::diskUsage).reduce(DiskUsage.NONE, DiskUsage::plus);
  }

  @Override
  public Compaction compaction() {
    return Compaction.inOrder(stores.stream().map(BackingStore::compaction).toList());
  }

  @Override
  public List<Runnable> fileChecks(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return stores.stream().flatMap(store -> store.fileChecks(table, from, to).stream()).toList();
  }

  @Override
  public @Nullable Rollback rollback() {
    return stores.stream()
        .map(BackingStore::rollback)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  @Override
  public long compactionRoomBytes() {
    return stores.stream().mapToLong(BackingStore::compactionRoomBytes).sum();
  }

  @Override
  public void close() {
    try (directory) {
      closeAll(stores);
    }
  }

  /** All are closed, whichever fails. */
  static void closeAll(List<BackingStore> stores) {
    if (!stores.isEmpty()) {
      try {
        stores.get(0).close();
      } finally {
        closeAll(stores.subList(1, stores.size()));
      }
    }
  }
}
