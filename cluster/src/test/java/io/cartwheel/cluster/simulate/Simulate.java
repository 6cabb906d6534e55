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

/**
 * Runs seeds and prints a line for each. Every seed is run twice and must leave the same trace.
 * Exit codes: 0 all passed, 1 some failed, 2 wrong usage.
 */
public final class Simulate {
  private static final String USAGE =
      """
      usage: deploy/bin/simulate [--seed S | --seeds FROM..TO] [--nodes N] [--steps M] [--moves] \
      [--collections] [--transactions] [--keyspaces] [--upgrades] [--faults F,...]
      [--caches] [--lasting] [--once] [--first] [--engine E] [--log]
             deploy/bin/simulate mutants [--seeds FROM..TO] [--record] [NAME...]
             deploy/bin/simulate claim\
      """;

  private static final String HELP =
      USAGE
          + """

            --seed S          runs one seed
            --seeds FROM..TO  runs these and all between; 0..199 by default, 0..4999 for mutants
            --nodes N         how many nodes, else drawn
            --steps M         how many requests of clients, else 220, or 140 to collections
            --moves           partitions move in all runs but calm ones, else in one of five
            --collections     clients work on collections in all runs, else in one of five; with seeds
                              that end in 3 they always work on counters
            --transactions    clients run transactions across slots in all runs, else in one of five
            --keyspaces       n, r and w change, and keyspaces come and go, besides the faults
            --lasting         ends each run with a fault of one node that stays; the others must make progress
            --caches          further clients overfill a cache; not with --keyspaces or --upgrades
            --upgrades        nodes are upgraded and rolled back, and the upgrade is finalized, besides the faults
                --faults F,...    injects these faults, such as slow-link,kill, instead of drawing some
            --engine E        storage engine behind the logs of the machines, with real files; else all
                              is in memory
            --once            runs each once, else twice, to see that it does the same
            --first           ends with the first that fails
            --log             prints what happens; only with --seed
            mutants           applies each patch in cluster/src/test/mutants, and demands that a seed
                              fails; tries the seed in seeds.properties there first, and then searches
            --record          writes the seeds that caught the mutants to seeds.properties
            claim             prints how evenly the load lies on the nodes, by the way the ring is given
                              out, with Dynamo's three strategies
          """;

  private static final long DEFAULT_SEEDS = 200;
  private static final int MAX_NODES = 20;
  private static final int MAX_STEPS = 1_000_000;

  private long from;
  private long to = DEFAULT_SEEDS - 1;
  private int nodes;
  private int steps;
  private String engine = Backing.IN_MEMORY;
  private boolean logs;
  private boolean once;
  private boolean first;
  private boolean moves;
  private boolean collections;
  private boolean transactions;
  private final Set<Change> changes = EnumSet.noneOf(Change.class);
  private boolean records;
  private final Set<Fault> faults = EnumSet.noneOf(Fault.class);

  /** Names of mutants to be run, null where the sources are run as they are. */
  private List<String> mutants;

  private Simulate() {}

  /** See {@link #USAGE}. */
  public static void main(String[] arguments) throws InterruptedException {
    if (List.of(arguments).equals(List.of("claim"))) {
      ClaimTable.print();
      return;
    }
    Simulate simulate = new Simulate();
    try {
      if (!simulate.read(arguments)) {
        return;
      }
      boolean passed = simulate.mutants == null ? simulate.runAll() : simulate.runMutants();
      System.exit(passed ? 0 : 1);
    } catch (IllegalArgumentException wrong) {
      System.err.println("cartwheel: " + wrong.getMessage());
      System.err.println(USAGE);
      System.exit(2);
    }
  }

  private boolean read(String[] arguments) {
    int begin = 0;
    if (arguments.length > 0 && arguments[0].equals("mutants")) {
      mutants = new ArrayList<>();
      to = Mutants.DEFAULT_SEEDS - 1;
      begin = 1;
    }
    for (int i = begin; i < arguments.length; i++) {
      String option = arguments[i];
      switch (option) {
        case "-h", "--help" -> {
          System.out.print(HELP);
          return false;
        }
        case "--log" -> logs = true;
        case "--once" -> once = true;
        case "--first" -> first = true;
        case "--moves" -> moves = true;
        case "--collections" -> collections = true;
        case "--transactions" -> transactions = true;
        case "--keyspaces" -> changes.add(Change.KEYSPACES);
        case "--lasting" -> changes.add(Change.LASTING_FAULT);
        case "--caches" -> changes.add(Change.CACHES);
        case "--upgrades" -> changes.add(Change.UPGRADES);
        case "--record" -> records = true;
        case "--seed", "--seeds", "--nodes", "--steps", "--engine", "--faults" -> {
          i++;
          if (i == arguments.length) {
            throw new IllegalArgumentException("option '" + option + "' needs a value");
          }
          set(option, arguments[i]);
        }
        default -> {
          if (mutants == null || option.startsWith("-")) {
            throw new IllegalArgumentException("unknown option '" + option + "'");
          }
          mutants.add(option);
        }
      }
    }
    if (logs && from != to) {
      throw new IllegalArgumentException("--log goes with --seed only");
    }
    if (changes.contains(Change.CACHES)
        && (changes.contains(Change.KEYSPACES) || changes.contains(Change.UPGRADES))) {
      throw new IllegalArgumentException("--caches goes without --keyspaces and --upgrades");
    }
    if (records && mutants == null) {
      throw new IllegalArgumentException("--record goes with mutants only");
    }
    if (moves && !faults.isEmpty()) {
      throw new IllegalArgumentException("--moves draws its own faults; leave out --faults");
    }
    return true;
  }

  private void set(String option, String value) {
    switch (option) {
      case "--seed" -> {
        from = number(option, value, Long.MIN_VALUE, Long.MAX_VALUE);
        to = from;
      }
      case "--seeds" -> {
        String[] ends = value.split("\\.\\.", -1);
        if (ends.length != 2) {
          throw new IllegalArgumentException("--seeds '" + value + "': FROM..TO, like 0..199");
        }
        from = number(option, ends[0], Long.MIN_VALUE, Long.MAX_VALUE);
        to = number(option, ends[1], from, Long.MAX_VALUE - 1);
      }
      case "--engine" -> {
        try {
          if (!StorageEngines.provider(null, value).isDurable()) {
            throw new IllegalArgumentException("--engine " + value + ": it forgets all by itself");
          }
          engine = value;
        } catch (StorageException unknown) {
          throw new IllegalArgumentException(unknown.getMessage(), unknown);
        }
      }
      case "--faults" -> Stream.of(value.split(",", -1)).map(Simulate::fault).forEach(faults::add);
      case "--nodes" -> nodes = (int) number(option, value, 1, MAX_NODES);
      default -> steps = (int) number(option, value, 1, MAX_STEPS);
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

  private static long number(String option, String value, long least, long most) {
    try {
      long number = Long.parseLong(value);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException notANumber) {
      // Said below.
    }
    String range = least == Long.MIN_VALUE ? "" : " from " + least + " to " + most;
    throw new IllegalArgumentException(option + " '" + value + "': a whole number" + range);
  }

  private boolean runMutants() throws InterruptedException {
    Path home = Path.of(System.getProperty("cartwheel.home", "."));
    return new Mutants(home, from, to).run(mutants, records);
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
            changes);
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

  private String repeat(Report report) {
    return "deploy/bin/simulate --seed "
        + report.plan().seed()
        + (nodes == 0 ? "" : " --nodes " + nodes)
        + (steps == 0 ? "" : " --steps " + steps)
        + (moves ? " --moves" : "")
        + (changes.contains(Change.KEYSPACES) ? " --keyspaces" : "")
        + (changes.contains(Change.UPGRADES) ? " --upgrades" : "")
        + (changes.contains(Change.CACHES) ? " --caches" : "")
        + (changes.contains(Change.LASTING_FAULT) ? " --lasting" : "")
        + (collections ? " --collections" : "")
        + (transactions ? " --transactions" : "")
        + (faults.isEmpty() ? "" : " --faults " + labels(faults))
        + (engine.equals(Backing.IN_MEMORY) ? "" : " --engine " + engine);
  }
}
