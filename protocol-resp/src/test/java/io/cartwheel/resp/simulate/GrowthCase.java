package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.catalogue.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A line of {@code cost-growth.txt}: a command, and how its cost grows in Redis.
 *
 * @param isLinear whether Redis needs O(n) or O(n log n); else it needs O(1) or O(log n)
 * @param preparation runs before each measurement
 * @param destroys whether the section's keys must be built again afterwards
 * @param reply the start of the reply of a command that changes or finds nothing; else null
 */
record GrowthCase(
    Section section,
    boolean isLinear,
    List<CommandTemplate> preparation,
    CommandTemplate command,
    boolean destroys,
    @Nullable String reply) {
  static final CommandTable COMMANDS = Commands.table();

  private static final Path FILE = Path.of("src/test/resources/cost-growth.txt");
  private static final Pattern SECTION = Pattern.compile("([a-z-]+): (.+)");
  private static final Pattern CASE =
      Pattern.compile(" +O\\((1|log|n|nlog)\\) +(.+?)(; REBUILD)?(?: => (.+))?");

  /** The keys that some cases share, and the commands that build them. */
  record Section(String name, List<CommandTemplate> build) {
    /** Whether one value grows with the size, and not the number of elements. */
    boolean hasLargeValue() {
      return build.toString().contains("%v") || build.toString().contains("<");
    }
  }

  static List<GrowthCase> readAll() throws IOException {
    List<GrowthCase> cases = new ArrayList<>();
    Section section = null;
    for (String line : Files.readAllLines(FILE)) {
      Matcher header = SECTION.matcher(line);
      Matcher one = CASE.matcher(line);
      if (header.matches()) {
        section = new Section(header.group(1), CommandTemplate.parseAll(header.group(2)));
      } else if (one.matches() && section != null) {
        List<CommandTemplate> commands = CommandTemplate.parseAll(one.group(2));
        cases.add(
            new GrowthCase(
                section,
                one.group(1).startsWith("n"),
                commands.subList(0, commands.size() - 1),
                commands.get(commands.size() - 1),
                one.group(3) != null,
                one.group(4)));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        throw new IllegalArgumentException(FILE + " has a malformed line: " + line);
      }
    }
    return cases;
  }

  /** Of the measured command, or its subcommand. */
  CommandSpec spec() {
    return Objects.requireNonNull(
        COMMANDS.resolve(argv(command.words())), () -> "unknown command " + command);
  }

  static byte[][] argv(List<String> words) {
    return words.stream().map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
  }

  @Override
  public String toString() {
    return section.name + "/" + command;
  }
}
