package io.cartwheel.storage;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store that somebody else has made. Where it does not keep to what {@link StorageEngine} says,
 * the error says so, and names it; else the fault would be looked for in Cartwheel.
 */
class ForeignStore implements BackingStore {
  private final String name;
  private final BackingStore engine;

  ForeignStore(String name, BackingStore engine) {
    this.name = name;
    this.engine = engine;
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return call(() -> engine.get(table, key));
  }

  @Override
  public byte @Nullable [] getIfWarm(Table table, byte[] key) {
    return call(() -> engine.getIfWarm(table, key));
  }

  @Override
  public int readThreads() {
    return Math.max(0, call(engine::readThreads));
  }

  @Override
  public StorageIterator iterate(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return new Walk(required(call(() -> engine.iterate(table, from, to)), "iterate"), from, to);
  }

  @Override
  public StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return new Walk(required(call(() -> engine.scan(table, from, to)), "scan"), from, to);
  }

  @Override
  public void load(Table table, Iterable<WriteBatch.Operation> entries) {
    run(() -> engine.load(table, entries));
  }

  @Override
  public void checkpoint(Path target) {
    run(() -> engine.checkpoint(target));
  }

  @Override
  public boolean canPin() {
    return call(engine::canPin);
  }

  @Override
  public Pin pin() {
    Pin pin = required(call(engine::pin), "pin");
    return new Pin() {
      @Override
      public StorageIterator scan(Table table, byte @Nullable [] from, byte @Nullable [] to) {
        return new Walk(required(call(() -> pin.scan(table, from, to)), "scan"), from, to);
      }

      @Override
      public void close() {
        run(pin::close);
      }
    };
  }

  @Override
  public long approximateSizeBytes(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return call(() -> engine.approximateSizeBytes(table, from, to));
  }

  @Override
  public Map<String, Long> gauges() {
    return required(call(engine::gauges), "gauges");
  }

  @Override
  public DiskUsage diskUsage() {
    return required(call(engine::diskUsage), "diskUsage");
  }

  @Override
  public Compaction compaction() {
    Compaction compaction = required(call(engine::compaction), "compaction");
    return () -> call(compaction::step);
  }

  @Override
  public List<Runnable> fileChecks(Table table, byte @Nullable [] from, byte @Nullable [] to) {
    return required(call(() -> engine.fileChecks(table, from, to)), "fileChecks").stream()
        .<Runnable>map(check -> () -> run(check))
        .toList();
  }

  @Override
  public @Nullable Rollback rollback() {
    return call(engine::rollback);
  }

  @Override
  public long compactionRoomBytes() {
    return call(engine::compactionRoomBytes);
  }

  @Override
  public void close() {
    run(engine::close);
  }

  final void run(Runnable call) {
    call(() -> {
      call.run();
      return true;
    });
  }

  /** Passes on the errors that the contract knows. */
  final <T> T call(Supplier<T> call) {
    try {
      return call.get();
    } catch (StorageException | IllegalStateException | IllegalArgumentException e) {
      throw e;
    } catch (RuntimeException | LinkageError e) {
      throw breach("it threw " + e, e);
    }
  }

  final <T> T required(@Nullable T result, String call) {
    if (result == null) {
      throw breach(call + " returned null", null);
    }
    return result;
  }

  private StorageException breach(String what, @Nullable Throwable cause) {
    return new StorageException(
        "the storage engine '" + name + "' breaks its contract: " + what + "; tell its authors",
        cause);
  }

  /** Watches the order of the keys, on which scans, repair and moves rely. */
  private final class Walk implements StorageIterator {
    private final StorageIterator entries;
    private final byte @Nullable [] from;
    private final byte @Nullable [] to;
    private byte @Nullable [] last;

    Walk(StorageIterator entries, byte @Nullable [] from, byte @Nullable [] to) {
      this.entries = entries;
      this.from = from;
      this.to = to;
    }

    @Override
    public boolean next() {
      boolean present = call(entries::next);
      if (present) {
        byte[] key = key();
        boolean isWithin =
            (from == null || Arrays.compareUnsigned(from, key) <= 0)
                && (to == null || Arrays.compareUnsigned(key, to) < 0);
        if (!isWithin) {
          throw breach("an iterator left its range", null);
        }
        if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
          throw breach("an iterator went back", null);
        }
        last = key;
      }
      return present;
    }

    @Override
    public boolean trySeek(byte[] target) {
      return call(() -> entries.trySeek(target));
    }

    @Override
    public byte[] key() {
      return required(call(entries::key), "key");
    }

    @Override
    public byte[] value() {
      return required(call(entries::value), "value");
    }

    @Override
    public void close() {
      run(entries::close);
    }
  }
}
