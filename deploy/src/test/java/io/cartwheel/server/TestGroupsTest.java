package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every long test runs in some group of {@code deploy/bin/test}. No class path has the tests of all
 * modules, so this reads their sources, as the formatter lays them out.
 */
class TestGroupsTest {
  private static final Path ROOT = Path.of("..");
  private static final String LONG = "long";
  private static final String SLOW = "slow";

  /** The call by which a class runs more rounds in a group. */
  private static final String ALL_ROUNDS = "Tier" + ".size(";

  private static final Pattern GROUP = Pattern.compile("(?m)^  (\\w+)  ");
  private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"(.*)\"\\)");
  private static final Pattern CLASS_TAG = Pattern.compile("(?m)^@Tag\\(\"(.*)\"\\)");

  @Test
  void everyLongTest_isInAGroup() throws IOException {
    Process help = new ProcessBuilder(ROOT.resolve("deploy/bin/test").toString(), "--help").start();
    Set<String> groups = matches(GROUP, new String(help.getInputStream().readAllBytes(), UTF_8));
    List<Path> sources = testSources();
    List<String> problems = new ArrayList<>();
    for (Path file : sources) {
      problems(Files.readString(file), groups)
          .forEach(problem -> problems.add(file.getFileName() + " " + problem));
    }

    assertFalse(sources.isEmpty());
    assertEquals(List.of(), problems, "deploy/bin/test --help lists the groups");
  }

  @Test
  void conformanceTestsInOtherPackages_areNamedByTheScript() throws IOException {
    String script = Files.readString(ROOT.resolve("deploy/bin/test"));
    Path module = ROOT.resolve("conformance-tests");
    Path selected = module.resolve("src/test/java/io/cartwheel/conformance");

    List<String> neverRun =
        testSources().stream()
            .filter(file -> file.startsWith(module) && !file.startsWith(selected))
            .map(file -> file.getFileName().toString().replace(".java", ""))
            .filter(name -> name.endsWith("Test") && !script.contains("," + name))
            .toList();

    assertEquals(List.of(), neverRun);
  }

  @Test
  void missingAndUnknownGroups_areFound() {
    String longMethod = "  @Tag(\"long\")\n  void a() {}\n\n";
    String groupedMethod = "  @Tag(\"long\")\n  @Tag(\"faults\")\n  void b() {}\n\n";
    Set<String> groups = Set.of("faults");

    assertEquals(List.of(), problems(groupedMethod, groups));
    assertEquals(List.of(), problems("@Tag(\"faults\")\nclass A {\n\n" + longMethod, groups));
    assertEquals(
        List.of("has a long test in no group"), problems(groupedMethod + longMethod, groups));
    assertEquals(
        List.of("has a long test in no group"), problems("@Tag(\"slow\")\n" + longMethod, groups));
    assertEquals(List.of("has the unknown tag fault"), problems("@Tag(\"fault\")", groups));
    assertEquals(List.of("runs all its rounds in no group"), problems(ALL_ROUNDS, groups));
  }

  private static List<String> problems(String source, Set<String> groups) {
    List<String> problems = new ArrayList<>();
    Set<String> tags = matches(TAG, source);
    tags.stream()
        .filter(tag -> !tag.equals(LONG) && !tag.equals(SLOW) && !groups.contains(tag))
        .forEach(tag -> problems.add("has the unknown tag " + tag));
    if (source.contains(ALL_ROUNDS) && Collections.disjoint(tags, groups)) {
      problems.add("runs all its rounds in no group");
    }
    if (Collections.disjoint(matches(CLASS_TAG, source), groups)) {
      // The annotations of one declaration have no blank line between them.
      Stream.of(source.split("\n\n", -1))
          .map(paragraph -> matches(TAG, paragraph))
          .filter(own -> own.contains(LONG) && Collections.disjoint(own, groups))
          .forEach(own -> problems.add("has a long test in no group"));
    }
    return problems;
  }

  private static Set<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).collect(toSet());
  }

  private static List<Path> testSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.list(ROOT)) {
      for (Path tests : modules.map(module -> module.resolve("src/test/java")).toList()) {
        if (Files.isDirectory(tests)) {
          try (Stream<Path> files = Files.walk(tests)) {
            files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }
}
