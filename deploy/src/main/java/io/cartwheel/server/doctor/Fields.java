package io.cartwheel.server.doctor;

import io.cartwheel.server.client.Replies;
import java.util.Map;

/** Named values from a reply. A node of another version may lack some, so none is required. */
record Fields(Map<String, String> values) {
  /** From a value of INFO such as {@code name=a,reachable=yes}. */
  static Fields ofInfoValue(String pairs) {
    return new Fields(pairs.isEmpty() ? Map.of() : Replies.pairs(pairs.replace(',', ' ')).get(0));
  }

  /** Empty if the field is missing. */
  String text(String name) {
    return values.getOrDefault(name, "");
  }

  /** Zero if the field is missing or no number. A duration, such as {@code 5000ms}, counts too. */
  long number(String name) {
    String text = text(name);
    return text.matches("-?\\d{1,18}(ms)?") ? Long.parseLong(text.replace("ms", "")) : 0;
  }
}
