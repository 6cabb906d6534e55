package io.cartwheel.cluster.simulate;

import io.cartwheel.storage.StorageEngines;
import io.cartwheel.storage.StorageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * Runs seeds and prints a line for each. Every seed is run twice and must leave the same trace.
 * Exit codes: 0 all passed, 1 some failed, 2 wrong usage.
 */
@Command(
    sortOptions = false,
    separator = " ",
    synopsisHeading = "",
    customSynopsis = {
      "usage: deploy/bin/simulate [OPTION ...]",
      "       deploy/bin/simulate mutants [--seeds FROM..TO] [--record] [NAME ...]",
      "       deploy/bin/simulate claim"
    },
    footer =
        """

        mutants  applies each patch in cluster/src/test/mutants, and demands that a seed fails; tries
                 the seed in seeds.properties there first, and then searches
        claim    prints how evenly the load lies on the nodes, by the way the ring is given out, with
                 Dynamo's three strategies
        """)
public final class Simulate {
  private static final long DEFAULT_SEEDS = 200;
  private static final int MAX_NODES = 20;
  private static final int MAX_STEPS = 1_000_000;
  private static final int HELP_COLUMNS = 110;

  private long from;
  private long to;
  private final Set<Fault> faults = EnumSet.noneOf(Fault.class);

  @Option(names = "--seed", paramLabel = "S", description = "runs one seed")
  private Long seed;

  @Option(
      names = "--seeds",
      paramLabel = "FROM..TO",
      description = "runs these and all between; 0..199 by default, 0..4999 for mutants")
  private String range;

  @Option(names = "--nodes", paramLabel = "N", description = "how many nodes, else drawn")
  private int nodes;

  @Option(
      names = "--steps",
      paramLabel = "M",
      description = "how many requests of clients, else 220, or 140 to collections")
  private int steps;

  @Option(
      names = "--faults",
      paramLabel = "F",
      split = ",",
      description = "injects these faults, such as slow-link,kill, instead of drawing some")
  private List<String> faultLabels = List.of();

  @Option(
      names = "--engine",
      paramLabel = "E",
      description =
          "storage engine behind the logs of the machines, with real files; else all is in"
              + " memory")
  private String engine = Backing.IN_MEMORY;

  @Option(
      names = "--moves",
      description = "partitions move in all runs but calm ones, else in one of five")
  private boolean moves;

  @Option(
      names = "--collections",
      description =
          "clients work on collections in all runs, else in one of five; with seeds that"
              + " end in 3 they always work on counters")
  private boolean collections;

  @Option(
      names = "--transactions",
      description = "clients run transactions across slots in all runs, else in one of five")
  private boolean transactions;

  @Option(
      names = "--gateways",
      description =
          "transactional keys, gateways on the members' machines, and power losses of one, several"
              + " and all machines; fsync is everysec for even seeds, and always for odd ones")
  private boolean gateways;

  @Option(
      names = "--keyspaces",
      description = "n, r and w change, and keyspaces come and go, besides the faults")
  private boolean keyspaces;

  @Option(
      names = "--lasting",
      description =
          "ends each run with a fault of one node that stays; the others must make progress")
  private boolean lasting;

  @Option(
      names = "--caches",
      description = "further clients overfill a cache; not with --keyspaces or --upgrades")
  private boolean caches;

  @Option(
      names = "--upgrades",
      description =
          "nodes are upgraded and rolled back, and the upgrade is finalized, besides the"
              + " faults")
  private boolean upgrades;

  @Option(
      names = "--once",
      description = "runs each once, else twice, to see that it does the same")
  private boolean once;

  @Option(names = "--first", description = "ends with the first that fails")
  private boolean first;

  @Option(names = "--log", description = "prints what happens; only with --seed")
  private boolean logs;

  @Option(
      names = "--record",
      description = "writes the seeds that caught the mutants to seeds.properties")
  private boolean records;

  @Option(
      names = {"-h", "--help"},
      description = "prints this")
  private boolean help;

  /** Names of mutants to be run. */
  @Parameters(hidden = true)
  private List<String> names = List.of();

  private Simulate() {}

  /** See {@code deploy/bin/simulate --help}. */
  public static void main(String[] arguments) throws InterruptedException {
    List<String> words = List.of(arguments);
    if (words.equals(List.of("claim"))) {
      ClaimTable.print();
      return;
    }
    boolean runsMutants = words.indexOf("mutants") == 0;
    Simulate simulate = new Simulate();
    simulate.to = (runsMutants ? Mutants.DEFAULT_SEEDS : DEFAULT_SEEDS) - 1;
    CommandLine commandLine =
        new CommandLine(simulate)
            .setOverwrittenOptionsAllowed(true)
            .setUsageHelpWidth(HELP_COLUMNS);
    try {
      commandLine.parseArgs(words.stream().skip(runsMutants ? 1 : 0).toArray(String[]::new));
      if (simulate.help) {
        commandLine.usage(System.out);
        return;
      }
      simulate.readValues();
      simulate.checkCombination(runsMutants);
      boolean passed = runsMutants ? simulate.runMutants() : simulate.runAll();
      System.exit(passed ? 0 : 1);
    } catch (ParameterException | IllegalArgumentException wrong) {
      System.err.println("cartwheel: " + wrong.getMessage() + "; see --help");
      System.exit(2);
    }
  }

  private void checkCombination(boolean runsMutants) {
    if (!runsMutants && !names.isEmpty()) {
      throw new IllegalArgumentException("unknown option '" + names.getFirst() + "'");
    }
    if (logs && from != to) {
      throw new IllegalArgumentException("--log goes with --seed only");
    }
    if (caches && (keyspaces || upgrades)) {
      throw new IllegalArgumentException("--caches goes without --keyspaces and --upgrades");
    }
    if (gateways && (keyspaces || caches || collections)) {
      throw new IllegalArgumentException(
          "--gateways goes without --keyspaces, --caches and --collections");
    }
    if (gateways && nodes != 0) {
      requireWithin("--nodes", nodes, GatewayPlans.MIN_NODES, MAX_NODES);
    }
    if (!gateways && faults.stream().anyMatch(Fault::isOfGateways)) {
      throw new IllegalArgumentException("crash-many and crash-all go with --gateways only");
    }
    if (records && !runsMutants) {
      throw new IllegalArgumentException("--record goes with mutants only");
    }
    if (moves && !faults.isEmpty()) {
      throw new IllegalArgumentException("--moves draws its own faults; leave out --faults");
    }
  }

  private void readValues() {
    if (seed != null) {
      from = seed;
      to = seed;
    } else if (range != null) {
      String[] ends = range.split("\\.\\.", -1);
      if (ends.length != 2) {
        throw new IllegalArgumentException("--seeds '" + range + "': FROM..TO, like 0..199");
      }
      from = Long.parseLong(ends[0]);
      to = Long.parseLong(ends[1]);
      requireWithin("--seeds", to, from, Long.MAX_VALUE - 1);
    }
    requireWithin("--nodes", nodes, 0, MAX_NODES);
    requireWithin("--steps", steps, 0, MAX_STEPS);
    faultLabels.stream().map(Simulate::fault).forEach(faults::add);
    try {
      if (!engine.equals(Backing.IN_MEMORY) && !StorageEngines.provider(null, engine).isDurable()) {
        throw new IllegalArgumentException("--engine " + engine + ": it forgets all by itself");
      }
    } catch (StorageException unknown) {
      throw new IllegalArgumentException(unknown.getMessage(), unknown);
    }
  }

  private static Fault fault(String label) {
    return Plan.injectable().stream()
        .filter(fault -> fault.label().equals(label))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--faults '" + label + "': some of " + labels(Plan.injectable())));
  }

  private static String labels(Set<Fault> some) {
    return some.stream().map(Fault::label).collect(Collectors.joining(","));
  }

  private static void requireWithin(String option, long value, long least, long most) {
    if (value < least || value > most) {
      throw new IllegalArgumentException(
          option + " '" + value + "': from " + least + " to " + most);
    }
  }

  private boolean runMutants() throws InterruptedException {
    Path home = Path.of(System.getProperty("cartwheel.home", "."));
    return new Mutants(home, from, to).run(names, records);
  }

  private boolean runAll() throws InterruptedException {
    Seeds.silence();
    Fault.Counts reached = new Fault.Counts();
    Excuse.Counts excused = new Excuse.Counts();
    List<Report> failed = new ArrayList<>();
    long begunNanos = System.nanoTime();
    Seeds seeds =
        new Seeds(
            new Plan.Given(nodes, steps, moves, collections, transactions, faults),
            engine,
            !once,
            logs ? System.out::println : Run.SILENT,
            changes());
    seeds.run(
        from,
        to,
        report -> {
          System.out.println(report);
          reached.addAll(report.counts());
          excused.addAll(report.excuses());
          if (!report.passed()) {
            failed.add(report);
            System.out.println("repeat: " + repeat(report));
          }
          return report.passed() || !first;
        });
    System.out.printf(
        "%d seeds, %d failed, %.1f s; reached: %s; excused: %s%n",
        to - from + 1, failed.size(), (System.nanoTime() - begunNanos) / 1e9, reached, excused);
    failed.stream().limit(10).forEach(report -> System.out.println("failed: " + repeat(report)));
    return failed.isEmpty();
  }

  private Set<Change> changes() {
    return Stream.of(Change.values())
        .filter(change ->
            switch (change) {
              case KEYSPACES -> keyspaces;
              case LASTING_FAULT -> lasting;
              case CACHES -> caches;
              case UPGRADES -> upgrades;
              case GATEWAYS -> gateways;
            })
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(Change.class)));
  }

  private String repeat(Report report) {
    return "deploy/bin/simulate --seed "
        + report.plan().seed()
        + (nodes == 0 ? "" : " --nodes " + nodes)
        + (steps == 0 ? "" : " --steps " + steps)
        + (moves ? " --moves" : "")
        + (keyspaces ? " --keyspaces" : "")
        + (upgrades ? " --upgrades" : "")
        + (gateways ? " --gateways" : "")
        + (caches ? " --caches" : "")
        + (lasting ? " --lasting" : "")
        + (collections ? " --collections" : "")
        + (transactions ? " --transactions" : "")
        + (faults.isEmpty() ? "" : " --faults " + labels(faults))
        + (engine.equals(Backing.IN_MEMORY) ? "" : " --engine " + engine);
  }
}
