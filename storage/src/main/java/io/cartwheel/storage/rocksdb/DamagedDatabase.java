package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.storage.KeyRange;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A database that is open for reading, although table files are damaged or missing. */
final class DamagedDatabase implements AutoCloseable {
  private static final int MAX_OPEN_FILES = 64;

  private final Path data;
  private final DBOptions options;
  private final ColumnFamilyOptions familyOptions;
  private final Map<Table, ColumnFamilyHandle> handles = new HashMap<>();
  private final RocksDB db;

  /**
   * Changes nothing in the directory.
   *
   * @throws RocksDBException if the manifest or RocksDB's own log is damaged
   */
  DamagedDatabase(Path data, RocksDbSettings settings) throws RocksDBException {
    this.data = data;
    this.familyOptions = new ColumnFamilyOptions().setTableFormatConfig(TableFile.lazyFormat());
    this.options =
        new DBOptions()
            .setParanoidChecks(false)
            .setSkipStatsUpdateOnDbOpen(true)
            .setMaxOpenFiles(MAX_OPEN_FILES)
            .setWalRecoveryMode(settings.walRecovery());
    try (Options plain = new Options()) {
      List<ColumnFamilyDescriptor> families =
          RocksDB.listColumnFamilies(plain, data.toString()).stream()
              .map(name -> new ColumnFamilyDescriptor(name, familyOptions))
              .toList();
      if (families.isEmpty()) {
        throw new RocksDBException("its manifest, which " + data + "/CURRENT names, is unreadable");
      }
      List<ColumnFamilyHandle> opened = new ArrayList<>();
      this.db = RocksDB.openReadOnly(options, data.toString(), families, opened);
      for (int i = 0; i < opened.size(); i++) {
        handles.put(new Table(new String(families.get(i).getName(), UTF_8)), opened.get(i));
      }
    } catch (RocksDBException e) {
      options.close();
      familyOptions.close();
      throw e;
    }
  }

  /** The table files that the manifest lists, as they should be in a directory. */
  List<TableFile> filesIn(Path directory) {
    return db.getLiveFilesMetaData().stream().map(file -> describe(file, directory)).toList();
  }

  private TableFile describe(LiveFileMetaData file, Path directory) {
    Table table = new Table(new String(file.columnFamilyName(), UTF_8));
    return new TableFile(
        directory.resolve(Path.of(file.fileName()).getFileName()),
        table,
        Objects.requireNonNull(handles.get(table)).getID(),
        file.level(),
        file.size(),
        KeyRange.closed(file.smallestKey(), file.largestKey()));
  }

  /**
   * The iterator throws {@link StorageException} at damage, and {@link IllegalStateException} at
   * any other error.
   */
  StorageIterator iterate(Table table, KeyRange range) {
    return new Entries(Objects.requireNonNull(handles.get(table)), range);
  }

  @Override
  public void close() {
    handles.values().forEach(ColumnFamilyHandle::close);
    db.close();
    options.close();
    familyOptions.close();
  }

  private final class Entries implements StorageIterator {
    private final byte[] from;
    private final Slice end;
    private final ReadOptions reading;
    private final RocksIterator entries;
    private boolean started;

    Entries(ColumnFamilyHandle handle, KeyRange range) {
      this.from = range.from();
      this.end = new Slice(range.to());
      this.reading = new ReadOptions().setIterateUpperBound(end);
      this.entries = db.newIterator(handle, reading);
    }

    @Override
    public boolean next() {
      if (started) {
        entries.next();
      } else {
        entries.seek(from);
        started = true;
      }
      try {
        entries.status();
      } catch (RocksDBException e) {
        throw TableFile.isDamage(e)
            ? StorageException.failedRead(data, e)
            : new IllegalStateException(e.getMessage(), e);
      }
      return entries.isValid();
    }

    @Override
    public byte[] key() {
      return entries.key();
    }

    @Override
    public byte[] value() {
      return entries.value();
    }

    @Override
    public void close() {
      entries.close();
      reading.close();
      end.close();
    }
  }
}
