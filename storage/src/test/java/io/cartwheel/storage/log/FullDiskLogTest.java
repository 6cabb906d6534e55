package io.cartwheel.storage.log;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageEngine;
import io.cartwheel.storage.Table;
import io.cartwheel.storage.WriteBatch;
import io.cartwheel.storage.log.LogFiles.LogFile;
import io.cartwheel.storage.memory.MemoryLogProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log whose disk fills up refuses writes, loses nothing, and goes on when there is space. */
class FullDiskLogTest {
  private static final Table ROWS = new Table("rows");
  private static final List<Table> TABLES = List.of(ROWS);
  private static final LogSettings SETTINGS = new LogSettings(1 << 20, 1 << 20, 8 << 10, false, "");

  @TempDir Path directory;

  /** How many more writes succeed. */
  private int writesLeft = Integer.MAX_VALUE;

  @Test
  void whicheverWriteFindsTheDiskFull_theLogGoesOnLater() throws IOException {
    // Records, segment headers and the mark.
    for (int failing = 0; failing < 9; failing++) {
      Path own = directory.resolve("" + failing);
      StorageEngine engine = open(own);
      writesLeft = failing;
      List<Integer> taken = new ArrayList<>();
      for (int row = 0; row < 4; row++) {
        if (engine.tryWrite(batch(engine, row), Durability.BUFFERED)) {
          taken.add(row);
        }
      }
      try {
        engine.flush();
      } catch (DiskFullException expected) {
        assertEquals(0, writesLeft);
      }
      writesLeft = Integer.MAX_VALUE;
      assertTrue(engine.tryWrite(batch(engine, 4), Durability.SYNCED));
      taken.add(4);
      assertEquals(taken, stored(engine));
      assertTrue(taken.containsAll(replayed(own)) && replayed(own).contains(4));

      engine.flush();
      assertEquals(1, new LogDirectory(own).numbers().size(), "files of the log");
      engine.close();
      try (StorageEngine again = open(own)) {
        assertEquals(taken, stored(again));
      }
    }
  }

  @Test
  void aWriteThatMayWaitIsRefusedInsteadOfSpinning() {
    try (StorageEngine engine = open(directory)) {
      writesLeft = 0;
      assertThrows(
          DiskFullException.class, () -> engine.write(batch(engine, 0), Durability.SYNCED));
      assertFalse(engine.tryWrite(batch(engine, 0), Durability.BUFFERED));
      writesLeft = Integer.MAX_VALUE;
      engine.write(batch(engine, 0), Durability.SYNCED);
      assertArrayEquals(value(0), engine.get(ROWS, key(0)));
    }
  }

  private StorageEngine open(Path path) {
    return LoggedEngine.open(
        new MemoryLogProvider().openBehindLog(path, TABLES, Map.of()),
        path,
        TABLES,
        SETTINGS,
        new LoggedEngine.Machinery(new FillingFiles(new LogDirectory(path)), task -> {}));
  }

  /** The rows that an opening after a crash would find in the log. */
  private static List<Integer> replayed(Path path) throws IOException {
    List<Integer> rows = new ArrayList<>();
    new LogReplay(
            new LogDirectory(path),
            path,
            SETTINGS,
            batch ->
                rows.add(Integer.valueOf(new String(batch.operations().get(0).key(), US_ASCII))))
        .run();
    return rows;
  }

  private static List<Integer> stored(StorageEngine engine) {
    return List.of(0, 1, 2, 3, 4).stream()
        .filter(row -> Arrays.equals(value(row), engine.get(ROWS, key(row))))
        .toList();
  }

  private static WriteBatch batch(StorageEngine engine, int row) {
    WriteBatch batch = engine.newBatch();
    batch.put(ROWS, key(row), value(row));
    return batch;
  }

  private static byte[] key(int row) {
    return ("" + row).getBytes(US_ASCII);
  }

  private static byte[] value(int row) {
    return ("" + row).repeat(3_000).getBytes(US_ASCII);
  }

  private void takeSpace() throws NoSpaceException {
    if (writesLeft == 0) {
      throw new NoSpaceException(null);
    }
    writesLeft--;
  }

  /** The worst case: all of a write arrives before it is reported to have failed. */
  private final class FillingFile implements LogFile {
    private final LogFile file;

    FillingFile(LogFile file) {
      this.file = file;
    }

    @Override
    public void write(ByteBuffer bytes, long offset) throws IOException {
      file.write(bytes, offset);
      takeSpace();
    }

    @Override
    public void force() throws IOException {
      file.force();
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      file.truncate(sizeBytes);
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }

  private final class FillingFiles implements LogFiles {
    private final LogFiles files;

    FillingFiles(LogFiles files) {
      this.files = files;
    }

    @Override
    public LogFile create(long number) throws IOException {
      return new FillingFile(files.create(number));
    }

    @Override
    public void setMark(@Nullable String text) throws IOException {
      takeSpace();
      files.setMark(text);
    }

    @Override
    public long usableBytes() {
      return writesLeft == 0 ? 0 : 1L << 30;
    }

    @Override
    public List<Long> numbers() throws IOException {
      return files.numbers();
    }

    @Override
    public ByteBuffer beginning(long number, int bytes) throws IOException {
      return files.beginning(number, bytes);
    }

    @Override
    public ByteBuffer read(long number, ByteBuffer spare) throws IOException {
      return files.read(number, spare);
    }

    @Override
    public void delete(long number) throws IOException {
      files.delete(number);
    }

    @Override
    public void clear() throws IOException {
      files.clear();
    }

    @Override
    public void forceNames() throws IOException {
      files.forceNames();
    }

    @Override
    public String nameOf(long number) {
      return files.nameOf(number);
    }

    @Override
    public @Nullable String mark() throws IOException {
      return files.mark();
    }
  }
}
