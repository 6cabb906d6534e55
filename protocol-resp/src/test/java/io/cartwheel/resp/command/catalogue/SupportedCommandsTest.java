package io.cartwheel.resp.command.catalogue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The README's table of Redis's commands says what the command table says. */
class SupportedCommandsTest {
  private static final String HEAD =
      "| commands of Redis 7.2 | as in Redis | with differences | not yet |\n|---|---|---|---|\n";

  private static final String HOW = "| command | differs how |\n|---|---|\n";

  private final CommandTable table = Commands.table();

  @Test
  void theReadmeSaysWhatThereIs() throws IOException {
    String readme = Files.readString(Path.of("..", "README.md"));
    int from = readme.indexOf(HEAD);
    int to = from < 0 ? -1 : readme.indexOf("\n\n", readme.indexOf(HOW, from));
    String written = to < 0 ? "no such table" : readme.substring(from, to + 1);
    if (Boolean.getBoolean("cartwheel.rewrite")) {
      Files.writeString(Path.of("..", "README.md"), readme.replace(written, expected()));
    } else {
      assertEquals(expected(), written, "-Dcartwheel.rewrite=true writes the tables anew");
    }
  }

  private String expected() throws IOException {
    StringBuilder how = new StringBuilder(HOW);
    List<String> differing = new ArrayList<>();
    for (String line : lines("/redis-differences.txt")) {
      int colon = line.indexOf(':');
      List<String> names = List.of(line.substring(0, colon).split(" "));
      assertTrue(names.stream().allMatch(this::isHere), line);
      differing.addAll(names);
      how.append(cell(names, name -> true).strip())
          .append(" |")
          .append(line.substring(colon + 1))
          .append(" |\n");
    }
    StringBuilder rows = new StringBuilder(HEAD);
    for (String line : lines("/redis-commands.txt")) {
      int colon = line.indexOf(':');
      List<String> names = List.of(line.substring(colon + 2).split(" "));
      rows.append("| ")
          .append(line, 0, colon)
          .append(cell(names, name -> isHere(name) && !differing.contains(name)))
          .append(cell(names, differing::contains))
          .append(cell(names, name -> !isHere(name)))
          .append(" |\n");
    }
    return rows + "\n" + how;
  }

  private static List<String> lines(String resource) throws IOException {
    try (InputStream in = SupportedCommandsTest.class.getResourceAsStream(resource)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .toList();
    }
  }

  /** A group of which there is nothing needs no names. */
  private String cell(List<String> names, Predicate<String> which) {
    List<String> chosen = names.stream().filter(which).toList();
    boolean isNothingHere = names.stream().noneMatch(this::isHere);
    if (chosen.isEmpty()) {
      return " |";
    }
    return isNothingHere
        ? " | all"
        : " | "
            + chosen.stream()
                .map(name -> "`" + name.toUpperCase(Locale.ROOT) + "`")
                .collect(Collectors.joining(" "));
  }

  private boolean isHere(String name) {
    CommandSpec spec =
        table.resolve(
            Stream.of(name)
                .map(word -> word.getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new));
    return spec != null;
  }
}
