package io.cartwheel.server.migration.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The state of a migration as RING IMPORT STATUS shows it: lines of {@code name=value} pairs, with
 * percent-encoded values. The first line is the summary; each other is told by its first name.
 */
public final class Status {
  /** One line. A name that it lacks has an empty text, and the number 0. */
  public static final class Line {
    private final Map<String, byte[]> values = new LinkedHashMap<>();

    /** The reverse of {@link #toString}. */
    public static Line parse(String text) {
      return Status.parse(text).summary();
    }

    /** A value is a byte array, or anything whose {@code toString} gives its text. */
    public Line put(String name, Object value) {
      values.put(name, value instanceof byte[] raw ? raw : value.toString().getBytes(UTF_8));
      return this;
    }

    public boolean has(String name) {
      return values.containsKey(name);
    }

    public byte[] bytes(String name) {
      return values.getOrDefault(name, new byte[0]);
    }

    public String text(String name) {
      return new String(bytes(name), UTF_8);
    }

    /** All values as text, by their names. */
    public Map<String, String> texts() {
      return values.keySet().stream().collect(Collectors.toMap(name -> name, this::text));
    }

    public long number(String name) {
      return has(name) ? Long.parseLong(text(name)) : 0;
    }

    @Override
    public String toString() {
      return values.entrySet().stream()
          .map(pair -> pair.getKey() + "=" + encode(pair.getValue()))
          .collect(Collectors.joining(" "));
    }
  }

  private final List<Line> lines = new ArrayList<>(List.of(new Line()));

  public static Status parse(String text) {
    Status status = new Status();
    status.lines.clear();
    for (String row : text.strip().split("\n", -1)) {
      Line line = status.addLine();
      for (String pair : row.split(" ", -1)) {
        String[] parts = pair.split("=", 2);
        String encoded = parts.length == 2 ? parts[1].replace("+", "%2B") : "";
        line.put(parts[0], URLDecoder.decode(encoded, ISO_8859_1).getBytes(ISO_8859_1));
      }
    }
    return status;
  }

  private static String encode(byte[] value) {
    StringBuilder text = new StringBuilder();
    for (byte b : value) {
      if (b > ' ' && b < 0x7f && b != '%') {
        text.append((char) b);
      } else {
        text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
      }
    }
    return text.toString();
  }

  public Line summary() {
    return lines.get(0);
  }

  public Line addLine() {
    Line line = new Line();
    lines.add(line);
    return line;
  }

  /** The lines after the summary that begin with this name. */
  public List<Line> lines(String firstName) {
    return lines.stream()
        .skip(1)
        .filter(line -> line.values.keySet().iterator().next().equals(firstName))
        .toList();
  }

  @Override
  public String toString() {
    return lines.stream().map(line -> line + "\n").collect(Collectors.joining());
  }
}
