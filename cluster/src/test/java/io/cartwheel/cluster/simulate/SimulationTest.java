package io.cartwheel.cluster.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.cartwheel.cluster.kit.Tier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("simulation")
class SimulationTest {
  private static final long SEEDS = Tier.size(100, 500, 2_000);

  /** The first seeds run twice, to see that a run is deterministic. */
  private static final long REPEATED_SEEDS = Tier.size(10, 50, 2_000);

  private static final long FIRST = Tier.firstSeed(0);

  private static final Logger LOG = (Logger) LoggerFactory.getLogger("io.cartwheel");
  private static Level levelBefore;

  @BeforeAll
  static void silence() {
    levelBefore = LOG.getLevel();
    LOG.setLevel(Level.OFF);
  }

  @AfterAll
  static void speak() {
    LOG.setLevel(levelBefore);
  }

  @Test
  void aFewSeeds_keepAllPromises() {
    Seeds seeds = new Seeds(Plan.Given.NOTHING, Backing.IN_MEMORY, false, Run.SILENT);
    for (long seed = FIRST; seed < FIRST + 10; seed++) {
      assertNull(seeds.one(seed).failure(), "repeat by deploy/bin/simulate --seed " + seed);
    }
  }

  /** Whether every promise is kept under all faults, and every fault is reached. */
  @Test
  @Tag("slow")
  void fixedSeeds_keepAllPromises() throws InterruptedException {
    Fault.Counts reached = new Fault.Counts();
    Excuse.Counts excused = new Excuse.Counts();
    List<Report> failed = new ArrayList<>();
    Predicate<Report> collect =
        report -> {
          reached.addAll(report.counts());
          excused.addAll(report.excuses());
          if (!report.passed()) {
            failed.add(report);
          }
          return true;
        };
    // The lasting fault makes a run half as long again, so few of CI's seeds have one.
    Set<Change> lasting = Set.of(Change.LASTING_FAULT);
    Set<Change> ofTheRest = Tier.isLong() ? lasting : Set.of();
    new Seeds(Plan.Given.NOTHING, Backing.IN_MEMORY, true, Run.SILENT, lasting)
        .run(FIRST, FIRST + REPEATED_SEEDS - 1, collect);
    new Seeds(Plan.Given.NOTHING, Backing.IN_MEMORY, false, Run.SILENT, ofTheRest)
        .run(FIRST + REPEATED_SEEDS, FIRST + SEEDS - 1, collect);
    // A busy coordinator is not replaced, so few seeds repeat a write of elements.
    for (long seed = FIRST + SEEDS;
        reached.of(Fault.ELEMENTS_RETRIED) == 0 && seed < FIRST + 20 * SEEDS;
        seed++) {
      if (Plan.draw(seed, Plan.Given.NOTHING).collections()) {
        new Seeds(Plan.Given.NOTHING, Backing.IN_MEMORY, false, Run.SILENT)
            .run(seed, seed, collect);
      }
    }
    System.out.println(
        SEEDS + " seeds from " + FIRST + "; reached: " + reached + "; excused: " + excused);
    assertTrue(
        failed.isEmpty(),
        () ->
            failed.size()
                + " failed; repeat the first by deploy/bin/simulate --lasting --seed "
                + failed.get(0).plan().seed()
                + "\n"
                + failed.get(0));
    for (Fault fault : Fault.values()) {
      boolean isTooRare =
          fault == Fault.EXECUTED_LATE || (fault == Fault.REMOVED && !Tier.isRelease());
      assertTrue(
          reached.of(fault) > 0 || isTooRare || fault.isOfUpgrades() || fault.isOfGateways(),
          fault.label() + " was never reached");
    }
  }

  /** Eight seeds in a row have each scope of faults with each {@code fsync}. */
  @Test
  @Tag("slow")
  void gatewaysAndPowerLosses_keepAllPromises() throws InterruptedException {
    Fault.Counts reached = new Fault.Counts();
    new Seeds(Plan.Given.NOTHING, Backing.IN_MEMORY, false, Run.SILENT, Set.of(Change.GATEWAYS))
        .run(
            FIRST,
            FIRST + Tier.size(16, 120, 504) - 1,
            report -> {
              assertNull(
                  report.failure(),
                  "repeat by deploy/bin/simulate --gateways --seed " + report.plan().seed());
              reached.addAll(report.counts());
              return true;
            });
    for (Fault fault : Fault.values()) {
      boolean isDue = fault.isOfGateways() || fault == Fault.CRASH || fault == Fault.LOST_TAIL;
      assertTrue(reached.of(fault) > 0 || !isDue, fault.label() + " was never reached");
    }
  }

  @Test
  @Tag("long")
  void changesOfKeyspaces_keepAllPromises() throws InterruptedException {
    runWith(Change.KEYSPACES, "--keyspaces");
  }

  @Test
  @Tag("long")
  void caches_keepTheirLimits_andAllPromisesOfOtherKeys() throws InterruptedException {
    runWith(Change.CACHES, "--caches");
  }

  private static void runWith(Change change, String option) throws InterruptedException {
    new Seeds(Plan.Given.NOTHING, Backing.IN_MEMORY, false, Run.SILENT, Set.of(change))
        .run(
            FIRST,
            FIRST + Tier.size(10, 50, 200) - 1,
            report -> {
              assertNull(
                  report.failure(),
                  "repeat by deploy/bin/simulate " + option + " --seed " + report.plan().seed());
              return true;
            });
  }

  @Test
  @Tag("long")
  @Tag("safety")
  void mixedVersions_keepAllPromises() throws InterruptedException {
    Fault.Counts reached = new Fault.Counts();
    new Seeds(Plan.Given.NOTHING, Backing.IN_MEMORY, false, Run.SILENT, Set.of(Change.UPGRADES))
        .run(
            FIRST,
            FIRST + Tier.size(20, 50, 200) - 1,
            report -> {
              assertNull(
                  report.failure(),
                  "repeat by deploy/bin/simulate --upgrades --seed " + report.plan().seed());
              reached.addAll(report.counts());
              return true;
            });
    for (Fault fault : Fault.values()) {
      assertTrue(
          reached.of(fault) > 0 || !fault.isOfUpgrades(), fault.label() + " was never reached");
    }
  }

  /** So few plain seeds remove a node that any change could leave a run without one. */
  @Test
  @Tag("long")
  @Tag("safety")
  void removalOfADeadNode_keepsAllPromises() {
    Seeds moves = new Seeds(new Plan.Given(0, 0, true), Backing.IN_MEMORY, false, Run.SILENT);
    for (long seed = 0; seed < 2_000; seed++) {
      if (Plan.draw(seed, moves.given()).has(Fault.REMOVED)) {
        Report report = moves.one(seed);
        assertNull(report.failure(), "repeat by deploy/bin/simulate --moves --seed " + seed);
        if (report.counts().of(Fault.REMOVED) > 0) {
          System.out.println("a node is removed with seed " + seed);
          return;
        }
      }
    }
    fail("no seed has removed a node");
  }

  @Test
  void seedsDiffer() {
    Plan.Given small = new Plan.Given(3, 20, false);
    Report one = Run.of(Plan.draw(1, small), Backing.IN_MEMORY, Run.SILENT);
    Report other = Run.of(Plan.draw(2, small), Backing.IN_MEMORY, Run.SILENT);
    assertNotEquals(one.trace(), other.trace());
  }

  @Test
  void oneNodeAloneKeepsItsPromises() {
    for (long seed = 0; seed < 10; seed++) {
      Report report =
          new Seeds(new Plan.Given(1, 60, false), Backing.IN_MEMORY, true, Run.SILENT).one(seed);
      assertNull(report.failure(), report.toString());
      assertEquals(1, report.plan().nodes());
    }
  }
}
