package io.cartwheel.conformance.migration;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.cartwheel.cluster.simulate.Mutant;
import io.cartwheel.cluster.simulate.MutantCompiler;
import io.cartwheel.cluster.simulate.Mutants;
import io.cartwheel.conformance.kit.RealRedis;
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
import org.opentest4j.AssertionFailedError;

/**
 * Shows that the tests of the export can fail. Each patch in {@code src/test/mutants} that is not
 * for the carry simulation names a test that runs the export in its own process, where the patched
 * classes are.
 */
@Tag("migration")
@NullMarked
class MigrationMutantTest {
  private static final Path ROOT = Path.of("..");

  static Stream<Named<Mutant>> mutants() {
    return Mutant.all(Path.of("src/test/mutants")).stream()
        .filter(one -> !one.options().get(1).contains(".carry."))
        .map(one -> Named.of(one.name(), one));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void everyMutant_appliesToTheSources(Mutant mutant) {
    assertFalse(mutant.applied(ROOT).isEmpty());
    assertDoesNotThrow(selectMethod(mutant.options().get(1))::getJavaMethod);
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
  void everyMutant_isCaughtByItsTest(Mutant mutant) throws InterruptedException {
    assumeTrue(RealRedis.isInstalled(), "redis-server is not installed");

    String reason =
        new Mutants(ROOT).search(mutant).map(Mutants.Failure::reason).orElse("it survives");

    assertTrue(
        reason.startsWith(AssertionFailedError.class.getName()), mutant.name() + ": " + reason);
    System.out.println(mutant.name() + " is caught by " + reason);
  }
}
