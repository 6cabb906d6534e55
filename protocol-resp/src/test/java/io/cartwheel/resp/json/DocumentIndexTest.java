package io.cartwheel.resp.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.json.path.PathParser;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DocumentIndexTest {
  @Test
  void indexedReads_findAndCostWhatScansDo() {
    for (int seed = 1; seed <= 12; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      String padding = "\"" + "p".repeat(20_000) + "\"";
      byte[] text = ("[" + value(random, 3) + "," + padding + "]").getBytes(UTF_8);
      for (int read = 0; read < 200; read++) {
        String path =
            "$[0]"
                + IntStream.range(0, random.nextInt(4))
                    .mapToObj(depth -> segment(random))
                    .collect(joining());
        assertEquals(
            described(JsonValue.root(text, new WorkBudget()), path),
            described(JsonValue.indexedRoot(text, new WorkBudget()), path),
            "seed " + seed + ", " + path);
      }
    }
  }

  /** A scan of the overwritten text would run past its end. */
  @Test
  void repeatedReads_doNotScanWhatLiesBeforeTheirMatch() {
    String document =
        "{\"array\":[%s],\"object\":{%s},\"text\":\"%s\",\"last\":1}"
            .formatted(
                IntStream.range(0, 10_000).mapToObj(Integer::toString).collect(joining(",")),
                IntStream.range(0, 10_000)
                    .mapToObj(i -> "\"f" + i + "\":" + i)
                    .collect(joining(",")),
                "\\n".repeat(10_000));
    byte[] text = document.getBytes(UTF_8);
    List<String> expected = List.of("9999", "9999", "1", "10000", "10000", "10000");
    assertEquals(expected, reads(text));
    assertEquals(expected, reads(text));

    Arrays.fill(text, document.indexOf("1000,"), document.indexOf("9000,"), (byte) '[');
    Arrays.fill(text, document.indexOf("\"f1000\""), document.indexOf("\"f9000\""), (byte) '[');
    Arrays.fill(text, text.length - 10_000, text.length - 5_000, (byte) '"');

    assertEquals(expected, reads(text));
  }

  private static List<String> reads(byte[] text) {
    JsonValue root = JsonValue.indexedRoot(text, new WorkBudget());
    return List.of(
        new String(select(root, "$.array[-1]").get(0).bytes(), UTF_8),
        new String(select(root, "$.object.f9999").get(0).bytes(), UTF_8),
        new String(select(root, "$.last").get(0).bytes(), UTF_8),
        Integer.toString(select(root, "$.array").get(0).length()),
        Integer.toString(select(root, "$.object").get(0).length()),
        Integer.toString(select(root, "$.text").get(0).stringLength()));
  }

  private static List<JsonValue> select(JsonValue root, String path) {
    return PathParser.parse(path.getBytes(UTF_8), root.budget()).select(root);
  }

  private static String described(JsonValue root, String path) {
    StringBuilder found = new StringBuilder();
    for (JsonValue match : select(root, path)) {
      int children = 0;
      for (JsonValue child = match.first(); child != null; child = child.next()) {
        children++;
      }
      assertEquals(children, match.length());
      assertTrue(!match.isString() || match.stringLength() == match.string().length);
      found.append(match.start()).append('+').append(match.sizeBytes()).append(' ');
    }
    return found + "with steps left: " + root.budget().stepsLeft();
  }

  private static String segment(SplittableRandom random) {
    return switch (random.nextInt(5)) {
      case 0 -> "[" + random.nextInt(-45, 45) + "]";
      case 1 -> "[" + random.nextInt(-45, 45) + ":]";
      case 2 -> "[*]";
      default -> "['n" + random.nextInt(45) + "\\\"']";
    };
  }

  private static String value(SplittableRandom random, int depth) {
    IntStream entries = IntStream.range(0, random.nextInt(depth == 3 ? 30 : 0, 40));
    return switch (random.nextInt(depth == 3 ? 2 : 0, depth == 0 ? 2 : 4)) {
      case 0 -> Integer.toString(random.nextInt());
      case 1 -> "\"" + "a\\\"]}\\u0001\\\\".repeat(random.nextInt(20 * depth + 2)) + "\"";
      case 2 -> entries.mapToObj(i -> value(random, depth - 1)).collect(joining(",", "[", "]"));
      default ->
          entries
              .mapToObj(i -> "\"n" + i + "\\\"\":" + value(random, depth - 1))
              .collect(joining(",", "{", "}"));
    };
  }
}
