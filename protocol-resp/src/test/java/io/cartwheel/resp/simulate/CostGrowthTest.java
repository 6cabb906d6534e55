package io.cartwheel.resp.simulate;

import static io.cartwheel.cluster.ring.Consistency.EVENTUAL;
import static io.cartwheel.cluster.ring.Consistency.LINEARIZABLE;
import static io.cartwheel.cluster.ring.Consistency.TRANSACTIONAL;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.simulate.GrowthRig.Count;
import io.cartwheel.resp.simulate.GrowthTrial.Mode;
import io.cartwheel.resp.simulate.GrowthTrial.Place;
import io.cartwheel.resp.simulate.GrowthTrial.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** No data command's cost grows faster with its key than in Redis, apart from a logarithm. */
@Tag("simulation")
@Tag("slow")
class CostGrowthTest {
  /** Selects trials by a regular expression, such as {@code hash/HGET .*}, and prints counts. */
  private static final String TRIALS = System.getProperty("cartwheel.cases", "");

  /** The sizes are this, and 10, 100 and 1,000 times as much. */
  private static final int BASE = Integer.getInteger("cartwheel.base", 5);

  /** The logarithm of 5,000 is 2.2 times that of 50. */
  private static final double LOGARITHM = 2.2;

  @TempDir Path directory;

  @Test
  void everyDataCommand_hasACase() throws IOException {
    List<String> covered = GrowthCase.readAll().stream().map(one -> one.spec().name()).toList();
    assertEquals(
        List.of(),
        GrowthCase.COMMANDS.all().stream()
            .flatMap(spec ->
                spec.subcommands().isEmpty() ? Stream.of(spec) : spec.subcommands().stream())
            .filter(CostGrowthTest::isDataCommand)
            .map(CommandSpec::name)
            .filter(name -> !covered.contains(name))
            .toList(),
        "commands without a line in cost-growth.txt");
  }

  /** Sharded pub/sub names channels as keys, and RING is for operators. */
  private static boolean isDataCommand(CommandSpec spec) {
    return (spec.hasKeys() || spec.aclCategories().contains("keyspace"))
        && !spec.has("admin")
        && !spec.has("pubsub")
        && !spec.name().startsWith("ring|")
        && !spec.name().endsWith("|help");
  }

  @Test
  void manual_listsExactlyTheExceptions() throws IOException {
    assertEquals(
        Stream.of(Cliff.values()).map(Cliff::row).toList(),
        tableUnder("## Costs that grow faster than in Redis"));
    assertEquals(
        Stream.of(GatewayCliff.values()).map(GatewayCliff::row).toList(),
        tableUnder("## Transactional keys at gateways"));
  }

  private static List<String> tableUnder(String heading) throws IOException {
    return Files.readAllLines(Path.of("../docs/using/limits.md")).stream()
        .dropWhile(line -> !line.equals(heading))
        .dropWhile(line -> !line.startsWith("|---"))
        .skip(1)
        .takeWhile(line -> line.startsWith("|"))
        .toList();
  }

  @TestFactory
  Stream<DynamicTest> costs_growNoFasterThanInRedis() throws IOException {
    return GrowthCase.readAll().stream()
        .flatMap(CostGrowthTest::trialsOf)
        .filter(trial -> TRIALS.isEmpty() || trial.toString().matches(TRIALS))
        .sorted(Comparator.comparing(trial -> trial.subject().destroys()))
        .collect(groupingBy(CostGrowthTest::groupOf, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(group -> DynamicTest.dynamicTest(group.getKey(), () -> check(group.getValue())));
  }

  /**
   * Linear commands have clusters of their own, since their aftermath outweighs a cheap command.
   */
  private static String groupOf(GrowthTrial trial) {
    return "%s at %s%s%s"
        .formatted(
            trial.subject().section().name(),
            trial.route().level().word(),
            trial.route().place() == Place.GATEWAY ? ", at a gateway" : "",
            trial.mayBeLinear() ? ", linear" : "");
  }

  private static Stream<GrowthTrial> trialsOf(GrowthCase subject) {
    List<GrowthTrial> trials = new ArrayList<>();
    Route plain = new Route(EVENTUAL, Mode.ALONE, Place.OWNER);
    if (Cliff.mayBeLinear(subject, plain)) {
      if (Tier.isLong()) {
        trials.add(new GrowthTrial(subject, plain, BASE, 100 * BASE));
      }
      int large = (Tier.isLong() ? 100 : 10) * BASE;
      for (Mode mode : List.of(Mode.ALONE, Mode.MULTI, Mode.SCRIPT)) {
        trials.add(
            new GrowthTrial(
                subject, new Route(EVENTUAL, mode, Place.NON_OWNER), large, 10 * large));
        if (Tier.isLong()) {
          trials.add(new GrowthTrial(subject, Route.atGateway(mode), large, 10 * large));
        }
      }
    } else {
      routes(subject)
          .forEach(route -> trials.add(new GrowthTrial(subject, route, 10 * BASE, 1_000 * BASE)));
    }
    return trials.stream().filter(GrowthTrial::isPossible);
  }

  private static List<Route> routes(GrowthCase subject) {
    List<Route> routes = new ArrayList<>();
    routes.add(new Route(EVENTUAL, Mode.ALONE, Place.NON_OWNER));
    if (Tier.isLong() || !subject.destroys()) {
      routes.add(new Route(EVENTUAL, Mode.ALONE, Place.OWNER));
      routes.add(new Route(EVENTUAL, Mode.SCRIPT, Place.NON_OWNER));
    }
    Route transactional = new Route(TRANSACTIONAL, Mode.ALONE, Place.NON_OWNER);
    if (Tier.isLong() || Cliff.usesSingleBlocks(subject, transactional)) {
      routes.add(transactional);
    }
    if (Tier.isLong()) {
      routes.add(new Route(EVENTUAL, Mode.MULTI, Place.NON_OWNER));
      routes.add(new Route(EVENTUAL, Mode.ACROSS_SLOTS, Place.NON_OWNER));
      routes.add(Route.atGateway(Mode.ALONE));
      routes.add(Route.atGateway(Mode.MULTI));
      routes.add(Route.atGateway(Mode.SCRIPT));
      routes.add(new Route(LINEARIZABLE, Mode.ALONE, Place.OWNER));
      routes.add(new Route(LINEARIZABLE, Mode.ALONE, Place.NON_OWNER));
    }
    return routes;
  }

  /** The trials share their section and level, and so one cluster for each size. */
  private void check(List<GrowthTrial> trials) {
    Map<Integer, List<GrowthTrial>> bySize = new TreeMap<>();
    for (GrowthTrial trial : trials) {
      bySize.computeIfAbsent(trial.smallSize(), size -> new ArrayList<>()).add(trial);
      bySize.computeIfAbsent(trial.largeSize(), size -> new ArrayList<>()).add(trial);
    }
    GrowthTrial first = trials.get(0);
    Map<GrowthTrial, Map<Count, Long>> whenSmall = new HashMap<>();
    List<String> violations = new ArrayList<>();
    bySize.forEach((size, ofSize) -> {
      try (GrowthRig rig =
          new GrowthRig(first.subject().section(), size, first.route().level(), directory)) {
        if (first.route().place() == Place.GATEWAY) {
          rig.addGateway(TestSettings.LIMITS);
        }
        for (GrowthTrial trial : ofSize) {
          try {
            Map<Count, Long> counts = measure(rig, trial, size);
            if (size == trial.smallSize()) {
              whenSmall.put(trial, counts);
            } else if (whenSmall.containsKey(trial)) {
              violations.addAll(violations(trial, whenSmall.get(trial), counts));
            }
          } catch (GrowthRig.WrongReply wrong) {
            violations.add(trial + " at size " + size + ": " + wrong.getMessage());
          }
        }
      }
    });
    violations.forEach(line -> System.out.println("Cliff: " + line));
    assertTrue(
        violations.isEmpty(), () -> violations.size() + " cliffs, the first: " + violations.get(0));
  }

  /**
   * A first run fills the caches and loads classes, and a median keeps the nodes' timers out.
   * Neither matters beside the work of a linear command on a large key.
   */
  private static Map<Count, Long> measure(GrowthRig rig, GrowthTrial trial, int size) {
    GrowthCase subject = trial.subject();
    boolean warmsUp = !subject.destroys() && !(subject.isLinear() && size == trial.largeSize());
    return rig.measure(trial, warmsUp ? 1 : 0, trial.mayBeLinear() ? 1 : 5);
  }

  private static List<String> violations(
      GrowthTrial trial, Map<Count, Long> small, Map<Count, Long> large) {
    if (!TRIALS.isEmpty()) {
      System.out.println(trial + "\n  " + small + "\n  " + large);
    }
    boolean isLinear = trial.mayBeLinear();
    List<String> grown = new ArrayList<>();
    for (Count count : Count.values()) {
      if (count == Count.ROUNDS && trial.route().place() != Place.GATEWAY) {
        continue;
      }
      long before = Objects.requireNonNull(small.get(count));
      long after = Objects.requireNonNull(large.get(count));
      double expected =
          isLinear
              ? ((double) before / trial.smallSize() + count.elementAllowance) * trial.largeSize()
              : before;
      if (after > LOGARITHM * expected + count.allowance) {
        grown.add(count + " " + before + " -> " + after);
      }
    }
    return grown.isEmpty() ? List.of() : List.of(trial + ": " + String.join(", ", grown));
  }
}
