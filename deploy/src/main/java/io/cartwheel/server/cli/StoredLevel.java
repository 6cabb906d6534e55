package io.cartwheel.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.ring.Consistency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The consistency level of the default keyspace, as a stopped node's data directory has it. */
@NullMarked
public sealed interface StoredLevel {
  /** The main class that prints a {@link #line} for each settings file. */
  String READER = "io.cartwheel.server.process.StoredLevelReader";

  /** Tells the reader's answers from the lines of its log. */
  String MARK = "stored level: ";

  /** The node has never been in a ring, or has lost its data. */
  record None() implements StoredLevel {
    @Override
    public String line() {
      return MARK + "none";
    }
  }

  /**
   * @param epoch of the latest change of the keyspaces that the node knows
   * @param followsFiles false once {@code RING KEYSPACE} has taken the place of the settings files
   */
  record Known(Consistency level, long epoch, boolean followsFiles) implements StoredLevel {
    @Override
    public String line() {
      return MARK + level.word() + " " + epoch + " " + followsFiles;
    }
  }

  /** The node may have a level, but its settings or its data cannot be read. */
  record Unreadable(String reason) implements StoredLevel {
    @Override
    public String line() {
      return MARK + "unreadable " + reason.replaceAll("\\R", " ");
    }
  }

  /** As the reader prints it. */
  String line();

  /**
   * One for each settings file, in their order.
   *
   * @param java the command that starts a node's JVM, up to its main class
   */
  static List<StoredLevel> readAll(List<String> java, List<Path> files) {
    List<String> command = new ArrayList<>(java);
    command.add(READER);
    files.forEach(file -> command.add(file.toString()));
    List<String> lines;
    try {
      Process reader = new ProcessBuilder(command).redirectErrorStream(true).start();
      lines = new String(reader.getInputStream().readAllBytes(), UTF_8).lines().toList();
      // Until then it may hold the lock of a directory.
      reader.onExit().join();
    } catch (IOException e) {
      return Collections.nCopies(files.size(), new Unreadable(e.toString()));
    }
    List<StoredLevel> levels = new ArrayList<>();
    lines.stream().filter(line -> line.startsWith(MARK)).forEach(line -> levels.add(parse(line)));
    while (levels.size() < files.size()) {
      String last = lines.isEmpty() ? "no output" : lines.get(lines.size() - 1);
      levels.add(new Unreadable("the process that reads it has ended: " + last));
    }
    return levels;
  }

  private static StoredLevel parse(String line) {
    String[] words = line.substring(MARK.length()).split(" ", 2);
    return switch (words[0]) {
      case "none" -> new None();
      case "unreadable" -> new Unreadable(words[1]);
      default -> {
        String[] rest = words[1].split(" ", 2);
        yield new Known(
            Consistency.parse(words[0]), Long.parseLong(rest[0]), Boolean.parseBoolean(rest[1]));
      }
    };
  }
}
