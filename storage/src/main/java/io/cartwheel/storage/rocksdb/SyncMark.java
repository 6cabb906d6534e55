package io.cartwheel.storage.rocksdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.storage.DataDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * The file {@code SYNCED}: a sequence number up to which RocksDB's own log is durable. That log
 * does not say so itself, so RocksDB cannot tell damage from the holes that a power loss leaves
 * among unsynced pages. The mark is updated without a sync; an outdated one is still true.
 */
final class SyncMark {
  private static final String NAME = "SYNCED";

  private final Path data;
  private long marked;

  SyncMark(Path data) {
    this.data = data;
  }

  /** Empty if the mark is missing or damaged. */
  OptionalLong read() throws IOException {
    Path file = data.resolve(NAME);
    String text = Files.exists(file) ? new String(Files.readAllBytes(file), US_ASCII) : "";
    return text.matches("[0-9]{18}\n")
        ? OptionalLong.of(Long.parseLong(text.strip()))
        : OptionalLong.empty();
  }

  /** Durably sets the mark to the sequence number with which the database has opened. */
  synchronized void reset(long sequence) throws IOException {
    DataDirectory.replace(data, NAME, text(sequence));
    marked = sequence;
  }

  synchronized void advance(long sequence) {
    if (sequence > marked) {
      try (RandomAccessFile file = new RandomAccessFile(data.resolve(NAME).toFile(), "rw")) {
        file.write(text(sequence).getBytes(US_ASCII));
        marked = sequence;
      } catch (IOException e) {
        // The write itself is durable, so it must not fail here.
      }
    }
  }

  /** Of a fixed length, so that an update changes one sector and nothing else. */
  private static String text(long sequence) {
    return String.format(Locale.ROOT, "%018d", sequence) + "\n";
  }
}
