package io.cartwheel.storage.memory;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.Gate;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tables on the heap; everything is warm. It starts with the contents of the checkpoint in its
 * directory, if there is one. If it is not {@code kept}, it forgets all changes when closed,
 * whatever durability was asked for. Else each sync writes a new checkpoint, of everything: that is
 * for a log in front, which seldom asks for one.
 *
 * <p>All tables together are one immutable map behind one volatile reference: a write builds the
 * next map and publishes it, so batches are atomic across tables, and readers never wait.
 */
final class MemoryEngine implements StorageEngine {
  static final int FORMAT_VERSION = 1;

  private final String name;
  private final @Nullable DataDirectory directory;
  private final Gate gate;
  private final Object writing = new Object();
  private final boolean isKept;
  private volatile Map<Table, Treap> contents;

  /** What the checkpoint in the directory holds; under {@link #writing}. */
  private Map<Table, Treap> saved;

  /**
   * @param name of the engine, which its copies bear
   * @param directory null for an engine that touches no disk
   * @param isKept whether syncs write checkpoints
   */
  MemoryEngine(
      String name, @Nullable DataDirectory directory, Map<Table, Treap> contents, boolean isKept) {
    this.name = name;
    this.isKept = isKept;
    this.saved = contents;
    this.directory = directory;
    this.gate = new Gate(path());
    this.contents = contents;
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    byte[] value = snapshot(table).get(key);
    return value == null ? null : value.clone();
  }

  @Override
  public byte @Nullable [] getIfWarm(Table table, byte[] key) {
    return get(table, key);
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return new Entries(snapshot(table).walk(from, to));
  }

  @Override
  public WriteBatch newBatch() {
    return new WriteBatch();
  }

  @Override
  public void write(WriteBatch batch, Durability durability) {
    gate.enter();
    try {
      synchronized (writing) {
        Map<Table, Treap> next = new HashMap<>(contents);
        for (WriteBatch.Operation operation : batch.operations()) {
          Table table = operation.table();
          Treap treap = existing(next, table);
          next.put(
              table,
              operation.value() == null
                  ? treap.remove(operation.key())
                  : treap.put(operation.key(), operation.value()));
        }
        contents = next;
      }
    } finally {
      gate.leave();
    }
    if (durability == Durability.SYNCED) {
      sync();
    }
  }

  @Override
  public void sync() {
    gate.enter();
    try {
      synchronized (writing) {
        if (isKept && contents != saved) {
          DiskFullException.requireRoom(path(), compactionRoomBytes());
          CheckpointFile.write(Objects.requireNonNull(directory).data(), contents);
          saved = contents;
        }
      }
    } catch (IOException e) {
      throw gate.breakDown(e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void checkpoint(Path target) {
    gate.enter();
    try {
      Map<Table, Treap> snapshot = contents;
      DataDirectory.createCopy(
          target,
          name,
          FORMAT_VERSION,
          data -> {
            Files.createDirectory(data);
            CheckpointFile.write(data, snapshot);
          });
    } finally {
      gate.leave();
    }
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return snapshot(table).sizeBytes(from, to);
  }

  @Override
  public Map<String, Long> gauges() {
    gate.requireOpen();
    return Map.of("live-data-size-bytes", liveBytes());
  }

  /**
   * Each checkpoint is written beside the one before. The file also has the lengths of keys and
   * values, for which a quarter is allowed.
   */
  @Override
  public long compactionRoomBytes() {
    return isKept ? liveBytes() / 4 * 5 : 0;
  }

  private long liveBytes() {
    long sum = 0;
    for (Treap treap : contents.values()) {
      sum += treap.sizeBytes(null, null);
    }
    return sum;
  }

  @Override
  public void close() {
    if (gate.shut()) {
      contents = Map.of();
      saved = contents;
      if (directory != null) {
        directory.close();
      }
    }
  }

  private Treap snapshot(Table table) {
    Map<Table, Treap> seen = contents;
    gate.requireOpen();
    return existing(seen, table);
  }

  private Treap existing(Map<Table, Treap> among, Table table) {
    Treap treap = among.get(table);
    if (treap == null) {
      throw new IllegalArgumentException(path() + " has no table " + table);
    }
    return treap;
  }

  private final class Entries implements StorageIterator {
    private final Treap.Walk walk;
    private Treap.@Nullable Node present;
    private boolean open = true;

    Entries(Treap.Walk walk) {
      this.walk = walk;
    }

    @Override
    public boolean next() {
      requireUsable();
      present = walk.next();
      return present != null;
    }

    @Override
    public boolean trySeek(byte[] target) {
      requireUsable();
      walk.seek(target);
      return true;
    }

    @Override
    public byte[] key() {
      return entry().key.clone();
    }

    @Override
    public byte[] value() {
      return entry().value.clone();
    }

    @Override
    public void close() {
      open = false;
      present = null;
    }

    private Treap.Node entry() {
      requireUsable();
      if (present == null) {
        throw new NoSuchElementException("next() was not called, or returned false");
      }
      return present;
    }

    private void requireUsable() {
      gate.requireOpen();
      if (!open) {
        throw new IllegalStateException("this iterator is closed");
      }
    }
  }

  private Path path() {
    return directory == null ? Path.of(name) : directory.path();
  }
}
