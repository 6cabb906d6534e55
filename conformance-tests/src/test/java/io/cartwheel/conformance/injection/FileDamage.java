package io.cartwheel.conformance.injection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** What a failing disk, or a careless operator, does to a table file. */
public enum FileDamage {
  /** One bit among the rows is flipped. */
  FLIPPED_BIT,

  /** One bit is flipped in the last hundredth, where the filter and the index are. */
  FLIPPED_BIT_NEAR_THE_END,

  /** One bit of the magic number in the footer is flipped. */
  BAD_FOOTER,

  /** A twentieth of the file reads as zeros. */
  ZEROED,

  /** The second half is gone. */
  TRUNCATED,

  /** The file is gone. */
  DELETED;

  /** The table files of a RocksDB node that contain a text. */
  public static List<Path> tableFilesWith(String text, Path dataDirectory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(dataDirectory.resolve("data"))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".sst")).sorted().toList()) {
        try {
          if (Files.readString(file, ISO_8859_1).contains(text)) {
            found.add(file);
          }
        } catch (NoSuchFileException compacted) {
          // Its rows are in another file now.
        }
      }
    }
    return found;
  }

  /**
   * The files of the table {@code rows}, whose keys also occur in commit records. None if a running
   * node replaces a file meanwhile.
   */
  public static List<Path> filesOfRows(Path dataDirectory) {
    RocksDB.loadLibrary();
    Path data = dataDirectory.resolve("data");
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (DBOptions options = new DBOptions();
        ColumnFamilyOptions family = new ColumnFamilyOptions();
        RocksDB db =
            RocksDB.openReadOnly(
                options,
                data.toString(),
                List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family),
                    new ColumnFamilyDescriptor("rows".getBytes(ISO_8859_1), family)),
                handles)) {
      handles.forEach(ColumnFamilyHandle::close);
      return db.getLiveFilesMetaData().stream()
          .map(file -> data.resolve(Path.of(file.fileName()).getFileName()))
          .sorted()
          .toList();
    } catch (RocksDBException replaced) {
      return List.of();
    }
  }

  public void inflictOn(Path path, SplittableRandom random) throws IOException {
    long size = Files.size(path);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      switch (this) {
        case FLIPPED_BIT -> flip(file, random.nextLong(size / 2));
        case FLIPPED_BIT_NEAR_THE_END -> flip(file, size - 100 - random.nextLong(size / 100));
        case BAD_FOOTER -> flip(file, size - 1);
        case ZEROED -> {
          file.seek(random.nextLong(size / 2));
          file.write(new byte[(int) (size / 20)]);
        }
        case TRUNCATED -> file.setLength(size / 2);
        case DELETED -> Files.delete(path);
      }
    }
  }

  private static void flip(RandomAccessFile file, long at) throws IOException {
    file.seek(at);
    int before = file.read();
    file.seek(at);
    file.write(before ^ 1);
  }
}
