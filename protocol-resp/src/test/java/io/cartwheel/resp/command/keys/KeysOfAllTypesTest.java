package io.cartwheel.resp.command.keys;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the comparison with a real Redis cannot show of commands on collections' keys. */
class KeysOfAllTypesTest {
  private final Console console = new Console();

  @ParameterizedTest
  @CsvSource({
    "hash, HSET k f v",
    "set, SADD k m",
    "zset, ZADD k 1 m",
    "list, RPUSH k v",
    "stream, XADD k 1 f v"
  })
  void aCollection_isScannedByItsType_showsNoValue_andIsFlushed(String type, String making) {
    console.line("SET s v");
    String ofANewKey = console.line(making);
    assertEquals("*2\r\n$1\r\n0\r\n*1\r\n$1\r\nk\r\n", console.line("SCAN 0 TYPE " + type));
    assertEquals("*2\r\n$1\r\n0\r\n*1\r\n$1\r\ns\r\n", console.line("SCAN 0 TYPE STRING"));
    for (String command : List.of("GET k CONTEXT", "DIGEST k", "SET k v IFNE w GET")) {
      assertTrue(console.line(command).startsWith("-WRONGTYPE"), command);
    }
    assertEquals("+OK\r\n", console.line("FLUSHALL"));
    assertEquals(ofANewKey, console.line(making));
  }

  @Test
  void aStream_takesItsGroupsAlong() {
    for (String command :
        List.of(
            "XADD {t}a 1 f v",
            "XADD {t}a 2 f v",
            "XADD {t}a 3 f v",
            "XDEL {t}a 2",
            "XGROUP CREATE {t}a g 0",
            "XREADGROUP GROUP g c COUNT 1 STREAMS {t}a >")) {
      console.line(command);
    }
    String before = console.line("XINFO STREAM {t}a FULL");
    assertEquals("+OK\r\n", console.line("RENAME {t}a {t}b"));
    assertEquals(before, console.line("XINFO STREAM {t}b FULL"));
    assertEquals(":0\r\n", console.line("EXISTS {t}a"));
    console.line("XADD {t}b 4 f v");
    assertEquals(
        List.of("3-0", "4-0"),
        console
            .line("XREADGROUP GROUP g c STREAMS {t}b >")
            .lines()
            .filter(line -> line.endsWith("-0"))
            .toList());
  }

  @Test
  void memoryUsage_countsTheElements() {
    console.line("RPUSH k" + (" " + "v".repeat(1_000)).repeat(100));
    assertEquals(110_000, Double.parseDouble(console.line("MEMORY USAGE k").substring(1)), 10_000);
  }

  /** The expected sizes are those of Redis 8.8, in which the key's name counts once. */
  @ParameterizedTest
  @CsvSource({"SADD %s %s, 256272", "HSET %s %s 1, 247272", "ZADD %s 1 %s, 292296"})
  void memoryUsage_ofLongMembers_isCloseToRediss(String command, double inRedis) {
    String key = "k".repeat(100);
    for (int i = 10_000; i < 11_000; i++) {
      console.line(command.formatted(key, "x".repeat(195) + i));
    }

    double bytes = Double.parseDouble(console.line("MEMORY USAGE " + key).substring(1));

    assertEquals(inRedis, bytes, inRedis / 10);
  }
}
