package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.resp.fake.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Random Lua programs get the same bytes from this server and from {@code redis-server}. */
@Tag("slow")
class RandomScriptTest {
  private static final long FIRST_SEED = Long.getLong("cartwheel.seed", 1);

  private static final int FLUSH_EVERY = 500;
  private static final List<String> STRAYS =
      List.of(
          "",
          "",
          " ",
          "\n",
          "\r\n",
          "(",
          ")",
          "[[",
          "]]",
          "[=",
          "--",
          "--[[",
          "'",
          "\\",
          "\\999",
          ".",
          "...",
          ",",
          ";",
          "=",
          "~",
          "{",
          "}",
          ":",
          "1e",
          "0x",
          "\1",
          " end ",
          " break ",
          " return ",
          " local ",
          " goto ");

  @TempDir Path directory;

  @Test
  void programs_computeWhatTheyDoInRedis() throws IOException {
    comparePrograms(Integer.getInteger("cartwheel.seeds", 500));
  }

  @Test
  @Tag("long")
  @Tag("lua")
  void manyPrograms_computeWhatTheyDoInRedis() throws IOException {
    comparePrograms(Tier.size(15_000, 100_000));
  }

  @Test
  void damagedPrograms_getTheSyntaxErrorsOfRedis() throws IOException {
    compareSyntax(Integer.getInteger("cartwheel.seeds", 300));
  }

  @Test
  @Tag("long")
  @Tag("lua")
  void manyDamagedPrograms_getTheSyntaxErrorsOfRedis() throws IOException {
    compareSyntax(Tier.size(5_000, 20_000));
  }

  private void comparePrograms(int count) throws IOException {
    int finished =
        compare(
            count,
            seed -> new String[] {"EVAL", RandomProgram.of(seed), "1", "k", "a", "2"},
            "'the end'");

    assertTrue(finished > 0.9 * count, "only " + finished + " programs have reached their end");
  }

  private void compareSyntax(int count) throws IOException {
    int refused =
        compare(count, seed -> new String[] {"SCRIPT", "LOAD", damaged(seed)}, "Error compiling");

    assertTrue(refused > 0.3 * count, "only " + refused + " programs were refused");
  }

  private static String damaged(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    StringBuilder program = new StringBuilder(RandomProgram.body(seed));
    int at = random.nextInt(program.length());
    return program
        .replace(at, at + random.nextInt(4), STRAYS.get(random.nextInt(STRAYS.size())))
        .toString();
  }

  /** Returns how many replies contain the mark. */
  private int compare(int count, LongFunction<String[]> commands, String mark) throws IOException {

    int marked = 0;
    try (RealRedis redis = RealRedis.start(directory);
        TestServer server = new TestServer();
        RawClient theirs = new RawClient(redis.address());
        RawClient ours = server.client()) {
      for (int i = 0; i < count; i++) {
        String[] command = commands.apply(FIRST_SEED + i);
        String expected = theirs.ask(command);
        String actual = ours.ask(command);
        if (!expected.equals(actual)) {
          fail(
              "repeat with -Dcartwheel.seeds=1 -Dcartwheel.seed="
                  + (FIRST_SEED + i)
                  + firstDifference(expected, actual)
                  + "\n"
                  + String.join(" ", command));
        }
        marked += expected.contains(mark) ? 1 : 0;

        if (i % FLUSH_EVERY == 0) {
          // The programs stop Redis's collector.
          theirs.ask("SCRIPT", "FLUSH");
        }
      }
    }

    return marked;
  }

  private static String firstDifference(String expected, String actual) {
    String[] theirs = (expected.replaceFirst("^\\$\\d+ ", "") + "\n(end)").split("\n", -1);
    String[] ours = (actual.replaceFirst("^\\$\\d+ ", "") + "\n(end)").split("\n", -1);
    int line = 0;
    while (line < Math.min(theirs.length, ours.length) - 1 && theirs[line].equals(ours[line])) {
      line++;
    }
    return "\nline " + (line + 1) + " of the reply:\n  " + ours[line] + ", not\n  " + theirs[line];
  }
}
