package io.cartwheel.storage.rocksdb;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Removes table files from the manifest of a closed database, as RocksDB's tool does with {@code
 * ldb unsafe_remove_sst_file}. The Java API cannot: it removes no file of level 0, and a compaction
 * would have to read the file.
 *
 * <p>The manifest is a log of version edits. It has blocks of 32 KiB, and each record has a header
 * of a masked CRC-32C (4), a length (2) and a type (1). All releases of RocksDB share this format.
 */
final class Manifest {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;
  private static final int CRC_MASK = 0xa282ead8;

  // The types of records: a whole edit, or the first or last part of one.
  private static final byte FULL = 1;
  private static final byte FIRST = 2;
  private static final byte LAST = 4;

  // The tags of an edit's fields.
  private static final int DELETED_FILE = 6;
  private static final int COLUMN_FAMILY = 200;

  private Manifest() {}

  /** Only for a copy of the database: nothing brings the files back. */
  static void remove(Path data, List<TableFile> files) throws IOException {
    Path manifest = data.resolve(Files.readString(data.resolve("CURRENT")).strip());
    dropInvalidEnd(manifest);
    try (FileChannel log = FileChannel.open(manifest, StandardOpenOption.APPEND)) {
      for (TableFile file : files) {
        append(log, deletionOf(file));
      }
      log.force(true);
    }
  }

  /** Such as the incomplete edit that a crash can leave. */
  static void dropInvalidEnd(Path manifest) throws IOException {
    try (FileChannel log = FileChannel.open(manifest, StandardOpenOption.WRITE)) {
      log.truncate(validBytes(manifest)).force(true);
    }
  }

  /** The length of the whole edits that precede the first bad record or sector. */
  static long validBytes(Path manifest) throws IOException {
    long end = 0;
    try (SectorReader in = new SectorReader(manifest)) {
      for (long start = 0; ; start += BLOCK_BYTES) {
        byte[] block = in.read(start, BLOCK_BYTES / SectorReader.SECTOR_BYTES);
        ByteBuffer headers = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at + HEADER_BYTES <= BLOCK_BYTES; ) {
          int body = at + HEADER_BYTES;
          if (body > block.length) {
            return end;
          }
          int length = Short.toUnsignedInt(headers.getShort(at + Integer.BYTES));
          byte type = block[body - 1];
          if (body + length > block.length
              || headers.getInt(at) != checksum(type, block, body, length)) {
            return end;
          }
          at = body + length;
          end = type == FULL || type == LAST ? start + at : end;
        }
      }
    }
  }

  /** Whether the bytes from an offset on are all zero within some sector. */
  static boolean hasBlankSector(Path manifest, long offset) throws IOException {
    try (InputStream in = Files.newInputStream(manifest)) {
      in.skipNBytes(offset);
      byte[] part =
          in.readNBytes((int) (SectorReader.SECTOR_BYTES - offset % SectorReader.SECTOR_BYTES));
      while (!Arrays.equals(part, new byte[part.length])) {
        part = in.readNBytes(SectorReader.SECTOR_BYTES);
      }
      return part.length > 0;
    }
  }

  /** A header never spans two blocks. */
  private static int paddingAt(long at) {
    int left = BLOCK_BYTES - (int) (at % BLOCK_BYTES);
    return left < HEADER_BYTES ? left : 0;
  }

  private static byte[] deletionOf(TableFile file) {
    ByteArrayOutputStream edit = new ByteArrayOutputStream();
    for (long field :
        new long[] {DELETED_FILE, file.level(), file.number(), COLUMN_FAMILY, file.family()}) {
      long rest = field;
      for (; rest >= 0x80; rest >>>= 7) {
        edit.write((int) (rest | 0x80));
      }
      edit.write((int) rest);
    }
    return edit.toByteArray();
  }

  private static void append(FileChannel log, byte[] edit) throws IOException {
    write(log, ByteBuffer.allocate(paddingAt(log.position())));
    int room = BLOCK_BYTES - (int) (log.position() % BLOCK_BYTES) - HEADER_BYTES;
    if (edit.length <= room) {
      write(log, record(FULL, edit, 0, edit.length));
    } else {
      write(log, record(FIRST, edit, 0, room));
      write(log, record(LAST, edit, room, edit.length - room));
    }
  }

  private static int checksum(byte type, byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(type);
    crc.update(bytes, from, length);
    return Integer.rotateRight((int) crc.getValue(), 15) + CRC_MASK;
  }

  private static ByteBuffer record(byte type, byte[] edit, int from, int length) {
    return ByteBuffer.allocate(HEADER_BYTES + length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(checksum(type, edit, from, length))
        .putShort((short) length)
        .put(type)
        .put(edit, from, length)
        .flip();
  }

  private static void write(FileChannel log, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      log.write(bytes);
    }
  }
}
