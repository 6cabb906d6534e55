package io.cartwheel.conformance.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.json.JsonException;
import io.cartwheel.resp.json.JsonText;
import io.cartwheel.resp.json.JsonValue;
import io.cartwheel.resp.json.MergePatch;
import io.cartwheel.resp.json.Splices;
import io.cartwheel.resp.json.WorkBudget;
import io.cartwheel.resp.json.path.JsonPath;
import io.cartwheel.resp.json.path.PathParser;
import java.io.IOException;
import java.util.List;

/**
 * A Jazzer target: a path, a line feed, and a document. Both are accepted or refused with a {@link
 * JsonException}. Whatever the path matches is valid JSON, and so is the document after edits
 * there.
 */
public final class JsonFuzzer {
  private static final int MAX_BYTES = 1 << 20;
  private static final String DOCUMENT =
      "{\"a\":[1,2.5e30,{\"a\":\"x\\\"]\",\"b\":null}],\"b\":{\"c\":true,\"c\":[]}}";

  private JsonFuzzer() {}

  public static void fuzzerInitialize(String[] corpus) throws IOException {
    Seeds.write(
        corpus[0],
        JsonFuzzer::fuzzerTestOneInput,
        "$..*\n" + DOCUMENT,
        ".a[-1]['a',\"\\u0062\"]",
        "$.a[0:-1:2,*]",
        "$..[?(@.a =~ '(?i)^[x-z]{1,2}' && !(@.b != null) || @ >= $.a[0])]");
  }

  public static void fuzzerTestOneInput(byte[] input) {
    String[] lines = new String(input, ISO_8859_1).split("\n", 2);
    try {
      WorkBudget budget = new WorkBudget();
      JsonPath path = PathParser.parse(lines[0].getBytes(ISO_8859_1), budget);
      byte[] text =
          JsonText.canonical(
              (lines.length > 1 ? lines[1] : DOCUMENT).getBytes(ISO_8859_1), MAX_BYTES);
      check(text);
      if (!path.isRoot()) {
        edit(JsonValue.root(text, budget), path);
      }
    } catch (JsonException refused) {
      // The client would get this as an error reply.
    }
  }

  private static void edit(JsonValue root, JsonPath path) {
    List<JsonValue> matches = path.select(root);
    Splices removals = new Splices(root, MAX_BYTES);
    matches.forEach(match -> removals.remove(match, match));
    check(removals.apply());
    Splices merges = new Splices(root, MAX_BYTES);
    for (JsonValue match : Splices.outermost(matches)) {
      check(match.bytes());
    }
    MergePatch.applyToAll(matches, root, merges);
    check(merges.apply());
  }

  private static void check(byte[] text) {
    if (!JsonText.isCanonical(text)) {
      throw new AssertionError("not canonical: " + new String(text, UTF_8));
    }
  }
}
