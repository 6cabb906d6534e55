package io.cartwheel.resp.command.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The syntax of documents and paths, and their limits. */
class JsonInputTest {
  private final JsonSession json = new JsonSession(2);

  private String roundTrip(String text) {
    assertEquals("+OK", json.run("JSON.SET", "k", "$", text));
    return json.run("JSON.GET", "k");
  }

  private void assertRefused(String reason, String... command) {
    String before = json.run("JSON.GET", "k");
    String reply = json.run(command);
    assertTrue(
        reply.startsWith("-ERR ") && reply.contains(reason) && !reply.contains("`"),
        reason + ", but " + reply);
    assertEquals(before, json.run("JSON.GET", "k"));
  }

  @Test
  void numbers_keepTheirValueAndType() {
    String exact =
        "[-9223372036854775808,9007199254740993,18446744073709551615,1.0,-0.0,0.00001,1e-6,1000000000000000.0,1e16,2e23]";
    assertEquals(exact, roundTrip(exact));
    assertEquals(
        "[100.0,1.5,1.8446744073709552e19]", roundTrip("[1E+2, 1.50, 18446744073709551616]"));
    new SplittableRandom(1)
        .longs(500)
        .mapToDouble(Double::longBitsToDouble)
        .filter(Double::isFinite)
        .forEach(
            value -> assertEquals(value, Double.parseDouble(roundTrip(Double.toString(value)))));
  }

  @Test
  void everyCodePoint_survives() {
    json.console.maxValueBytes = 8 << 20;
    StringBuilder content = new StringBuilder();
    StringBuilder text = new StringBuilder("\"");
    for (int c = 0; c <= Character.MAX_CODE_POINT; c++) {
      if (Character.getType(c) != Character.SURROGATE) {
        content.appendCodePoint(c);
        text.append(c < 256 ? String.format("\\u%04X", c) : Character.toString(c));
      }
    }
    roundTrip(roundTrip(text + "\""));
    assertTrue(json.run("JSON.RESP", "k").contentEquals(content));
  }

  @Test
  void repeatedName_keepsItsFirstPlaceAndLastValue() {
    assertEquals(
        "[{\"😀\":3,\"a\":{\"a\":2}}]",
        roundTrip("[{\"😀\":1, \"a\":{\"a\":2}, \"\\ud83d\\ude00\":3}]"));
  }

  @Test
  void invalidJson_isRefusedWithItsPosition() {
    roundTrip("1");
    for (String text :
        List.of(
            "",
            "[1,]",
            "{a:1}",
            "'a'",
            "01",
            "+1",
            "1.",
            "NaN",
            "tru",
            "[1",
            "[1}",
            "]",
            "{\"a\":",
            "1 2",
            "1x",
            "/**/1",
            "\"\t\"",
            "\"\\x\"",
            "\"\\ud800\"",
            "1e999",
            "9".repeat(2_000),
            "\036")) {
      assertRefused("invalid JSON at line 1 column ", "JSON.SET", "k", "$", text);
    }
    assertRefused("line 2 column 3", "JSON.SET", "k", "$", "[1,\n2 3]");
    assertEquals(
        "-ERR invalid JSON at byte 2: malformed UTF-8\r\n",
        json.console.line("JSON.SET k $ \"\300\200\""));
  }

  @Test
  void invalidPath_isRefusedWithItsPosition() {
    roundTrip("[1]");
    Map.of(
            "",
            1,
            "$.",
            3,
            "$[0",
            4,
            "$['a",
            3,
            "$[::0]",
            5,
            "$.😀 b",
            5,
            "$[?(@>)]",
            7,
            "$[99999999999999999999]",
            3,
            "$[?(@=~'(')]",
            8)
        .forEach((path, position) ->
            assertRefused("path at position " + position + ":", "JSON.DEL", "k", path));
    assertRefused("position 3", "JSON.MGET", "none", "$.");
  }

  @Test
  void filters_compareCombineAndMatch() {
    json.expect(
        """
        JSON.SET k $ [{"n":1,"s":"Ab","p":"^A"},{"n":2.0,"s":"é7"},{"n":3,"s":null,"l":[2]}] -> +OK
        JSON.GET k $[?(@.n==2)].n                  -> [2.0]
        JSON.GET k $[?(@.n==1||@.n>1&&@.l)].n      -> [1,3]
        JSON.GET k $[?((@.n==1||@.n>1)&&!@.l)].n   -> [1,2.0]
        JSON.GET k $[?@.s>'z'].n                   -> [2.0]
        JSON.GET k $[?(@.s==null)].n               -> [3]
        JSON.GET k $[?(@.p!="^A")].n               -> [2.0,3]
        JSON.GET k $[?(@.l[?(@==$[1].n)])].n       -> [3]
        JSON.GET k $[?(@.s=~"(?i)ab\\b")].n         -> [1]
        JSON.GET k $[?(@.s=~'^.\\d{1,3}$')].n       -> [2.0]
        JSON.GET k $[?(@.s=~@.p)].n                -> [1]
        JSON.GET k $.[0][?(@<=1)]                  -> [1]
        """);
  }

  @Test
  void depthAndSize_areLimitedAlsoForEdits() {
    assertRefused("128 levels", "JSON.SET", "k", "$", "[".repeat(9_000));
    roundTrip("[".repeat(127) + "{}" + "]".repeat(127));
    assertRefused("128 levels", "JSON.ARRAPPEND", "k", "$..*", "[[]]");
    assertRefused("128 levels", "JSON.SET", "k", "[0]".repeat(127) + ".a", "[]");
    assertRefused("128 levels", "JSON.MERGE", "k", "[0]".repeat(127), "{\"a\":{}}");
    assertRefused("max-value-size", "JSON.ARRAPPEND", "k", "$..*", '"' + "x".repeat(100) + '"');
    assertRefused("max-value-size", "JSON.ARRAPPEND", "k", "$", '"' + "x".repeat(9_900) + '"');
    assertRefused("max-value-size", "JSON.SET", "k", "$", "[" + "1e15,".repeat(1_000) + "0]");
    assertRefused("reply would exceed", "JSON.GET", "k", "INDENT", "    ");
  }

  @Test
  void costlyPaths_areRefused() {
    roundTrip("[".repeat(100) + "\"a\"" + "]".repeat(100));
    assertRefused("too much work", "JSON.DEL", "k", "$" + "..*".repeat(20) + ".x");
    assertRefused("262144 values", "JSON.DEL", "k", "$" + "[0,0]".repeat(60));
    assertRefused("longer than", "JSON.GET", "k", ".a".repeat(40_000));
    assertRefused("nested conditions", "JSON.GET", "k", "$[?" + "(".repeat(5_000));
    assertRefused("nested filters", "JSON.GET", "k", "$" + "[?@".repeat(3_000));
    assertRefused("counting repetitions", "JSON.GET", "k", "$[?@=~'((a{999}){999}){999}']");
    for (String unfoldable : List.of("ᲀ", "[a-語]", "\\x{1c80}")) {
      assertRefused("U+1C80", "JSON.GET", "k", "$[?@=~'(?i)" + unfoldable + "']");
    }
    json.expect("JSON.GET k $..[?@=~'(?i)\\p{Cyrillic}?[一-語]?A{0,990}'] -> [\"a\"]");
  }
}
