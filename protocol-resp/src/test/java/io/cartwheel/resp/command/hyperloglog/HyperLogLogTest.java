package io.cartwheel.resp.command.hyperloglog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HyperLogLogTest {
  private static final String NOT_ONE =
      "-WRONGTYPE Key is not a valid HyperLogLog string value.\r\n";
  private static final String CORRUPTED = "-INVALIDOBJ Corrupted HLL object detected\r\n";

  private final Console console = new Console();

  /** Redis stores its estimate at a PFCOUNT of one key: here only PFCOUNTs of several are sent. */
  @Test
  void sameElements_leadToTheSameBytesAsInRedis(@TempDir Path directory) throws IOException {
    long seed = Long.getLong("seed", 1);
    SplittableRandom random = new SplittableRandom(seed);
    List<String> keys = List.of("{k}1", "{k}2", "{k}3");
    try (RealRedis redis = RealRedis.start(directory)) {
      for (int round = 0; round < 60; round++) {
        redis.run("FLUSHALL");
        keys.forEach(key -> console.run("DEL", key));
        // Few elements lead to sparse registers, many to dense ones.
        int most = 1 << random.nextInt(12);
        for (int i = 0; i < 20; i++) {
          String[] command = command(random, keys, most);
          String message = command[0] + ", round " + round + ", repeat with -Dseed=" + seed;
          assertEquals(redis.run(command), console.run(command), message);
          for (String key : keys) {
            assertEquals(redis.run("GET", key), console.run("GET", key), message);
          }
        }
      }
    }
  }

  private static String[] command(SplittableRandom random, List<String> keys, int most) {
    int kind = random.nextInt(5);
    String name = kind == 0 ? "PFMERGE" : kind == 1 ? "PFCOUNT" : "PFADD";
    List<String> words = new ArrayList<>(List.of(name, keys.get(random.nextInt(3))));
    if (kind <= 1) {
      for (int i = random.nextInt(3) + kind; i > 0; i--) {
        words.add(keys.get(random.nextInt(3)));
      }
    } else {
      for (int i = random.nextInt(most); i > 0; i--) {
        // Of all lengths, because the hash takes eight bytes at a time.
        words.add(Long.toString(random.nextLong(), 36).substring(random.nextInt(8)));
      }
    }
    return words.toArray(String[]::new);
  }

  @Test
  void valuesMoveToRedisAndBack(@TempDir Path directory) throws IOException {
    console.maxValueBytes = 1 << 14;
    try (RealRedis redis = RealRedis.start(directory)) {
      for (int count : new int[] {0, 1, 10, 1000, 100_000}) {
        for (int i = 0; i < count; i += 1000) {
          String[] words = new String[2 + Math.min(1000, count)];
          words[0] = "PFADD";
          words[1] = "k" + count;
          for (int j = 2; j < words.length; j++) {
            words[j] = "element " + (i + j);
          }
          console.run(words);
        }
        if (count == 0) {
          console.line("PFADD k0");
        }
        redis.run("SET", "k", value(console.run("GET", "k" + count)));
        String estimate = redis.run("PFCOUNT", "k");
        assertEquals(estimate, console.run("PFCOUNT", "k" + count));
        // Redis has stored its estimate.
        console.run("SET", "back", value(redis.run("GET", "k")));
        assertEquals(estimate, console.run("PFCOUNT", "back"));
        assertEquals(redis.run("PFADD", "k", "new"), console.run("PFADD", "back", "new"));
        assertEquals(redis.run("GET", "k"), console.run("GET", "back"));
      }
    }
  }

  /** The string in a reply. */
  private static String value(String reply) {
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  @Test
  void estimates_areNearTheTruth() {
    for (int i = 0; i < 200; i++) {
      String[] words = new String[502];
      words[0] = "PFADD";
      words[1] = "k";
      for (int j = 2; j < words.length; j++) {
        words[j] = i + ":" + j;
      }
      console.run(words);
      // The standard error is 0.81 percent.
      double truth = 500.0 * (i + 1);
      String reply = console.line("PFCOUNT k");
      long estimate = Long.parseLong(reply.substring(1).trim());
      assertTrue(Math.abs(estimate - truth) < 0.04 * truth, () -> truth + " became " + estimate);
    }
  }

  @Test
  void answersOfPfadd_sayWhetherAnythingWasLearnt() {
    assertEquals(":0\r\n", console.line("PFCOUNT k"));
    assertEquals(":1\r\n", console.line("PFADD k"));
    assertEquals(":0\r\n", console.line("PFADD k"));
    assertEquals(":1\r\n", console.line("PFADD k a b"));
    assertEquals(":0\r\n", console.line("PFADD k b a"));
    assertEquals(":2\r\n", console.line("PFCOUNT k"));
    console.line("PFADD j b c");
    assertEquals(":3\r\n", console.line("PFCOUNT k j none"));
  }

  @Test
  void countsAndMerges_takeKeysOfAnySlots() {
    console.line("PFADD a 1 2");
    console.line("PFADD b 2 3");
    assertEquals(":3\r\n", console.line("PFCOUNT a b"));
    assertEquals("+OK\r\n", console.line("PFMERGE a b"));
    assertEquals(":3\r\n", console.line("PFCOUNT a"));
  }

  @Test
  void otherStrings_areRefused() {
    console.line("SET {k}1 hello");
    console.run("SET", "{k}2", "HYLL\1" + "\0".repeat(10) + "\u0080" + "\u007f");
    console.line("PFADD {k}3 a");
    for (String command :
        List.of("PFADD {k}1 a", "PFCOUNT {k}1", "PFCOUNT {k}3 {k}1 {k}2", "PFMERGE {k}3 {k}1")) {
      assertEquals(NOT_ONE, console.line(command), command);
    }
    for (String command :
        List.of("PFADD {k}2 a", "PFCOUNT {k}2", "PFCOUNT {k}3 {k}2 {k}1", "PFMERGE {k}3 {k}2")) {
      assertEquals(CORRUPTED, console.line(command), command);
    }
    assertEquals(":1\r\n", console.line("PFCOUNT {k}3"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PFADD {k} a",
        "PFCOUNT {k}",
        "PFCOUNT {k}2 {k}",
        "PFMERGE {k} {k}2",
        "PFMERGE {k}2 {k}"
      })
  void keyWithSeveralValues_isRefusedAndStaysAsItIs(String command) {
    console.conflict("{k}");
    String before = console.line("GET {k}");
    assertEquals(
        "-CONFLICT key has 2 concurrent values; GET it, then SET with CONTEXT\r\n",
        console.line(command));
    assertEquals(before, console.line("GET {k}"));
  }

  @Test
  void newValues_liveAsLongAsTheirKeyspaceSays_andOldOnesAsBefore() {
    console.line("PFADD brief:1 a");
    console.line("PFMERGE brief:2");
    assertEquals(":10\r\n", console.line("TTL brief:1"));
    assertEquals(":10\r\n", console.line("TTL brief:2"));
    console.line("EXPIRE brief:1 100");
    console.line("PFADD brief:1 b");
    assertEquals(":100\r\n", console.line("TTL brief:1"));
  }
}
