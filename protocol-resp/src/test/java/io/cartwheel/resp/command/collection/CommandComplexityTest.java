package io.cartwheel.resp.command.collection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is O(1) or O(log n) in Redis touches few elements here, however large the collection is. */
@Tag("slow")
class CommandComplexityTest {
  /** More than one slice. */
  private static final int SIZE = Step.SLICE + 500;

  private static final int MANY = 1_000;
  private static final int MAX_WORK = 400;

  private static final String ON_ANY_KEY =
      "TYPE k; EXISTS k; TOUCH k; EXPIRE k 99; TTL k; PERSIST k; OBJECT ENCODING k; OBJECT IDLETIME k; MEMORY USAGE k; UNLINK k";

  private final Console console = new Console();

  private void repeat(int times, String line) {
    for (int i = 1; i <= times; i++) {
      console.line(line.replace("#", Integer.toString(i)));
    }
  }

  private void fill(String command, String element) {
    console.line(
        IntStream.rangeClosed(1, MANY)
            .mapToObj(i -> element.replace("#", Integer.toString(i)))
            .collect(Collectors.joining(" ", command + " k ", "")));
  }

  private List<String> linesOf(String command, String pattern) {
    return console.line(command).lines().filter(line -> line.matches(pattern)).toList();
  }

  private void assertCheap(String commands) {
    List<String> costly = new ArrayList<>();
    for (String line : (commands + ON_ANY_KEY).split("; |\n", -1)) {
      console.coordinator.work.set(0);
      String reply = console.line(line);
      assertFalse(reply.startsWith("-"), line + ": " + reply);
      if (console.coordinator.work.get() > MAX_WORK) {
        costly.add(line + ": " + console.coordinator.work);
      }
    }
    assertEquals(List.of(), costly);
  }

  @Test
  void hashes() {
    fill("HSET", "# #");
    assertCheap(
        """
        HLEN k; HGET k 5; HMGET k 5 6; HEXISTS k 5; HSTRLEN k 5; HSET k a 1; HSETNX k b 1; HDEL k 6
        HINCRBY k 7 1; HINCRBYFLOAT k 7 1; HRANDFIELD k; HRANDFIELD k 3; HRANDFIELD k -3; HSCAN k 0 MATCH x
        HEXPIRE k 99 FIELDS 1 8; HTTL k FIELDS 1 8; HPERSIST k FIELDS 1 8; HGETEX k EX 9 FIELDS 1 8
        HSETEX k EX 9 FIELDS 1 9 v; HGETDEL k FIELDS 1 9
        """);
  }

  @Test
  void sets() {
    fill("SADD", "#");
    assertCheap(
        """
        SCARD k; SISMEMBER k 5; SMISMEMBER k 5 x; SADD k x; SREM k 5; SMOVE k {k}s 6; SPOP k; SPOP k 3
        SRANDMEMBER k; SRANDMEMBER k 3; SSCAN k 0 MATCH y; SINTER k {k}s; SDIFF {k}s k
        SINTERCARD 2 k k LIMIT 1; SINTERSTORE {k}t k {k}s
        """);
  }

  @Test
  void sortedSets() {
    fill("ZADD", "0 #");
    assertCheap(
        """
        ZCARD k; ZSCORE k 5; ZMSCORE k 5 6; ZRANK k 5; ZREVRANK k 5; ZCOUNT k -inf +inf; ZLEXCOUNT k - +
        ZRANGE k 500 501; ZRANGEBYSCORE k 0 0 LIMIT 0 2; ZREVRANGEBYLEX k + - LIMIT 0 2; ZSCAN k 0
        ZRANGESTORE {k}s k 0 1; ZINTER 2 k {k}s; ZDIFF 2 {k}s k; ZINTERCARD 2 k k LIMIT 1; ZRANDMEMBER k 3
        ZREMRANGEBYLEX k [7 [7; ZADD k 1 x; ZINCRBY k 2 5; ZREM k 6; ZREMRANGEBYRANK k 500 501
        ZREMRANGEBYSCORE k 1 1; ZPOPMIN k; ZPOPMAX k 2; ZMPOP 1 k MIN; SORT k BY nosort LIMIT 0 2
        GEOADD k 9 9 p; GEOPOS k p; GEOHASH k p; GEODIST k p 8; GEOSEARCH k FROMMEMBER p BYRADIUS 1 km
        """);
  }

  @Test
  void lists() {
    fill("RPUSH", "#");
    assertCheap(
        """
        LLEN k; LINDEX k -1; LRANGE k 0 2; LPOS k 2; LPOS k 999 RANK -1; LPOS k x MAXLEN 5; LREM k 1 3
        LREM k -1 998; LINSERT k BEFORE 2 x; LSET k 0 y; LPUSH k a; RPUSHX k b; LPOP k; RPOP k 2
        LMOVE k k LEFT RIGHT; RPOPLPUSH k {k}s; LMPOP 1 k LEFT; LTRIM k 1 -2; SORT k BY nosort LIMIT 0 2
        """);
  }

  @Test
  void streamWithManyConsumers() {
    repeat(MANY, "XADD k # f v");
    console.line("XGROUP CREATE k g 0");
    repeat(MANY, "XREADGROUP GROUP g c# COUNT 1 STREAMS k >");
    assertTrue(console.line("XINFO GROUPS k").contains("consumers\r\n:" + MANY + "\r\n"));
    assertEquals(MANY, linesOf("XPENDING k g", "c\\d+").size());
    assertCheap(
        """
        XLEN k; XINFO GROUPS k; XINFO STREAM k; XADD k * f v; XRANGE k - + COUNT 2; XREVRANGE k + - COUNT 2
        XREAD COUNT 2 STREAMS k 0; XREADGROUP GROUP g c STREAMS k >; XREADGROUP GROUP g c900 STREAMS k 0
        XPENDING k g - + 2; XPENDING k g IDLE 9 - + 2 c900; XACK k g 5; XCLAIM k g c 0 6; XDEL k 500
        XAUTOCLAIM k g c 9 0 COUNT 2; XACKDEL k g ACKED IDS 1 7; XDELEX k DELREF IDS 1 8; XTRIM k MINID 3
        XADD k MAXLEN ~ 990 * f v; XGROUP CREATECONSUMER k g d; XGROUP DELCONSUMER k g c9
        XGROUP SETID k g 0; XREADGROUP GROUP g c COUNT 2 STREAMS k >; XINFO GROUPS k
        """);
  }

  @Test
  void streamWithManyGroups() {
    repeat(MANY, "XGROUP CREATE k g# 0 MKSTREAM");
    assertCheap(
        """
        XADD k 1 f v; XADD k MAXLEN 1 2 f v; XINFO STREAM k; XSETID k 9; XREADGROUP GROUP g5 c STREAMS k >
        XINFO CONSUMERS k g5; XPENDING k g5; XDEL k 2; XGROUP CREATE k h $; XGROUP DESTROY k g6
        """);
  }

  @Test
  void searchForIdleEntries_takesAStepForEachSlice() {
    repeat(SIZE, "XADD k # f v");
    console.line("XGROUP CREATE k g 0");
    console.line("XREADGROUP GROUP g c STREAMS k >");
    console.line("XCLAIM k g c 0 8192 8193 8500 IDLE 5000");
    AtomicInteger steps = new AtomicInteger();
    console.faults.beforeWrite = keys -> steps.incrementAndGet();

    assertEquals(List.of("8192-0", "8193-0"), linesOf("XPENDING k g IDLE 5000 - + 2", ".*-0"));
    assertEquals(2, steps.get());
    assertEquals(3, linesOf("XPENDING k g IDLE 5000 (1 + 9 c", ".*-0").size());
    assertEquals("*0\r\n", console.line("XPENDING k g IDLE 5001 - + 9"));
  }
}
