package io.cartwheel.resp.command.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.metrics.SlowLog;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** SLOWLOG, LATENCY, MEMORY, SAVE and their like, given what the node has noted. */
class ServerReportsTest {
  private final Console console = new Console();

  private void slow(int micros, String... words) {
    byte[][] argv = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      argv[i] = words[i].getBytes(ISO_8859_1);
    }
    console
        .frontMetrics()
        .slowLog
        .add(5_999, micros, SlowLog.abridged(argv), new SlowLog.Source("10.0.0.1:5", "me"), 3);
  }

  /** A reply with spaces between its lines. */
  private String onOneLine(String command) {
    return console.line(command).trim().replace("\r\n", " ");
  }

  @Test
  void slowlog_showsTheLatestFirst_andForgetsTheOldest() {
    for (int i = 1; i <= 4; i++) {
      slow(i * 100, "GET", "k" + i);
    }
    assertEquals(":3\r\n", console.line("SLOWLOG LEN"));
    assertEquals(
        "*1 *6 :3 :5 :400 *2 $3 GET $2 k4 $10 10.0.0.1:5 $2 me", onOneLine("SLOWLOG GET 1"));
    assertTrue(console.line("SLOWLOG GET").startsWith("*3\r\n"));
    assertTrue(console.line("SLOWLOG GET -1").startsWith("*3\r\n"));
    assertEquals("*0\r\n", console.line("SLOWLOG GET 0"));
    assertEquals("+OK\r\n", console.line("SLOWLOG RESET"));
    assertEquals("*0\r\n", console.line("SLOWLOG GET"));
    slow(1, "PING");
    assertTrue(console.line("SLOWLOG GET").startsWith("*1\r\n*6\r\n:4\r\n"), "ids go on");
  }

  @Test
  void slowlog_abridgesLongCommandsAsRedisDoes() {
    String[] many = new String[40];
    Arrays.fill(many, "x");
    many[1] = "y".repeat(130);
    slow(1, many);
    String shown = console.line("SLOWLOG GET");
    assertTrue(shown.contains("*32\r\n$1\r\nx\r\n"), shown);
    assertTrue(shown.contains("y".repeat(128) + "... (2 more bytes)\r\n"), shown);
    assertTrue(shown.contains("\r\n... (9 more arguments)\r\n"), shown);
  }

  @Test
  void latency_keepsTheWorstOfEachSecond() {
    var events = console.frontMetrics().latencyEvents;
    events.add("command", 10_100, 5);
    events.add("command", 10_900, 30);
    events.add("command", 10_950, 20);
    events.add("command", 12_000, 7);
    events.add("fast-command", 12_000, 9);
    assertEquals(
        "*2 *4 $7 command :12 :7 :30 *4 $12 fast-command :12 :9 :9", onOneLine("LATENCY LATEST"));
    assertEquals(
        "*2\r\n*2\r\n:10\r\n:30\r\n*2\r\n:12\r\n:7\r\n", console.line("LATENCY HISTORY command"));
    assertEquals(":1\r\n", console.line("LATENCY RESET command command nothing"));
    assertEquals(":1\r\n", console.line("LATENCY RESET"));
    assertEquals("*0\r\n", console.line("LATENCY LATEST"));
  }

  /** What redis-server 7.0.15 has drawn of these samples. */
  @Test
  void latencyGraph_isRediss() {
    long now = Console.START_MILLIS;
    var events = console.frontMetrics().latencyEvents;
    events.add("command", now - 5_000, 10);
    events.add("command", now - 4_000, 52);
    events.add("command", now - 2_000, 30);
    events.add("command", now - 1_000, 120);
    String drawn =
        "command - high 120 ms, low 10 ms (all time high 120 ms)\n"
            + "-".repeat(80)
            + "\n   #\n   |\n o |\n_|#|\n    \n5421\nssss\n";
    assertEquals(
        "$" + drawn.length() + "\r\n" + drawn + "\r\n", console.line("LATENCY GRAPH command"));
  }

  @Test
  void latencyHistogram_isCumulative_atRedissBounds() {
    for (int micros : new int[] {0, 1, 2, 3, 17, 33, 34, 1057}) {
      console.frontMetrics().onAnswered("get", Reply.OK, micros);
    }
    console.frontMetrics().onAnswered("client|id", Reply.OK, 5);
    assertEquals(
        "*4 $3 get *4 $5 calls :8 $14 histogram_usec *12 :1 :2 :2 :3 :4 :4 :33 :6 :66 :7 :2113 :8"
            + " $9 client|id *4 $5 calls :1 $14 histogram_usec *2 :8 :1",
        onOneLine("LATENCY HISTOGRAM GET nothing client"));
  }

  @Test
  void memoryUsage_growsWithTheValue() {
    assertEquals("$-1\r\n", console.line("MEMORY USAGE k"));
    console.line("SET k x");
    long small = usage("k");
    console.run("SET", "k", "x".repeat(5_001));
    assertEquals(small + 5_000, usage("k"));
    assertTrue(console.line("MEMORY STATS").contains("keys.count"));
    assertTrue(console.line("MEMORY DOCTOR").contains("memory"));
    assertTrue(console.line("MEMORY MALLOC-STATS").contains(": used="));
  }

  private long usage(String key) {
    return Long.parseLong(console.line("MEMORY USAGE " + key + " SAMPLES 0").substring(1).trim());
  }

  @Test
  void save_isAnsweredWhenItHasEnded_andOneGoesOnAtATime() {
    assertEquals("+Background saving started\r\n", console.line("BGSAVE SCHEDULE"));
    String busy = "-ERR Background save already in progress\r\n";
    assertEquals(busy, console.line("BGSAVE"));
    assertEquals(busy, console.line("SAVE"));
    console.process.saved("the disk is full");
    console.process.saveAtOnce = "the disk is full";
    assertEquals("-ERR the disk is full\r\n", console.line("SAVE"));
    console.process.saveAtOnce = "";
    assertEquals("+OK\r\n", console.line("SAVE"));
    assertEquals(":" + Console.START_MILLIS / 1000 + "\r\n", console.line("LASTSAVE"));
  }

  @Test
  void lolwut_drawsWhoHoldsWhat() {
    String wheel = console.line("LOLWUT VERSION 5 1 2");
    assertTrue(wheel.contains("A") && wheel.contains("B") && wheel.contains("C"), wheel);
    assertTrue(wheel.endsWith("\nCartwheel ver. 0.1.0\n\r\n"), wheel);
    console.ring.notReady("waiting for b");
    assertTrue(console.line("LOLWUT").contains("Cartwheel"));
  }
}
