package io.cartwheel.resp.command.sortedset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.resp.fake.Console;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the comparison with Redis 7.0 on small keys cannot show. */
class SortedSetCommandsTest {
  private final Console console = new Console();

  @Test
  void rankWithScore_isThatOfRedis72() {
    console.line("ZADD z 0.1 a 2 b");

    assertEquals("*2\r\n:1\r\n$3\r\n0.1\r\n", console.line("ZREVRANK z a withscore"));
    assertEquals("*-1\r\n", console.line("ZRANK z c WITHSCORE"));
    assertEquals("-ERR syntax error\r\n", console.line("ZRANK z a WITHSCORES"));
  }

  @Test
  void rangeByName_ofUnequalScores_isRightWhileNamesAscend() {
    console.line("ZADD z 1 a 2 b 3 c 4 d");

    assertEquals(List.of("b", "c"), bulks("ZRANGE z (a [c BYLEX"));
  }

  @Test
  void removalsOfSeveralSlices_takeExactlyTheirRanges() {
    fill("z", 0, 36_003);

    assertEquals(":9000\r\n", console.line("ZREMRANGEBYRANK z 1 9000"));
    assertEquals(":9000\r\n", console.line("ZREMRANGEBYRANK z -9001 -2"));
    assertEquals(":9000\r\n", console.line("ZREMRANGEBYSCORE z (9001 18001"));
    List<String> popped = bulks("ZPOPMAX z 9001");

    assertEquals(List.of("m36002", "36002", "m27001", "27001"), popped.subList(0, 4));
    assertEquals(List.of("m18002", "18002"), popped.subList(18_000, popped.size()));
    assertEquals(List.of("m0", "m9001"), bulks("ZRANGE z 0 -1"));
  }

  @Test
  void storeOfMoreThanAStep_isRefused_andLeavesItsDestination() {
    fill("{z}all", 0, ExecutionContext.MAX_CHANGED + 1);
    console.line("ZADD {z}copy 1 old");

    String refusal = console.line("ZUNIONSTORE {z}copy 1 {z}all");

    assertTrue(refusal.startsWith("-ERR"), refusal);
    assertEquals(List.of("old"), bulks("ZRANGE {z}copy 0 -1"));
  }

  @Test
  void longRange_comesWhole_inItsOrder() {
    fill("z", 0, 10_000);

    assertEquals(
        IntStream.range(0, 9_000).mapToObj(i -> "m" + (9_989 - i)).toList(),
        bulks("ZREVRANGEBYSCORE z +inf -inf LIMIT 10 9000"));
  }

  @Test
  void countOfAnIntersection_goesOnUntilItsLimit() {
    fill("{z}1", 0, 500);
    fill("{z}2", 400, 2_000);

    assertEquals(":70\r\n", console.line("ZINTERCARD 2 {z}2 {z}1 LIMIT 70"));
    assertEquals(":100\r\n", console.line("ZINTERCARD 2 {z}2 {z}1 LIMIT 101"));
  }

  @Test
  void scan_hasPagesOnlyBeyondTheCompactEncoding() {
    fill("z", 0, 128);
    assertEquals(1 + 2 * 128, bulks("ZSCAN z 0 COUNT 5").size());

    console.line("ZINCRBY z 1 another");
    assertEquals(1 + 2 * 5, bulks("ZSCAN z 0 COUNT 5").size());
  }

  /** The member m7 has the score 7. */
  private void fill(String key, int from, int to) {
    for (int at = from; at < to; at += 1_000) {
      console.line(
          "ZADD "
              + key
              + IntStream.range(at, Math.min(to, at + 1_000))
                  .mapToObj(i -> " " + i + " m" + i)
                  .collect(Collectors.joining()));
    }
  }

  private List<String> bulks(String command) {
    return console
        .line(command)
        .lines()
        .filter(line -> !line.startsWith("*") && !line.startsWith("$"))
        .toList();
  }
}
