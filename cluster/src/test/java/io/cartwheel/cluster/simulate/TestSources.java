package io.cartwheel.cluster.simulate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds the test code that a class of this module's tests depends on. It reads sources, because
 * class files need not show where an inlined constant came from. A name in a comment counts too.
 */
final class TestSources {
  /** A capitalized name, and its package if that precedes it, as in an import. */
  private static final Pattern TYPE_NAME = Pattern.compile("\\b((?:[a-z]\\w*\\.)+)?[A-Z]\\w*");

  private final Path directory;

  /**
   * @param root of the checkout
   */
  TestSources(Path root) {
    this.directory = root.resolve("cluster/src/test/java");
  }

  Path fileOf(String className) {
    return directory.resolve(className.replace('.', '/') + ".java");
  }

  /** The sources of the class and of all test classes that it uses, directly or not, by name. */
  SortedMap<String, String> reachableFrom(String className) {
    SortedMap<String, String> sources = new TreeMap<>();
    try {
      collect(className, sources);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return sources;
  }

  private void collect(String className, SortedMap<String, String> sources) throws IOException {
    String source = Files.readString(fileOf(className));
    sources.put(className, source);
    String ownPackage = className.substring(0, className.lastIndexOf('.') + 1);
    List<String> named =
        TYPE_NAME
            .matcher(source)
            .results()
            .map(name -> name.group(1) == null ? ownPackage + name.group() : name.group())
            .distinct()
            .toList();
    for (String other : named) {
      if (!sources.containsKey(other) && Files.exists(fileOf(other))) {
        collect(other, sources);
      }
    }
  }
}
