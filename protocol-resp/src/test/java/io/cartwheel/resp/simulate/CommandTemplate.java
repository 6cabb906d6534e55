package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A command of {@code cost-growth.txt}, whose header explains the placeholders. */
record CommandTemplate(List<String> words) {
  private static final int VALUE_BYTES_PER_SIZE = 200;
  private static final Pattern WORD = Pattern.compile("'[^']*'|;|[^\\s;]+");
  private static final Pattern REPEATED_TEXT = Pattern.compile("<([^<>]*%i[^<>]*)>");

  /** Reads commands with semicolons between them. Single quotes keep a word together. */
  static List<CommandTemplate> parseAll(String text) {
    List<CommandTemplate> commands = new ArrayList<>();
    List<String> words = new ArrayList<>();
    for (String word : WORD.matcher(text + ";").results().map(MatchResult::group).toList()) {
      if (word.equals(";")) {
        commands.add(new CommandTemplate(List.copyOf(words)));
        words.clear();
      } else {
        words.add(word.startsWith("'") ? word.substring(1, word.length() - 1) : word);
      }
    }
    return commands;
  }

  /** One call, unless the whole command is repeated. */
  List<Call> calls(int size, String previousReply) {
    List<String> filled = words.stream().map(word -> fill(word, size, previousReply)).toList();
    int open = filled.indexOf("(");
    if (open < 0) {
      return List.of(new Call(filled));
    }
    int close = filled.indexOf(")");
    List<List<String>> repeated =
        IntStream.rangeClosed(1, size)
            .mapToObj(
                i -> filled.subList(open + 1, close).stream().map(word -> at(i, word)).toList())
            .toList();
    return open == 0
        ? repeated.stream().map(Call::new).toList()
        : List.of(
            new Call(
                filled.subList(0, open),
                repeated.stream().flatMap(List::stream).toList(),
                filled.subList(close + 1, filled.size())));
  }

  private static String fill(String word, int size, String previousReply) {
    String filled =
        REPEATED_TEXT
            .matcher(word)
            .replaceAll(text -> Matcher.quoteReplacement(joined(text.group(1), size)))
            .replace("%n", Integer.toString(size))
            .replace("%h", Integer.toString(size / 2))
            .replace("%l", "\n");
    return filled.contains("%v")
        ? filled.replace("%v", "v".repeat(VALUE_BYTES_PER_SIZE * size))
        : filled.replace("%r", previousReply);
  }

  private static String joined(String text, int size) {
    return IntStream.rangeClosed(1, size)
        .mapToObj(i -> at(i, text))
        .collect(Collectors.joining(","));
  }

  private static String at(int i, String text) {
    return text.replace("%i", Integer.toString(i));
  }

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}
