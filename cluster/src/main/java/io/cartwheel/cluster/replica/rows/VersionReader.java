package io.cartwheel.cluster.replica.rows;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.RecordDecoder;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the versions of many rows for background work. Unlike {@link RowStore#read} it keeps no
 * values in memory, evicts nothing from the cache, and makes no request queue behind its reads. On
 * the shard's loop only.
 */
public final class VersionReader implements RowListener {
  /** How many I/O threads read at once. */
  private static final int THREADS = 4;

  /** The most rows that go through the store's queues at once; peers' requests share these. */
  private static final int MAX_QUEUED = 64;

  /**
   * One row to read.
   *
   * @param reader gets the current row and may stage a change of it. The value is left out only if
   *     the row has a single sibling
   */
  public record Read(EntryId id, Consumer<StoredRow> reader) {}

  private final RowStore rows;
  private final Disk disk;
  private final EventLoop loop;

  /** The rows that I/O threads are reading, and that have not changed since they began. */
  private Set<EntryId> unchanged = new HashSet<>();

  public VersionReader(RowStore rows, Disk disk, EventLoop loop) {
    this.rows = rows;
    this.disk = disk;
    this.loop = loop;
  }

  @Override
  public void onStaged(EntryId id, StoredRow before, StoredRow after) {
    if (!unchanged.isEmpty()) {
      unchanged.remove(id);
    }
  }

  /** Runs all reads, in any order, and then {@code done}. One call at a time. */
  public void readAll(List<Read> reads, Runnable done) {
    List<Read> cold = new ArrayList<>();
    List<Read> queued = new ArrayList<>();
    for (Read read : reads) {
      StoredRow versions = rows.lookup().latestVersions(read.id);
      if (versions == null && !rows.lookup().isAwaited(read.id)) {
        // Not staged either, so the engine has the current row.
        unchanged.add(read.id);
        cold.add(read);
      } else if (versions != null && versions.row().count() <= 1) {
        read.reader.accept(versions);
      } else {
        queued.add(read);
      }
    }
    readFromEngine(cold, queued, () -> readThroughStore(queued, done));
  }

  /** Adds the reads to {@code queued} that the engine's answer does not satisfy. */
  private void readFromEngine(List<Read> cold, List<Read> queued, Runnable done) {
    if (cold.isEmpty()) {
      done.run();
      return;
    }
    // In storage order, neighbours share the engine's blocks.
    cold.sort(Comparator.comparing(Read::id));
    int size = (cold.size() + THREADS - 1) / THREADS;
    int[] left = {cold.size()};
    for (int from = 0; from < cold.size(); from += size) {
      List<Read> portion = cold.subList(from, Math.min(cold.size(), from + size));
      Disk.DiskWork<List<StoredRow>> work = () -> portion.stream().map(this::load).toList();
      Consumer<List<StoredRow>> onLoaded =
          loaded -> {
            deliver(portion, loaded, queued);
            left[0] -= portion.size();
            if (left[0] == 0) {
              unchanged = new HashSet<>();
              done.run();
            }
          };
      if (disk.readThreads() > 0) {
        disk.onReader(work, loop, onLoaded);
      } else {
        disk.onIo(work, loop, onLoaded);
      }
    }
  }

  private StoredRow load(Read read) {
    return RecordDecoder.decodeVersions(disk.record(read.id));
  }

  private void deliver(List<Read> portion, List<StoredRow> loaded, List<Read> queued) {
    for (int i = 0; i < portion.size(); i++) {
      Read read = portion.get(i);
      StoredRow versions = loaded.get(i);
      if (unchanged.contains(read.id)
          && !rows.lookup().isAwaited(read.id)
          && versions.row().count() <= 1) {
        read.reader.accept(versions);
      } else {
        queued.add(read);
      }
    }
  }

  private void readThroughStore(List<Read> reads, Runnable done) {
    if (reads.isEmpty()) {
      done.run();
      return;
    }
    int count = Math.min(MAX_QUEUED, reads.size());
    int[] left = {count};
    for (Read read : reads.subList(0, count)) {
      rows.readAmongMany(
          read.id,
          stored -> {
            read.reader.accept(stored);
            if (--left[0] == 0) {
              loop.execute(() -> readThroughStore(reads.subList(count, reads.size()), done));
            }
          });
    }
  }
}
