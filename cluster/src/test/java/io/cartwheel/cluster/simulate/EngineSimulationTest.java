package io.cartwheel.cluster.simulate;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.Tier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The faults that the simulator knows of disks, with each storage engine behind the logs of the
 * machines: whatever a process finds there must be what was written, to the last row.
 */
@Tag("simulation")
@Tag("long")
class EngineSimulationTest {
  private static final long SEEDS = Tier.size(3, 20, 200);

  @BeforeAll
  static void silence() {
    SimulationTest.silence();
  }

  @AfterAll
  static void speak() {
    SimulationTest.speak();
  }

  @ParameterizedTest
  @ValueSource(strings = {"rocksdb", "bdb", "mvstore", "jdbc", "memory-log"})
  void everyEngineKeepsWhatTheLogGaveIt(String engine) throws InterruptedException {
    new Seeds(Plan.Given.NOTHING, engine, false, Run.SILENT)
        .run(
            Tier.firstSeed(0),
            Tier.firstSeed(0) + SEEDS - 1,
            report -> {
              assertNull(report.failure(), report::toString);
              return true;
            });
  }
}
