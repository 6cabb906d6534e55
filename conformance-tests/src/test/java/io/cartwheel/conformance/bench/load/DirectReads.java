package io.cartwheel.conformance.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** What a disk alone gives: reads of 4 KB at random places of a file, past the system's cache. */
public final class DirectReads {
  private static final int BLOCK_BYTES = 4096;
  private static final int PIECE_BYTES = 1 << 20;

  private final Path file;

  /** Writes the file, of about this size. */
  public DirectReads(Path file, long bytes) throws IOException {
    this.file = file;
    SplittableRandom random = new SplittableRandom(1);
    byte[] piece = new byte[PIECE_BYTES];
    try (FileChannel out =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      while (out.position() < bytes) {
        random.nextBytes(piece);
        out.write(ByteBuffer.wrap(piece));
      }
      out.force(true);
    }
  }

  /**
   * Reads per second, of this many threads together.
   *
   * @throws IOException where the file system has no direct reads
   */
  public double perSecond(int threads, long millis) throws IOException {
    try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ, directOption())) {
      long begunNanos = System.nanoTime();
      long endNanos = begunNanos + TimeUnit.MILLISECONDS.toNanos(millis);
      List<CompletableFuture<Long>> readers = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        readers.add(
            CompletableFuture.supplyAsync(
                () -> read(in, endNanos), body -> new Thread(body, "direct reads").start()));
      }
      long reads = readers.stream().mapToLong(CompletableFuture::join).sum();
      return reads * 1e9 / (System.nanoTime() - begunNanos);
    } catch (CompletionException | UnsupportedOperationException e) {
      throw new IOException("no direct reads: " + e.getMessage(), e);
    }
  }

  /** By reflection, because the compiler warns of this class, and cannot be told not to. */
  private static OpenOption directOption() {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      throw new UnsupportedOperationException(e);
    }
  }

  private static long read(FileChannel in, long endNanos) {
    ByteBuffer block = ByteBuffer.allocateDirect(2 * BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
    try {
      long blocks = in.size() / BLOCK_BYTES;
      long reads = 0;
      for (; System.nanoTime() - endNanos < 0; reads++) {
        block.clear().limit(BLOCK_BYTES);
        in.read(block, ThreadLocalRandom.current().nextLong(blocks) * BLOCK_BYTES);
      }
      return reads;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
