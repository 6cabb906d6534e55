package io.cartwheel.server.backup;

import io.cartwheel.server.backup.store.Store;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Compressed files that are named after their checksums, so that backups share what they have in
 * common. Thread-safe.
 */
final class ChunkStore {
  private final Store store;
  private final Compressor compressor = new Compressor();
  private final AtomicLong addedBytes = new AtomicLong();

  ChunkStore(Store store) {
    this.store = store;
  }

  /** How much {@link #put} has had to write. */
  long addedBytes() {
    return addedBytes.get();
  }

  /**
   * Stores a file unless an intact copy is there; so it also repairs earlier backups.
   *
   * @param file from {@link Compressor#fileOf}
   */
  Chunk put(int format, byte[] file) throws IOException {
    Chunk chunk = Chunk.of(format, file);
    if (!Arrays.equals(read(chunk), file)) {
      store.write(chunk.name(), file);
      addedBytes.addAndGet(file.length);
    }
    return chunk;
  }

  Compressor compressor() {
    return compressor;
  }

  /** Null if it is missing. One byte more shows that a file is too long. */
  private byte @Nullable [] read(Chunk chunk) throws IOException {
    try {
      return store.read(chunk.name(), chunk.bytes() + 1);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  /** The file, after a check of its checksum. */
  byte[] check(Chunk chunk) throws IOException {
    byte[] file = read(chunk);
    if (file == null) {
      throw new IOException(store.describe(chunk.name()) + " is missing");
    } else if (!Chunk.of(chunk.format(), file).equals(chunk)) {
      throw new IOException(store.describe(chunk.name()) + " is damaged: its checksum is wrong");
    }
    return file;
  }

  byte[] get(Chunk chunk) throws IOException {
    return inflate(check(chunk));
  }

  private static byte[] inflate(byte[] file) throws IOException {
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(file))) {
      return in.readAllBytes();
    }
  }

  /** The content of a base with its deltas applied. */
  byte[] get(List<Chunk> chain) throws IOException {
    List<byte[]> deltas = new ArrayList<>();
    byte[] content;
    try (Pipeline<byte[]> reads = new Pipeline<>(Pipeline.FILES, deltas::add)) {
      for (Chunk delta : chain.subList(1, chain.size())) {
        // The caller's estimate for the segment includes them.
        reads.submit(0, () -> check(delta));
      }
      content = get(chain.get(0));
      reads.finish();
    }
    for (byte[] delta : deltas) {
      content = Delta.apply(content, inflate(delta));
    }
    return content;
  }

  /** Deletes all chunks but those whose names are needed; returns their bytes. */
  long retain(Predicate<String> isNeeded) throws IOException {
    long[] freed = {0};
    try (Pipeline<Long> deletes = new Pipeline<>(Pipeline.FILES, bytes -> freed[0] += bytes)) {
      store.forEachFile(
          Chunk.FOLDER,
          (name, bytes) -> {
            if (Chunk.isName(name) && !isNeeded.test(name)) {
              deletes.submit(
                  0,
                  () -> {
                    store.delete(name);
                    return bytes;
                  });
            }
          });
      deletes.finish();
    }
    return freed[0];
  }
}
