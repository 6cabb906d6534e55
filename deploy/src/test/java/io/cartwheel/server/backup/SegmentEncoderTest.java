package io.cartwheel.server.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.store.DirectoryStore;
import io.cartwheel.server.backup.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class SegmentEncoderTest {
  private static final int FORMAT = 2;
  private static final int VALUE_BYTES = 512;

  @TempDir private Path directory;
  private final Random random = new Random(1);
  private final byte[] content = new byte[Segmenter.MEAN_BYTES];

  private final Listener silent =
      new Listener() {
        @Override
        public void onProgress(String stage, double fraction, long keys) {}

        @Override
        public void note(String text) {
          throw new AssertionError(text);
        }
      };

  private record Cost(long compressedBytes, long addedBytes, long chainBytes) {}

  /** Gives every so-manyth value random bytes below a bound. */
  private void write(int every, int bound) {
    for (int i = 0; i < content.length; i++) {
      if (i / VALUE_BYTES % every == 0) {
        content[i] = (byte) random.nextInt(bound);
      }
    }
  }

  /** Backs the content up as one segment, and reads it back. */
  private Cost backUp() throws IOException {
    try (Repository repository = new Repository(DirectoryStore.open(directory, Store.Use.ADD))) {
      ChunkStore chunks = repository.chunks();
      String id = repository.nextId(Instant.EPOCH);
      Manifest.Segments previous =
          repository.ids().isEmpty()
              ? null
              : repository.manifest(repository.find(null)).openSegments();
      try (Manifest.Writer manifest = repository.begin(id, FORMAT);
          SegmentEncoder encoder = new SegmentEncoder(chunks, manifest, previous, silent)) {
        encoder.add(Segment.Boundary.FIRST, content, content.length);
        encoder.finish();
        manifest.finish(
            "1",
            new Manifest.Facts(Instant.EPOCH, "test", 2, "", 0, new TreeMap<>(), 0),
            KeySizes.NONE,
            null,
            chunks.put(FORMAT, new byte[1]));
      }
      repository.commit(id, FORMAT);
      try (Manifest.Segments stored = repository.manifest(id).openSegments()) {
        assertTrue(stored.hasNext());
        List<Chunk> chain = stored.next().chunks();
        assertArrayEquals(content, chunks.get(chain));
        return new Cost(
            chunks.compressor().compressedBytes(), chunks.addedBytes(), Segment.bytesOf(chain));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 256})
  void onePercentChanged_compressesAtMostATenth(int alphabet) throws IOException {
    write(1, alphabet);
    backUp();

    for (int round = 0; round < 5; round++) {
      write(100 + round, alphabet);
      Cost cost = backUp();

      assertTrue(cost.compressedBytes <= content.length / 10, cost::toString);
      assertTrue(cost.addedBytes <= content.length / 10, cost::toString);
    }
  }

  @Test
  void incompressibleContent_isOnlySampled() throws IOException {
    write(1, 256);

    assertEquals(32 << 10, backUp().compressedBytes);
  }

  @Test
  void chainOfCompressibleContent_staysNearItsBound() throws IOException {
    write(1, 16);
    long whole = backUp().chainBytes;
    assertTrue(whole < 0.7 * content.length, whole + " bytes");

    for (int round = 0; round < 4; round++) {
      write(3, 16);
      Cost cost = backUp();
      assertTrue(cost.chainBytes <= 1.55 * whole, cost::toString);
    }
  }
}
