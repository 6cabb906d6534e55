package io.cartwheel.storage.rocksdb;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.DiskFullException;
import io.cartwheel.storage.Gate;
import io.cartwheel.storage.WriteBatch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.SstFileWriter;
import org.rocksdb.WriteOptions;

/**
 * Loads sorted entries past the memtable and the write-ahead log.
 *
 * @param unlogged for a write that only waits out a stall
 */
@NullMarked
record TableLoader(
    DataDirectory directory,
    OpenDatabase database,
    Gate gate,
    RocksDbSettings settings,
    RocksDbPins pins,
    WrittenBytes written,
    WriteOptions unlogged) {
  private static final String LOADING = "loading.sst";

  /**
   * Writes the entries into a table file, which is half the work of putting them into a memtable
   * and the memtable into a table file, and hands that to RocksDB.
   */
  void load(ColumnFamilyHandle handle, Iterable<WriteBatch.Operation> entries) {
    Iterator<WriteBatch.Operation> rows = entries.iterator();
    if (!rows.hasNext()) {
      return;
    }
    gate.enter();
    try (SstFileWriter writer = database.newTableFile();
        org.rocksdb.WriteBatch nothing = new org.rocksdb.WriteBatch()) {
      // A file is taken in however many there are; a write waits once there are too many.
      database.db().write(unlogged, nothing);
      String file = newFile(LOADING);
      writer.open(file);
      LoadPace pace = new LoadPace(database.db());
      while (rows.hasNext()) {
        WriteBatch.Operation entry = rows.next();
        if (entry.value() == null) {
          writer.delete(entry.key());
          pace.await(entry.key().length);
        } else {
          writer.put(entry.key(), entry.value());
          pace.await(entry.key().length + entry.value().length);
        }
      }
      writer.finish();
      if (!settings.directReads()) {
        readAgain(file);
      }
      takeIn(handle, file);
      written.onLoaded(writer.fileSize());
      database.mirror().update();
      if (writer.fileSize() < SmallFiles.SMALL_BYTES) {
        SmallFiles.merge(database, handle);
      }
    } catch (RocksDBException e) {
      if (RocksDbSpace.isDiskFull(e)) {
        // The unfinished file would keep the disk full.
        newFile(LOADING);
        throw new DiskFullException(directory.path(), e);
      }
      throw gate.breakDown(e);
    } finally {
      gate.leave();
    }
  }

  /**
   * A process that was killed while RocksDB took a file in may have left a second name of it:
   * whoever wrote there would write into the database.
   */
  private String newFile(String name) {
    Path file = directory.path().resolve(name);
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw gate.breakDown(e);
    }
    return file.toString();
  }

  /**
   * RocksDB has told the system to forget what is in the file. The next compaction reads it, and
   * perhaps somebody before.
   */
  private void readAgain(String file) {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw gate.breakDown(e);
    }
  }

  private void takeIn(ColumnFamilyHandle handle, String file) throws RocksDBException {
    // The first files would get the sequence number 0, and compactions overlook a snapshot of that
    // number when they drop deleted rows. Beside a snapshot, a file always gets a new number.
    Snapshot numbering = database.db().getLatestSequenceNumber() == 0 ? pins.take() : null;
    try (IngestExternalFileOptions options = new IngestExternalFileOptions()) {
      try {
        database.db().ingestExternalFile(handle, List.of(file), options.setMoveFiles(true));
      } catch (RocksDBException e) {
        // RocksDB moves by a link, which not every file system has; if it is not that, this fails
        // too.
        database.db().ingestExternalFile(handle, List.of(file), options.setMoveFiles(false));
      }
    } finally {
      if (numbering != null) {
        pins.release(numbering);
      }
    }
  }
}
