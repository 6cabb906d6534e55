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
    return switch (part) {
      case Part.Text text -> text(text.bytes());
      case Part.Scored scored -> text(scored.member()) + "=" + scored.score();
      case Part.Field field ->
          text(field.name()) + "=" + text(field.value()) + expiry(field.expiryMillis());
      case Part.Entries node ->
          node.entries().stream()
              .map(entry -> entry.id() + "" + entry.fields().stream().map(RdbText::text).toList())
              .collect(Collectors.joining(" "));
      case Part.StreamTotals totals -> "last=" + totals.lastId();
      case Part.Group group -> text(group.name()) + "@" + group.lastId();
      case Part.GroupConsumer consumer -> "consumer=" + text(consumer.name());
      case Part.Pending one -> one.id() + ">" + text(one.consumer()) + "*" + one.deliveries();
      case Part.Unsupported unsupported -> "(" + unsupported.what() + ")";
      case Part.OfFilter _ -> part.toString();
    };
  }

  private static String expiry(long millis) {
    return millis == Part.NO_EXPIRY ? "" : "@" + millis;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
