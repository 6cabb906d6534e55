package io.cartwheel.conformance.carry;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.simulate.Mutant;
import io.cartwheel.cluster.simulate.Mutants;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that {@link CarrySimulationTest} finds each fault in {@code src/test/mutants}. */
@NullMarked
@Tag("mutants")
class CarryMutantTest {
  private static final Path ROOT = Path.of("..");

  static Stream<Named<Mutant>> mutants() {
    return Mutant.all(Path.of("src/test/mutants")).stream().map(one -> Named.of(one.name(), one));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_appliesToTheSources(Mutant mutant) {
    assertFalse(mutant.applied(ROOT).isEmpty());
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
