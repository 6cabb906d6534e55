package io.cartwheel.conformance.carry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.simulate.Mutant;
import io.cartwheel.cluster.simulate.MutantCompiler;
import io.cartwheel.cluster.simulate.Mutants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that {@link CarrySimulationTest} finds its faults in {@code src/test/mutants}. */
@NullMarked
@Tag("mutants")
class CarryMutantTest {
  private static final Path ROOT = Path.of("..");

  static Stream<Named<Mutant>> mutants() {
    return Mutant.all(Path.of("src/test/mutants")).stream()
        .filter(one -> one.options().get(1).contains(".carry."))
        .map(one -> Named.of(one.name(), one));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_appliesToTheSources(Mutant mutant) {
    assertFalse(mutant.applied(ROOT).isEmpty());
  }

  @Test
  @Tag("slow")
  void everyMutant_compiles(@TempDir Path classes) throws IOException {
    List<Mutant> all = mutants().map(Named::getPayload).toList();

    assertFalse(all.isEmpty());
    assertEquals("", String.join("\n", MutantCompiler.problems(ROOT, all, classes)));
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_isCaughtByTheOracle(Mutant mutant) throws InterruptedException {
    String reason =
        new Mutants(ROOT).search(mutant).map(Mutants.Failure::reason).orElse("it survives");

    assertTrue(reason.startsWith(AssertionError.class.getName()), mutant.name() + ": " + reason);
    System.out.println(mutant.name() + " is caught by " + reason);
  }
}
