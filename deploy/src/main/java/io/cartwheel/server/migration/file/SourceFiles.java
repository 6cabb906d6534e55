package io.cartwheel.server.migration.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files of a path that a user has named, in the order in which Redis loads them. */
final class SourceFiles {
  private static final String SUFFIX = ".manifest";

  /** A name with spaces is quoted. A history file is one that Redis is about to delete. */
  private static final Pattern LINE =
      Pattern.compile(
          "file (?:\"(?<quoted>[^\"\\\\/]+)\"|(?<name>[^\\s\"/]+)) .*\\btype (?<type>[bih])\\b.*");

  private SourceFiles() {}

  static List<Path> filesOf(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      return read(findIn(path));
    }
    return path.toString().endsWith(SUFFIX) ? read(path) : List.of(path);
  }

  private static Path findIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> found = files.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
      if (found.size() != 1) {
        throw new IOException(
            "%s has %d files that end in %s; name Redis's appendonlydir, one manifest, or an RDB file"
                .formatted(directory, found.size(), SUFFIX));
      }
      return found.get(0);
    }
  }

  private static List<Path> read(Path manifest) throws IOException {
    List<Path> files = new ArrayList<>();
    int number = 0;
    for (String line : new String(Files.readAllBytes(manifest), UTF_8).lines().toList()) {
      number++;
      Matcher entry = LINE.matcher(line);
      if (entry.matches() && !entry.group("type").equals("h")) {
        String name = Objects.requireNonNullElse(entry.group("quoted"), entry.group("name"));
        files.add(
            entry.group("type").equals("b") ? 0 : files.size(), manifest.resolveSibling(name));
      } else if (!entry.matches() && !line.isBlank() && !line.startsWith("#")) {
        throw new IOException(manifest + " is damaged in line " + number);
      }
    }
    if (files.isEmpty()) {
      throw new IOException(manifest + " lists no files");
    }
    return files;
  }
}
