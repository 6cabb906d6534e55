package io.cartwheel.conformance.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The classes, methods and tests that the manual names exist, and its lines are wrapped. */
class ManualTest {
  private static final int MAX_LINE_LENGTH = 121;

  /** Names from other projects that look like those of our classes. */
  private static final Set<String> FOREIGN = Set.of("LimitNOFILE");

  /** The source files of all modules, by the simple name of their class. */
  private static final Map<String, List<Path>> sources = new HashMap<>();

  @BeforeAll
  static void findSources() throws IOException {
    for (String module : ManualPage.MODULES) {
      try (Stream<Path> files = Files.walk(LocalCluster.CHECKOUT.resolve(module + "/src"))) {
        for (Path file : files.filter(f -> f.toString().endsWith(".java")).toList()) {
          String name = file.getFileName().toString().replace(".java", "");
          sources.computeIfAbsent(name, _ -> new ArrayList<>()).add(file);
        }
      }
    }
  }

  @Test
  void classes_thatAreNamedExist() throws IOException {
    List<String> missing = new ArrayList<>();
    for (ManualPage page : ManualPage.all()) {
      page.find("`([A-Z][a-z]+[A-Za-z]*)`").stream()
          .map(found -> found.group(1))
          .filter(name -> !sources.containsKey(name) && !FOREIGN.contains(name))
          .forEach(name -> missing.add(page + ": " + name));
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void methodsAndTests_thatAreNamedExist() throws Exception {
    List<String> missing = new ArrayList<>();
    for (ManualPage page : ManualPage.all()) {
      for (MatchResult named : page.find("`([A-Z][a-z]\\w*)\\.([a-z]\\w*)`")) {
        if (!exists(named.group(1), named.group(2))) {
          missing.add(page + ": " + named.group());
        }
      }
    }
    assertEquals(List.of(), missing);
  }

  @Test
  void requestPathAndGuarantees_nameTheirCode() throws IOException {
    int hops =
        ManualPage.read("docs/internals/request-path.md")
            .find("(?m)^\\d+\\. `\\w+\\.\\w+`:")
            .size();
    assertTrue(hops > 25, "a tour of " + hops + " hops");
    int tests =
        ManualPage.read("docs/internals/guarantee-tests.md").find("`\\w+Test\\.\\w+`").size();
    assertTrue(tests > 15, tests + " tests are named");
  }

  @Test
  void lines_areWrapped() throws IOException {
    List<String> tooLong = new ArrayList<>();
    for (ManualPage page : ManualPage.all()) {
      page.text()
          .lines()
          .filter(line -> !line.startsWith("|") && line.length() > MAX_LINE_LENGTH)
          .forEach(line -> tooLong.add(page + ": " + line));
    }
    assertEquals(List.of(), tooLong);
  }

  private static boolean exists(String className, String method) throws Exception {
    for (Path file : sources.getOrDefault(className, List.of())) {
      // The tests of other modules are not on this class path.
      if (file.toString().contains("/src/test/")
          ? Files.readString(file).contains("void " + method + "(")
          : declares(file, method)) {
        return true;
      }
    }
    return false;
  }

  private static boolean declares(Path source, String method) throws ClassNotFoundException {
    String name = source.toString().replaceAll(".*/src/main/java/|\\.java$", "").replace('/', '.');
    Class<?> type = Class.forName(name, false, ManualTest.class.getClassLoader());
    return Arrays.stream(type.getDeclaredMethods()).anyMatch(m -> m.getName().equals(method));
  }
}
