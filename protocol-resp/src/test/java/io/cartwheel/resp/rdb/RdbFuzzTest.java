package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Damages recorded files at random. The reader must notice each time, and throw nothing but an
 * {@link RdbException} whose offset is inside the file. {@code -Dseed=N} repeats one seed.
 */
class RdbFuzzTest {
  /** The first bytes of long lengths, of compressed strings and of opcodes. */
  private static final int[] INTERESTING = {
    0, 0x3f, 0x7f, 0x80, 0x81, 0xc3, 0xf3, 0xf7, 0xfe, 0xff
  };

  @Test
  void damagedFiles_areRefusedWithAnOffset() throws IOException {
    fuzz(3_000);
  }

  @Test
  @Tag("long")
  @Tag("migration")
  void manyMoreDamagedFiles_areRefusedWithAnOffset() throws IOException {
    fuzz(Tier.size(25_000, 100_000));
  }

  private static void fuzz(int seeds) throws IOException {
    List<byte[]> files = new ArrayList<>();
    for (String server : RdbReaderTest.SERVERS) {
      files.add(RdbText.recorded(server));
    }
    Long only = Long.getLong("seed");
    long first = only == null ? Tier.firstSeed(1) : only;
    for (long seed = first; seed < first + (only == null ? seeds : 1); seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      byte[] file = files.get(random.nextInt(files.size()));
      byte[] damaged = file;
      for (int changes = 1 + random.nextInt(3); changes > 0 && damaged.length > 0; changes--) {
        damaged = damage(damaged, random);
      }
      check(file, damaged, random.nextBoolean() ? 50 : 1 << 16, "-Dseed=" + seed);
    }
  }

  private static byte[] damage(byte[] file, SplittableRandom random) {
    byte[] damaged = file.clone();
    int at = random.nextInt(file.length);
    int length = Math.min(file.length - at, 1 + random.nextInt(16));
    switch (random.nextInt(5)) {
      case 0 -> damaged[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      case 1 -> damaged[at] = (byte) INTERESTING[random.nextInt(INTERESTING.length)];
      case 2 ->
          System.arraycopy(file, at, damaged, random.nextInt(file.length - length + 1), length);
      case 3 -> {
        System.arraycopy(file, at + length, damaged, at, file.length - at - length);
        damaged = Arrays.copyOf(damaged, file.length - length);
      }
      default -> damaged = Arrays.copyOf(file, at);
    }
    return damaged;
  }

  private static void check(byte[] file, byte[] damaged, int maxValueBytes, String seed)
      throws IOException {
    try {
      RdbText.of(damaged, maxValueBytes);
    } catch (RdbException e) {
      assertTrue(e.offset() >= 0 && e.offset() <= damaged.length, seed + ": " + e.getMessage());
      return;
    } catch (IOException | RuntimeException e) {
      throw new AssertionError(seed, e);
    }
    // Damage can also spell a file without a checksum: of an old version, or ending in zeros.
    String text = new String(damaged, ISO_8859_1);
    assertTrue(
        Arrays.equals(file, damaged)
            || text.matches("(?s)(REDIS000[0-4]|VALKEY00[0-4]|.*\\xff\\x00{8}).*"),
        seed + ": the damage was not noticed");
  }
}
