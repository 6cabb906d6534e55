package io.cartwheel.resp.command.strings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LcsCommandTest {
  private static final List<String> OPTIONS =
      List.of("LEN", "idx", "IDX", "WITHMATCHLEN", "MINMATCHLEN 2", "MINMATCHLEN -1", "FOO");

  private final Console console = new Console();

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void replies_areThoseOfRedis(int version, @TempDir Path directory) throws IOException {
    long seed = Long.getLong("seed", 1);
    SplittableRandom random = new SplittableRandom(seed);
    Console ours = new Console(version);
    try (RealRedis redis = RealRedis.start(directory)) {
      redis.run("HELLO", Integer.toString(version));
      for (int round = 0; round < 1000; round++) {
        String[] set = {"MSET", "a", text(random), "b", text(random)};
        redis.run(set);
        ours.run(set);
        List<String> words = new ArrayList<>(List.of("LCS", "a", "b"));
        for (int i = random.nextInt(4); i > 0; i--) {
          words.addAll(List.of(OPTIONS.get(random.nextInt(OPTIONS.size())).split(" ")));
        }
        String[] command = words.toArray(String[]::new);
        assertEquals(
            redis.run(command),
            ours.run(command),
            () -> set[2] + " " + set[4] + " " + words + ", repeat with -Dseed=" + seed);
      }
    }
  }

  /** Of few letters, so that there are many ways to go. */
  private static String text(SplittableRandom random) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(20); i > 0; i--) {
      text.append((char) ('a' + random.nextInt(4)));
    }
    return text.toString();
  }

  @Test
  void missingKeys_areEmpty() {
    console.line("SET a abc");
    assertEquals("$0\r\n\r\n", console.line("LCS a none"));
    assertEquals("$3\r\nabc\r\n", console.line("LCS a a"));
  }

  @Test
  void valuesThatNeedTooMuchMemory_areRefused() {
    // 50 * 50 integers just fit.
    console.run("MSET", "a", "a".repeat(49), "b", "b".repeat(49), "c", "c".repeat(50));
    assertEquals(":0\r\n", console.line("LCS a b LEN"));
    assertEquals(
        "-ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len\r\n",
        console.line("LCS a c LEN"));
  }

  @Test
  void keyWithSeveralValues_isRefused() {
    console.conflict("k");
    assertEquals(
        "-CONFLICT key has 2 concurrent values; GET it, then SET with CONTEXT\r\n",
        console.line("LCS other k"));
  }

  @Test
  void keyThatCannotBeRead_failsTheWhole() {
    console.line("MSET a abc b abc");
    console.faults.fail("b", new Failure.NoQuorum(1, 2, 1000, false), 1);
    assertTrue(console.line("LCS a b").startsWith("-NOQUORUM 1 of 2 replicas"));
    assertEquals("$3\r\nabc\r\n", console.line("LCS a b"));
  }
}
