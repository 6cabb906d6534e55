package io.cartwheel.server.console;

import java.util.LinkedHashMap;
import java.util.Map;

/** Reads the lines of {@code name=value} pairs with which RING answers. */
final class Pairs {
  private Pairs() {}

  static Map<String, String> parse(String line) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String pair : line.split(" ", -1)) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
      }
    }
    return pairs;
  }
}
