package io.cartwheel.storage.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file sector by sector, so that a bad sector costs only its own bytes. A file that cannot
 * be opened is an error as usual: the cause may be a permission or a limit.
 */
final class SectorReader implements Closeable {
  static final int SECTOR_BYTES = 4 << 10;

  private final FileChannel file;

  SectorReader(Path path) throws IOException {
    this.file = FileChannel.open(path);
  }

  static boolean hasBadSector(Path path) throws IOException {
    try (SectorReader reader = new SectorReader(path)) {
      for (long at = 0; ; at += SECTOR_BYTES) {
        byte[] sector = reader.sectorAt(at);
        if (sector == null || sector.length < SECTOR_BYTES) {
          return sector == null;
        }
      }
    }
  }

  /** Null if the sector is bad; short or empty at the end of the file. */
  byte @Nullable [] sectorAt(long offset) throws ClosedChannelException {
    ByteBuffer sector = ByteBuffer.allocate(SECTOR_BYTES);
    try {
      for (int read = 0; read >= 0 && sector.hasRemaining(); ) {
        read = file.read(sector, offset + sector.position());
      }
    } catch (ClosedChannelException interrupted) {
      throw interrupted;
    } catch (IOException badSector) {
      return null;
    }
    return Arrays.copyOf(sector.array(), sector.position());
  }

  /** Reads up to so many sectors; stops at a bad one, and at the end of the file. */
  byte[] read(long offset, int sectors) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(sectors * SECTOR_BYTES);
    for (int i = 0; i < sectors && bytes.position() == i * SECTOR_BYTES; i++) {
      byte[] sector = sectorAt(offset + bytes.position());
      if (sector != null) {
        bytes.put(sector);
      }
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
