package io.cartwheel.server.migration.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class SpoolTest {
  private static final int CHUNK = 100;

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"3200, true, 3000", "1000000, false, 100"})
  void writer_waitsAtTheLimitOrOnAFullDisk_andLosesNothing(
      long maxBytes, boolean hasDiskSpace, long spooledWhenFull) throws Exception {
    byte[] bytes = new byte[10_000];
    new Random(1).nextBytes(bytes);
    CountDownLatch isFull = new CountDownLatch(1);
    try (Spool spool =
        new Spool(new SpoolSpace(directory, maxBytes, () -> hasDiskSpace), isFull::countDown)) {
      FutureTask<Void> writer =
          new FutureTask<>(() -> {
            for (int at = 0; at < bytes.length; at += CHUNK) {
              if (at == 700) {
                spool.endSnapshot();
              }
              spool.write(Arrays.copyOfRange(bytes, at, at + CHUNK), CHUNK);
            }
            return null;
          });
      new Thread(writer).start();

      isFull.await();

      assertEquals(spooledWhenFull, spool.backlogBytes());
      assertArrayEquals(Arrays.copyOf(bytes, 700), spool.snapshot().readAllBytes());
      assertArrayEquals(Arrays.copyOfRange(bytes, 700, 10_000), spool.commands().readNBytes(9_300));
      writer.get();
      assertEquals(0, directory.toFile().list().length);
    }
  }

  @Test
  void abort_reachesBothSides() throws IOException {
    IOException cause = new IOException("superseded");
    try (Spool spool = new Spool(new SpoolSpace(directory, 1_000, () -> true), () -> {})) {
      spool.write(new byte[1], 1);

      spool.abort(cause);

      assertSame(cause, assertThrows(IOException.class, () -> spool.snapshot().read()));
      assertSame(cause, assertThrows(IOException.class, () -> spool.write(new byte[1], 1)));
    }
  }
}
