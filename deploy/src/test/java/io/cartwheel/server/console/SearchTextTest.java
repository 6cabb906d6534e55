package io.cartwheel.server.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.protocol.GlobPattern;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchTextTest {
  private static boolean passesScan(SearchText text, byte[] key) {
    return new GlobPattern(text.scanPattern().getBytes(ISO_8859_1)).matches(key);
  }

  @ParameterizedTest
  @CsvSource({
    "'', any, true",
    "items[1], items[1]:name, true",
    "items[1], items1, true",
    "items[1], items[2]:name, false",
    "user:[12], user:2, true",
    "user:*, user:7, true",
    "user:*, old-user:7, false",
    "why?, faq:why?:1, true",
    "a\\b, xa\\by, true",
    "id:\\xff\\xFE, old-id:\u00ff\u00fe:1, true",
    "id:\\xff*, id:\u00ff:1, true",
    "id:\\xff, id:\\xff, true",
    "id:\\xff, id:\u00fe, false",
    "id:\\x2a, id:1, false",
    "\\x24\\x5c, $\\, true"
  })
  void key_isFoundByAnyReadingOfTheText(String typed, String name, boolean isFound) {
    SearchText text = new SearchText(typed);
    byte[] key = name.getBytes(ISO_8859_1);

    assertEquals(isFound, passesScan(text, key) && text.matches(key));
  }

  @Test
  void scanPattern_dropsNoKeyThatMatches() {
    Random random = new Random(1);
    int matches = 0;
    for (int i = 0; i < 50_000; i++) {
      String typed = randomText(random, 5);
      String name = randomText(random, 3);
      SearchText text = new SearchText(typed);
      if (text.matches(name.getBytes(ISO_8859_1))) {
        matches++;
        assertTrue(passesScan(text, name.getBytes(ISO_8859_1)), typed + " misses " + name);
      }
    }
    assertTrue(matches > 1_000, matches + " matches");
  }

  private static String randomText(Random random, int maxParts) {
    String[] parts = {"a", "b", "[", "]", "^", "-", "*", "?", "\\", "\\x61", "\\x5d"};
    StringBuilder text = new StringBuilder();
    random.ints(1 + random.nextInt(maxParts), 0, parts.length).forEach(i -> text.append(parts[i]));
    return text.toString();
  }
}
