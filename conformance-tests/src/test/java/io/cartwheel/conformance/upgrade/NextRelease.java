package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * This checkout with {@code next-version.patch}: a build that supports one more cluster version.
 */
final class NextRelease {
  private static final Path PATCH = Path.of("src", "test", "resources", "next-version.patch");

  private NextRelease() {}

  /** The changed sources, by their paths in the checkout. */
  static Map<String, String> sources() throws IOException {
    Map<String, String> sources = new TreeMap<>();
    String[] files = Files.readString(PATCH).split("(?m)^--- .*\n\\+\\+\\+ ", -1);
    for (String file : List.of(files).subList(1, files.length)) {
      String[] parts = file.split("(?m)^@@.*\n", -1);
      String path = parts[0].strip();
      String source = Files.readString(Path.of("..", path));
      for (String hunk : List.of(parts).subList(1, parts.length)) {
        String before = linesWithout('+', hunk);
        assertTrue(
            source.contains(before) && source.indexOf(before) == source.lastIndexOf(before),
            PATCH + " needs these lines once in " + path + ":\n" + before);
        source = source.replace(before, linesWithout('-', hunk));
      }
      sources.put(path, source);
    }
    return sources;
  }

  private static String linesWithout(char sign, String hunk) {
    return hunk.lines()
        .filter(line -> line.charAt(0) != sign)
        .map(line -> line.substring(1) + "\n")
        .collect(Collectors.joining());
  }

  /** Compiles the changed classes into a directory, for {@link TestNode#withClasses}. */
  static void compile(Path classes) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Map.Entry<String, String> source : sources().entrySet()) {
      Path file = classes.resolve(Path.of(source.getKey()).getFileName());
      files.add(Files.writeString(file, source.getValue()));
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter said = new StringWriter();
    String classPath = System.getProperty("java.class.path");
    List<String> options =
        List.of("-nowarn", "-proc:none", "-d", classes.toString(), "-cp", classPath);
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      assertTrue(
          compiler
              .getTask(
                  said, manager, null, options, null, manager.getJavaFileObjectsFromPaths(files))
              .call(),
          said::toString);
    }
  }
}
