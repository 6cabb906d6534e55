package io.cartwheel.conformance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Random documents, paths and commands. Members are in alphabetical order, because Kvrocks sorts
 * them, and their order decides that of the matches.
 */
final class RandomJson {
  private final SplittableRandom random;

  RandomJson(long seed) {
    random = new SplittableRandom(seed);
  }

  String document() {
    return container(3);
  }

  private String value(int levels) {
    return levels > 0 && random.nextInt(3) > 0
        ? container(levels)
        : any(
            "null",
            "true",
            "false",
            "0",
            "1",
            "2",
            "-7",
            "2.25",
            "\"\"",
            "\"x\"",
            "\"é😀\"",
            "\"]},\\\"\\\\\\n\"");
  }

  private String container(int levels) {
    if (random.nextBoolean()) {
      return Stream.generate(() -> value(levels - 1))
          .limit(random.nextInt(5))
          .collect(Collectors.joining(",", "[", "]"));
    }
    return Stream.of("a", "b", "c")
        .filter(name -> random.nextInt(4) > 0)
        .map(name -> "\"" + name + "\":" + value(levels - 1))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private String path() {
    return "$"
        + Stream.generate(this::segment).limit(random.nextInt(4)).collect(Collectors.joining());
  }

  private String segment() {
    return switch (random.nextInt(10)) {
      case 0, 1 -> any(".a", ".b", "['c']", "[\"a\"]");
      case 2 -> "[" + index() + "]";
      case 3 -> "[" + any("", index()) + ":" + any("", index()) + any("", ":2") + "]";
      case 4 -> any("[0,2]", "['a','c']");
      case 5 -> any("..a", "..b", "..[0]");
      case 6 -> "[?(" + comparison() + any("", " && " + comparison(), " || " + comparison()) + ")]";
      default -> any(".*", "[*]");
    };
  }

  private String comparison() {
    return any("@", "@.a", "@[0]")
        + any(" == ", " != ", " < ", " <= ", " > ", " >= ")
        + any("1", "2.25", "\"x\"");
  }

  private String index() {
    return Integer.toString(random.nextInt(-4, 5));
  }

  /** The name, the key, a path, and the other arguments. */
  List<String> command(String key) {
    String name =
        any(
            "GET",
            "MGET",
            "TYPE",
            "STRLEN",
            "ARRLEN",
            "OBJLEN",
            "OBJKEYS",
            "ARRINDEX",
            "SET",
            "MSET",
            "MERGE",
            "DEL",
            "CLEAR",
            "TOGGLE",
            "STRAPPEND",
            "NUMINCRBY",
            "NUMMULTBY",
            "ARRAPPEND",
            "ARRINSERT",
            "ARRPOP",
            "ARRTRIM");
    List<String> words = new ArrayList<>(List.of("JSON." + name, key, path()));
    words.addAll(
        switch (name) {
          case "SET", "MSET", "MERGE" -> List.of(value(2));
          case "ARRINDEX" -> List.of(value(0));
          case "STRAPPEND" -> List.of(any("\"y\"", "\"\\\"ü\""));
          case "NUMINCRBY", "NUMMULTBY" -> List.of(any("3", "-1", "0.125"));
          case "ARRAPPEND" -> List.of(value(1), value(0));
          case "ARRINSERT" -> List.of(index(), value(1), value(0));
          case "ARRPOP" -> List.of(index());
          case "ARRTRIM" -> List.of(index(), index());
          default -> List.<String>of();
        });
    return words;
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
