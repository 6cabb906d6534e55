package io.cartwheel.resp.command.list;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists on which a command needs several steps get the replies that a real Redis gives. */
class LongListTest {
  private static final int LENGTH = 20_000;

  @TempDir Path directory;

  @Test
  void searches_goOnWhereTheyStopped() throws IOException {
    compare(
        "LPOS l 19999",
        "LPOS l 1 RANK -1",
        "LPOS l none",
        "LPOS l x COUNT 0",
        "LPOS l x RANK 9 COUNT 9",
        "LPOS l x RANK -10 COUNT 0 MAXLEN 17000",
        "LPOS l 8191 COUNT 0",
        "LPOS l 8193 MAXLEN 8193",
        "LPOS l 8193 MAXLEN 8194",
        "LINSERT l AFTER 17001 new",
        "LINSERT l BEFORE none new",
        "LREM l -9 x",
        "LREM l 10 x",
        "LREM l 0 19999");
  }

  @Test
  void trimAtBothEnds_keepsTheMiddle() throws IOException {
    compare("LTRIM l -11000 10500");
  }

  @Test
  void popAndTrimOfNearlyAll_leaveNothing() throws IOException {
    compare("RPOP l 9000", "LTRIM l 5 4", "EXISTS l");
  }

  private void compare(String... lines) throws IOException {
    Console console = new Console();
    console.maxValueBytes = 1 << 20;
    String push =
        IntStream.range(0, LENGTH)
            .mapToObj(i -> i % 1_024 == 0 ? "x" : Integer.toString(i))
            .collect(Collectors.joining(" ", "RPUSH l ", ""));
    try (RealRedis redis = RealRedis.start(directory)) {
      assertEquals(redis.run(push.split(" ")), console.line(push));
      for (String line : lines) {
        assertEquals(redis.run(line.split(" ")), console.line(line), line);
      }
      assertEquals(redis.run("LRANGE", "l", "0", "-1"), console.line("LRANGE l 0 -1"));
    }
  }
}
