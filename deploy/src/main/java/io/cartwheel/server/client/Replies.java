package io.cartwheel.server.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the text replies of administrative commands. */
public final class Replies {
  private Replies() {}

  /** The {@code name=value} pairs of each line, as the RING commands write them. */
  public static List<Map<String, String>> pairs(String reply) {
    List<Map<String, String>> lines = new ArrayList<>();
    for (String line : reply.lines().toList()) {
      Map<String, String> pairs = new LinkedHashMap<>();
      for (String pair : line.split(" ", -1)) {
        int end = pair.indexOf('=');
        pairs.put(end < 0 ? "text" : pair.substring(0, end), pair.substring(end + 1));
      }
      lines.add(pairs);
    }
    return lines;
  }
}
