package io.cartwheel.server.migration;

import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.RdbFileSink;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * An export for SYNC. The reply starts with its length, and the file with a version that depends on
 * all keys, so it is written to this node's disk first.
 */
final class SnapshotFile implements Migrations.Snapshot {
  private static final int PAGE_BYTES = 48 << 10;

  /** Free space is checked again this often. */
  private static final long CHECK_MILLIS = 100;

  private final FileChannel file;
  private final long sizeBytes;
  private final Executor reader;
  private final Runnable onReleased;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  private SnapshotFile(Path path, Executor reader, Runnable onReleased) throws IOException {
    this.sizeBytes = Files.size(path);
    this.file = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.DELETE_ON_CLOSE);
    this.reader = reader;
    this.onReleased = onReleased;
  }

  /**
   * Blocks until the file is written. The client cannot be told of single keys, so any key that
   * cannot be exported fails it all.
   *
   * @param reader runs the reads of the file, which may block
   */
  static SnapshotFile write(
      ServerUrl self, Path path, BooleanSupplier hasDiskSpace, Executor reader, Runnable onReleased)
      throws IOException {
    Report report = new Report(SnapshotFile::fail, warning -> {});
    Shard.Options options =
        new Shard.Options(Selection.ALL, RedisConnection.MAX_STRING_BYTES, false, 0);
    try (Shard shard = Shard.open(self, options);
        RdbFileSink sink = new RdbFileSink(path, report)) {
      shard.info().requireCompleteData();
      Transfer transfer = new Transfer(sink, report);
      for (RdbRecord.Library library : shard.libraries(report)) {
        transfer.copy(library, OnConflict.REPLACE);
      }
      DiskWatch disk = new DiskWatch(hasDiskSpace);
      shard.readAll(report, key -> transfer.copy(disk.watching(key), OnConflict.REPLACE));
      sink.finish();
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    return new SnapshotFile(path, reader, onReleased);
  }

  private static void fail(Problem problem) {
    throw new UncheckedIOException(
        new IOException(
            "a key cannot be exported ("
                + problem.detail()
                + "); cartwheel export lists such keys"));
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public void read(long offset, Consumer<Reply> done) {
    reader.execute(() -> done.accept(page(offset)));
  }

  private Reply page(long offset) {
    try {
      return Reply.bulk(Channels.newInputStream(file.position(offset)).readNBytes(PAGE_BYTES));
    } catch (IOException e) {
      return Reply.err("the snapshot cannot be read: " + FailureText.of(e));
    }
  }

  @Override
  public void release() {
    if (isReleased.compareAndSet(false, true)) {
      reader.execute(this::delete);
    }
  }

  private void delete() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      onReleased.run();
    }
  }

  /** Keeps the file from taking the disk space that the node needs for its data. */
  private static final class DiskWatch {
    private final BooleanSupplier hasSpace;
    private long dueNanos = System.nanoTime();

    DiskWatch(BooleanSupplier hasSpace) {
      this.hasSpace = hasSpace;
    }

    RdbRecord.Key watching(RdbRecord.Key key) {
      return key.withValue(() -> {
        check();
        return key.value().next();
      });
    }

    private void check() throws IOException {
      if (System.nanoTime() - dueNanos >= 0) {
        dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS);
        if (!hasSpace.getAsBoolean()) {
          throw new IOException("this node's disk is nearly full; use cartwheel export");
        }
      }
    }
  }
}
