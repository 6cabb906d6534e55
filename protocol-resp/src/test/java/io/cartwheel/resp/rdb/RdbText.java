package io.cartwheel.resp.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Shows what a file holds, a line for each key, with unordered elements sorted. */
final class RdbText {
  private RdbText() {}

  static byte[] recorded(String server) throws IOException {
    try (InputStream in = RdbText.class.getResourceAsStream("/rdb/" + server + ".rdb")) {
      return in.readAllBytes();
    }
  }

  /** By {@code database/key}. */
  static SortedMap<String, String> of(byte[] file, int maxValueBytes) throws IOException {
    RdbReader reader = new RdbReader(new ByteArrayInputStream(file), maxValueBytes);
    SortedMap<String, String> keys = new TreeMap<>();
    for (RdbRecord record = reader.next(); record != null; record = reader.next()) {
      if (record instanceof RdbRecord.Key key) {
        keys.put(key.database() + "/" + text(key.name()), of(key));
      } else if (record instanceof RdbRecord.Library library) {
        keys.put("library", text(library.code()).lines().findFirst().orElse(""));
      }
    }
    return keys;
  }

  private static String of(RdbRecord.Key key) throws IOException {
    List<String> parts = new ArrayList<>();
    try {
      for (Part part = key.value().next(); part != null; part = key.value().next()) {
        parts.add(of(part));
      }
    } catch (TooLargeException e) {
      return "too large";
    }
    if (key.kind() != ValueKind.LIST && key.kind() != ValueKind.STREAM) {
      Collections.sort(parts);
    }
    return key.kind().text() + expiry(key.expiryMillis()) + " " + String.join(" ", parts);
  }

  private static String of(Part part) {
    if (part instanceof Part.Text text) {
      return text(text.bytes());
    } else if (part instanceof Part.Scored scored) {
      return text(scored.member()) + "=" + scored.score();
    } else if (part instanceof Part.Field field) {
      return text(field.name()) + "=" + text(field.value()) + expiry(field.expiryMillis());
    } else if (part instanceof Part.Entries node) {
      return node.entries().stream()
          .map(entry -> entry.id() + "" + entry.fields().stream().map(RdbText::text).toList())
          .collect(Collectors.joining(" "));
    } else if (part instanceof Part.StreamTotals totals) {
      return "last=" + totals.lastId();
    } else if (part instanceof Part.Group group) {
      return text(group.name()) + "@" + group.lastId();
    } else if (part instanceof Part.GroupConsumer consumer) {
      return "consumer=" + text(consumer.name());
    } else if (part instanceof Part.Pending one) {
      return one.id() + ">" + text(one.consumer()) + "*" + one.deliveries();
    }
    return "(" + ((Part.Unsupported) part).what() + ")";
  }

  private static String expiry(long millis) {
    return millis == Part.NO_EXPIRY ? "" : "@" + millis;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
