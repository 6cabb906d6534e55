package io.cartwheel.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What all stores behind a log have in common whose files are a library's: no call gets there after
 * a close, a failed change breaks the store, and a copy is made by reading everything. They cannot
 * tell what is in memory, so everything is cold. An {@link UnavailableException} breaks nothing.
 */
public final class GuardedStore implements BackingStore {
  /**
   * A kind of files.
   *
   * @param engine its name
   * @param version of its format
   * @param failure what its library throws where it fails
   * @param opener opens or creates files
   * @param copies opens or creates those of a checkpoint
   */
  public record Kind(
      String engine,
      int version,
      Class<? extends RuntimeException> failure,
      Opener opener,
      Opener copies) {

    /** Of files whose copies are files like them. */
    public Kind(
        String engine, int version, Class<? extends RuntimeException> failure, Opener opener) {
      this(engine, version, failure, opener, opener);
    }
  }

  /** Opens or creates files. */
  @FunctionalInterface
  public interface Opener {
    /**
     * @param directory for messages
     * @param data exists, and is for the files alone
     * @throws StorageException where they are damaged, or hold another table
     */
    RowFiles open(Path directory, Path data, List<Table> tables);
  }

  private final Kind kind;
  private final DataDirectory directory;
  private final List<Table> tables;
  private final RowFiles files;
  private final Gate gate;

  /** Held by who changes something. */
  private final Object changes = new Object();

  private GuardedStore(Kind kind, DataDirectory directory, List<Table> tables) {
    this.kind = kind;
    this.directory = directory;
    this.tables = tables;
    this.gate = new Gate(directory.path());
    this.files = kind.opener.open(directory.path(), directory.data(), tables);
  }

  /** Opens or creates a store; as {@link StorageEngineProvider#open}. */
  public static BackingStore open(Kind kind, Path path, List<Table> tables) {
    DataDirectory directory = DataDirectory.open(path, kind.engine, kind.version);
    return directory.hold(() -> new GuardedStore(kind, directory, tables));
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    requireKnown(table);
    return read(() -> files.get(table, key));
  }

  @Override
  public byte @Nullable [] getIfWarm(Table table, byte[] key) {
    requireKnown(table);
    gate.requireOpen();
    return COLD;
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    requireKnown(table);
    return new Walk(read(() -> files.iterate(table, from, to)));
  }

  @Override
  public void load(Table table, Iterable<WriteBatch.Operation> entries) {
    requireKnown(table);
    Iterator<WriteBatch.Operation> rows = entries.iterator();
    if (!rows.hasNext()) {
      return;
    }
    change(() -> {
      files.put(table, rows);
      files.seal();
      return true;
    });
  }

  /** Something that writes to the files. */
  private interface Change {
    boolean make() throws IOException;
  }

  private boolean change(Change change) {
    gate.enter();
    try {
      synchronized (changes) {
        return change.make();
      }
    } catch (IOException | UncheckedIOException e) {
      throw gate.breakDown(e);
    } catch (RuntimeException e) {
      throw isFailure(e) ? gate.breakDown(e) : e;
    } finally {
      gate.leave();
    }
  }

  @Override
  public void checkpoint(Path target) {
    gate.enter();
    try {
      DataDirectory.createCopy(
          target,
          kind.engine,
          kind.version,
          data -> {
            Files.createDirectory(data);
            copyInto(target, data);
          });
    } catch (RuntimeException e) {
      throw isFailure(e)
          ? new StorageException("checkpoint into " + target + " failed: " + e.getMessage(), e)
          : e;
    } finally {
      gate.leave();
    }
  }

  private void copyInto(Path target, Path data) throws IOException {
    RowFiles copy = kind.copies.open(target, data, tables);
    // Nothing changes meanwhile: each table is read after the other.
    synchronized (changes) {
      try {
        for (Table table : tables) {
          try (StorageIterator rows = files.iterate(table, null, null)) {
            copy.put(table, operations(table, rows));
          }
        }
        copy.seal();
      } finally {
        copy.close();
      }
    }
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    requireKnown(table);
    return read(() -> files.approximateSizeBytes(table, from, to));
  }

  @Override
  public Map<String, Long> gauges() {
    return read(files::gauges);
  }

  @Override
  public DiskUsage diskUsage() {
    return read(files::diskUsage);
  }

  @Override
  public Compaction compaction() {
    Compaction compaction = read(files::compaction);
    return () -> change(compaction::step);
  }

  @Override
  public @Nullable Rollback rollback() {
    return files.rollback();
  }

  @Override
  public long compactionRoomBytes() {
    return read(files::compactionRoomBytes);
  }

  @Override
  public void close() {
    if (gate.shut()) {
      try (directory) {
        files.close();
      } catch (RuntimeException e) {
        throw isFailure(e)
            ? new StorageException(directory.path() + " could not be closed: " + e.getMessage(), e)
            : e;
      }
    }
  }

  private void requireKnown(Table table) {
    if (!tables.contains(table)) {
      throw new IllegalArgumentException(directory.path() + " has no table " + table);
    }
  }

  private boolean isFailure(RuntimeException e) {
    return kind.failure.isInstance(e);
  }

  private <T> T read(Supplier<T> call) {
    gate.enter();
    try {
      return call.get();
    } catch (RuntimeException e) {
      throw isFailure(e) ? gate.failedRead(e) : e;
    } finally {
      gate.leave();
    }
  }

  /** The entries of a walk that has not begun, to be put elsewhere. */
  public static Iterator<WriteBatch.Operation> operations(Table table, StorageIterator rows) {
    return new Operations(table, rows);
  }

  private record Operations(Table table, StorageIterator rows, boolean[] present)
      implements Iterator<WriteBatch.Operation> {
    Operations(Table table, StorageIterator rows) {
      this(table, rows, new boolean[] {rows.next()});
    }

    @Override
    public boolean hasNext() {
      return present[0];
    }

    @Override
    public WriteBatch.Operation next() {
      if (!present[0]) {
        throw new NoSuchElementException();
      }
      WriteBatch.Operation row = new WriteBatch.Operation(table, rows.key(), rows.value());
      present[0] = rows.next();
      return row;
    }
  }

  /** A walk that ends with the store, and hands out what belongs to the caller. */
  private final class Walk implements StorageIterator {
    private final StorageIterator rows;
    private boolean present;
    private boolean closed;

    Walk(StorageIterator rows) {
      this.rows = rows;
    }

    @Override
    public synchronized boolean next() {
      present = read(() -> requireOpen().next());
      return present;
    }

    @Override
    public synchronized boolean trySeek(byte[] target) {
      return read(() -> current().trySeek(target));
    }

    @Override
    public synchronized byte[] key() {
      return read(() -> current().key().clone());
    }

    @Override
    public synchronized byte[] value() {
      return read(() -> current().value().clone());
    }

    private StorageIterator current() {
      StorageIterator open = requireOpen();
      if (!present) {
        throw new NoSuchElementException("next() was not called, or returned false");
      }
      return open;
    }

    private StorageIterator requireOpen() {
      if (closed) {
        throw new IllegalStateException("this iterator is closed");
      }
      return rows;
    }

    /** Once the store is closed, nothing of the walk is left. */
    @Override
    public synchronized void close() {
      if (closed) {
        return;
      }
      closed = true;
      if (gate.tryEnter()) {
        try {
          rows.close();
        } catch (RuntimeException e) {
          throw isFailure(e) ? gate.failedRead(e) : e;
        } finally {
          gate.leave();
        }
      }
    }
  }
}
