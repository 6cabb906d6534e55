package io.cartwheel.cluster.kit;

import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.UnavailableException;
import io.cartwheel.storage.WriteBatch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** An engine whose rows are cold, and whose disk fails, when the test says so. */
public final class FakeEngine implements StorageEngine {
  /** One write: how many changes, how durable. */
  public record Written(int size, Durability durability) {}

  public final List<Written> writes = new ArrayList<>();
  public int syncs;
  public int openIterators;

  /** Entries that walks have met. */
  public long walked;

  public boolean failsWrites;

  /** Whether whoever does not want to wait is sent away. */
  public boolean stalls;

  public int refusedWrites;
  public long progress;
  public int readThreads;
  public boolean failsReads;

  /** So many reads succeed before the engine can no longer be reached. */
  public int readsLeft = Integer.MAX_VALUE;

  public boolean failsSyncs;

  private final Map<Table, TreeMap<byte[], byte[]>> tables = new HashMap<>();
  private final Set<List<Byte>> cold = new HashSet<>();

  /** From now on {@link #getIfWarm} does not know the row, until it is read or written. */
  public void evict(byte[] rowKey) {
    cold.add(boxed(rowKey));
  }

  @Override
  public byte[] get(Table table, byte[] key) {
    requireRead();
    cold.remove(boxed(key));
    return table(table).get(key);
  }

  private void requireRead() {
    if (failsReads) {
      throw new StorageException("a bad sector");
    }
    if (readsLeft == 0) {
      throw new UnavailableException("nobody there", null);
    }
    readsLeft--;
  }

  @Override
  public byte[] getIfWarm(Table table, byte[] key) {
    return cold.contains(boxed(key)) ? COLD : table(table).get(key);
  }

  @Override
  public int readThreads() {
    return readThreads;
  }

  @Override
  public StorageIterator iterate(Table table, byte[] from, byte[] to) {
    NavigableMap<byte[], byte[]> snapshot = new TreeMap<>(table(table));
    Map<byte[], byte[]> range = from == null ? snapshot : snapshot.tailMap(from, true);
    openIterators++;
    return new Walk(range.entrySet().iterator(), to);
  }

  @Override
  public WriteBatch newBatch() {
    return new WriteBatch();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    if (failsWrites) {
      throw new StorageException("no space left");
    }
    writes.add(new Written(batch.size(), durability));
    for (WriteBatch.Operation change : batch.operations()) {
      cold.remove(boxed(change.key()));
      if (change.value() == null) {
        table(change.table()).remove(change.key());
      } else {
        table(change.table()).put(change.key(), change.value());
      }
    }
  }

  @Override
  public boolean tryWrite(WriteBatch batch, Durability durability) {
    if (stalls) {
      refusedWrites++;
      return false;
    }
    write(batch, durability);
    return true;
  }

  @Override
  public void sync() {
    if (failsSyncs) {
      throw new StorageException("input/output error");
    }
    syncs++;
  }

  @Override
  public void checkpoint(Path target) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long approximateSizeBytes(Table table, byte[] from, byte[] to) {
    return 0;
  }

  @Override
  public void close() {}

  /** The table itself, not a copy. */
  public TreeMap<byte[], byte[]> table(Table table) {
    return tables.computeIfAbsent(table, absent -> new TreeMap<>(Arrays::compareUnsigned));
  }

  private static List<Byte> boxed(byte[] bytes) {
    List<Byte> boxed = new ArrayList<>(bytes.length);
    for (byte b : bytes) {
      boxed.add(b);
    }
    return boxed;
  }

  private final class Walk implements StorageIterator {
    private final Iterator<Map.Entry<byte[], byte[]>> entries;
    private final byte[] to;
    private Map.Entry<byte[], byte[]> present;

    Walk(Iterator<Map.Entry<byte[], byte[]>> entries, byte[] to) {
      this.entries = entries;
      this.to = to;
    }

    @Override
    public boolean next() {
      requireRead();
      present = entries.hasNext() ? entries.next() : null;
      walked++;
      return present != null && (to == null || Arrays.compareUnsigned(present.getKey(), to) < 0);
    }

    @Override
    public byte[] key() {
      return present.getKey();
    }

    @Override
    public byte[] value() {
      return present.getValue();
    }

    @Override
    public void close() {
      openIterators--;
    }
  }

  @Override
  public long progress() {
    return progress;
  }
}
