package io.cartwheel.cluster.simulate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.cartwheel.cluster.kit.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class MutantTest {
  private static final Path ROOT = Path.of("..");

  static Stream<Named<Mutant>> mutants() {
    return Mutant.all(Mutants.directory(ROOT)).stream().map(one -> Named.of(one.name(), one));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_appliesToTheSources(Mutant mutant) throws IOException {
    assertTrue(mutant.breaks().endsWith("."), mutant.breaks());
    assertTrue(Files.exists(new TestSources(ROOT).fileOf(mutant.catcher())), mutant.catcher());
    if (mutant.test() != null) {
      assertDoesNotThrow(selectMethod(TestRunner.fullName(mutant.test()))::getJavaMethod);
    }
    var sources = mutant.applied(ROOT);
    assertTrue(!sources.isEmpty());
    for (String path : sources.keySet()) {
      assertNotEquals(Files.readString(ROOT.resolve(path)), sources.get(path));
    }
  }

  @Test
  @Tag("slow")
  void everyMutant_compiles(@TempDir Path classes) throws IOException {
    List<Mutant> all = mutants().map(Named::getPayload).toList();

    assertFalse(all.isEmpty());
    assertEquals("", String.join("\n", MutantCompiler.problems(ROOT, all, classes)));
  }

  @Test
  @Tag("slow")
  void mutantThatAppliesButDoesNotCompile_isReported(@TempDir Path root, @TempDir Path classes)
      throws IOException {
    Files.writeString(root.resolve("A.java"), "class A {\n  Object a = null;\n}\n");
    List<Mutant> mutants =
        List.of(
            assigning("adds-a-class", "null; } class Added {"),
            assigning("uses-that-class", "new Added();"),
            assigning("uses-the-class-path", Mutant.class.getName() + ".class;"));

    List<String> problems = MutantCompiler.problems(root, mutants, classes);

    assertEquals(1, problems.size(), problems.toString());
    assertTrue(
        problems.get(0).matches("(?s)uses-that-class does not compile: .*A.java:2: .*Added.*"),
        problems.get(0));
  }

  private static Mutant assigning(String name, String value) {
    List<Mutant.Hunk> hunks = List.of(new Mutant.Hunk("null;", value));
    return new Mutant(name, "nothing.", List.of(), new TreeMap<>(Map.of("A.java", hunks)));
  }

  @Tag("long")
  @Tag("mutants")
  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_isCaught(Mutant mutant) throws InterruptedException {
    Mutants mutants = new Mutants(ROOT);
    assumeTrue(Tier.isRelease() || mutants.hasChanged(mutant), "unchanged since it was caught");

    Optional<Mutants.Failure> failure = mutants.search(mutant);

    assertTrue(failure.isPresent(), mutant.name() + " survives: " + mutant.breaks());
    System.out.println(mutant.name() + " is caught by " + failure.get());
  }

  @Test
  void recordedSeeds_areReadAgain_whileTheirMutantsExist(@TempDir Path directory)
      throws IOException {
    Files.write(directory.resolve("kept.patch"), List.of("# breaks nothing."));
    MutantSeeds written = new MutantSeeds(directory);
    written.put("kept", "0a", 7L);
    written.put("deleted", "0b", 8L);

    MutantSeeds read = new MutantSeeds(directory);

    assertEquals(7L, read.get("kept"));
    assertTrue(read.wasCaught("kept", "0a"));
    assertFalse(read.wasCaught("kept", "0b"));
    assertNull(read.get("deleted"));
  }

  @Test
  void checksum_changesWithTheOracleAndTheOptions_butNotWithOtherTests(@TempDir Path root)
      throws IOException {
    writeTestClass(root, "io.a.CatchTest", "new Workload();");
    writeTestClass(root, "io.a.Workload", "import static io.b.Judge.check; CatchTest owner;");
    writeTestClass(root, "io.b.Judge", "strict");
    String caught = checksum(root, "io.a.CatchTest#one");

    writeTestClass(root, "io.a.OtherTest", "new Workload();");
    assertEquals(caught, checksum(root, "io.a.CatchTest#one"));
    assertNotEquals(caught, checksum(root, "io.a.CatchTest#two"));
    writeTestClass(root, "io.b.Judge", "lenient");
    assertNotEquals(caught, checksum(root, "io.a.CatchTest#one"));
  }

  @Test
  void sourcesOfTheSimulator_includeItsOraclesAndExcuses() {
    var sources = new TestSources(ROOT).reachableFrom(Simulate.class.getName());

    for (Class<?> part : List.of(Oracle.class, VersionOracle.class, Excuse.class)) {
      assertTrue(sources.containsKey(part.getName()), part.getName());
    }
  }

  private static String checksum(Path root, String test) {
    return new Mutant("any", "nothing.", List.of("--test", test), new TreeMap<>()).checksum(root);
  }

  private static void writeTestClass(Path root, String name, String source) throws IOException {
    Path file = new TestSources(root).fileOf(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, source);
  }

  @Test
  void hunk_isFoundByItsLines_andMustStandThereOnce(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("A.java"), "one\ntwo\nthree\n");
    Files.createDirectories(Mutants.directory(root));
    Files.write(
        Mutants.directory(root).resolve("two.patch"),
        List.of("# breaks two.", "--- A.java", "+++ A.java", "@@", " one", "-two", "+2"));
    Mutant mutant = Mutant.all(Mutants.directory(root)).get(0);
    assertEquals("one\n2\nthree\n", mutant.applied(root).get("A.java"));
    Files.writeString(root.resolve("A.java"), "one\ntwo\none\ntwo\n");
    assertThrows(IllegalStateException.class, () -> mutant.applied(root));
    Files.writeString(root.resolve("A.java"), "one\nthree\n");
    assertThrows(IllegalStateException.class, () -> mutant.applied(root));
  }
}
