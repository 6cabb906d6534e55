package io.cartwheel.cluster.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.cluster.kit.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
    var sources = mutant.applied(ROOT);
    assertTrue(!sources.isEmpty());
    for (String path : sources.keySet()) {
      assertNotEquals(Files.readString(ROOT.resolve(path)), sources.get(path));
    }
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
