package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.FaultInjector;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.ring.Consistency;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One seed of a cluster whose gateways share machines with members. Whole machines fail, one at a
 * time, and each outage outlasts some {@link Timeout}. The load is full only while a machine goes
 * and while it returns, which keeps an outage of minutes cheap.
 */
final class MachineRun {
  /** The nodes' {@code hints.max-age}. */
  static final long HINT_AGE_MILLIS = 10_000;

  private static final int ZONES = 3;
  private static final int WORKLOADS = 3;
  private static final long MAX_EXCESS_MILLIS = 2_000;

  /** The first outage is short. Half of the second ones are too, and a few last for minutes. */
  private static final long SHORT_MILLIS = 10_000;

  private static final long MEDIUM_MILLIS = 30_000;

  /** The full load lasts for so long after each change. */
  private static final long FULL_LOAD_MILLIS = 450;

  /** In between, a client takes one turn in so many. */
  private static final int THINNING = 50;

  /** Two of five clients wait for ever. */
  private static final List<Integer> PATIENCES_MILLIS = List.of(0, 0, 1_000, 2_000, 3_000);

  /** A run may have one of these. None of them blocks, or expects the faults to be brief. */
  private static final List<String> OTHERS =
      List.of("serial", "increment", "undeclared", "overwrite", "takeover", "watch");

  /** Those that {@link WorkloadRun#WORKLOADS} lacks. */
  private static final Map<String, Function<Simulation, Workload>> OWN_WORKLOADS =
      Map.of(
          "abandon", AbandonWorkload::new,
          "expiry", ExpiryWorkload::new,
          "slow", SlowScriptWorkload::new,
          "sharing", SharingWorkload::new,
          "version", VersionWorkload::new,
          "lease", LeaseWorkload::new);

  /** An outage that the seed has drawn. */
  record Planned(FaultInjector.Outage kind, Timeout timeout, long millis) {
    static Planned of(long aboveMillis, long upToMillis, SplittableRandom random) {
      List<Timeout> choices =
          Stream.of(Timeout.values())
              .filter(one -> aboveMillis < one.millis && one.millis <= upToMillis)
              .toList();
      Timeout timeout = choices.get(random.nextInt(choices.size()));
      // Some timeouts begin only when the silent link has been closed.
      long lateMillis = timeout.millis > SHORT_MILLIS ? Timeout.LINK.millis : 0;
      // A machine that comes back with its memory has more to get wrong.
      List<FaultInjector.Outage> kinds =
          random.nextBoolean()
              ? List.of(FaultInjector.Outage.values())
              : List.of(FaultInjector.Outage.FREEZE, FaultInjector.Outage.CUT);
      return new Planned(
          kinds.get(random.nextInt(kinds.size())),
          timeout,
          timeout.millis
              + (random.nextInt(4) > 0 ? lateMillis : 0)
              + random.nextLong(MAX_EXCESS_MILLIS));
    }
  }

  /**
   * What a seed has chosen.
   *
   * @param outages the longest comes last, because a later one could close the subscribers that it
   *     has wronged
   * @param workloads a few, because many runs try more timings than few large ones
   */
  record Plan(
      Setup setup,
      Consistency level,
      boolean hasRacks,
      List<Planned> outages,
      List<String> workloads) {
    /** Half of the seeds have transactional keys, as in the recommended setup. */
    static Plan of(long seed) {
      SplittableRandom random = new SplittableRandom(seed);
      int members = random.nextInt(6) == 0 ? 5 : Setup.N;
      int loops = random.nextInt(4) == 0 ? 2 : 1;
      Setup setup = new Setup(seed, members, loops, Set.of(Fault.MACHINE), random.nextBoolean());
      Planned first = Planned.of(0, SHORT_MILLIS, random);
      Planned second =
          switch (random.nextInt(8)) {
            case 0 -> Planned.of(MEDIUM_MILLIS, Long.MAX_VALUE, random);
            case 1, 2, 3 -> Planned.of(SHORT_MILLIS, MEDIUM_MILLIS, random);
            default -> Planned.of(0, SHORT_MILLIS, random);
          };
      Consistency level =
          seed % 2 == 0
              ? Consistency.TRANSACTIONAL
              : seed % 4 == 1 ? Consistency.LINEARIZABLE : Consistency.EVENTUAL;
      return new Plan(
          setup, level, random.nextInt(4) == 0, List.of(first, second), workloadsAt(level, random));
    }

    private static List<String> workloadsAt(Consistency level, SplittableRandom random) {
      List<String> names =
          new ArrayList<>(List.of("abandon", "expiry", "messages", "tracking", "transfer"));
      List<String> others = new ArrayList<>(OTHERS);
      if (level.isTransactional()) {
        names.add("slow");
        others.addAll(
            level == Consistency.LINEARIZABLE ? List.of("version", "lease") : List.of("sharing"));
      }
      names.add(others.get(random.nextInt(others.size())));
      while (names.size() > WORKLOADS) {
        names.remove(random.nextInt(names.size()));
      }
      return names;
    }

    /** The same with other workloads. */
    Plan with(List<String> names) {
      return new Plan(setup, level, hasRacks, outages, names);
    }
  }

  private final Plan plan;
  private final Simulation simulation;
  private final List<Workload> workloads = new ArrayList<>();

  /** The gateway that has last sent a commit record. */
  private @Nullable SimulatedNode committer;

  private MachineRun(Plan plan, Path directory, boolean verbose) {
    this.plan = plan;
    this.simulation = new Simulation(plan.setup, directory, verbose);
  }

  /**
   * @param directory an empty one, for the nodes
   * @throws AssertionError if a guarantee is violated
   */
  static Simulation.Report run(Plan plan, Path directory, boolean verbose) {
    MachineRun run = new MachineRun(plan, directory, verbose);
    try {
      return run.run();
    } finally {
      run.simulation.allNodes().forEach(SimulatedNode::close);
    }
  }

  private Simulation.Report run() {
    simulation.log(plan::toString);
    startNodes();
    addWorkloads();
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof StoreRecord) {
        simulation.gateways.all.stream()
            .filter(gateway -> gateway.name.equals(from.value()))
            .forEach(gateway -> committer = gateway);
      }
    });
    WorkloadRun.runPhases(simulation, workloads, this::runOutages, Timeout.HEARTBEAT.millis);
    simulation.gateways.checkEmpty();
    return simulation.report();
  }

  /** Two members have a gateway. A third gateway may join the first, or have its own machine. */
  private void startNodes() {
    for (SimulatedNode member : simulation.nodes) {
      member.machine = member.name;
      member.rack = plan.hasRacks ? "zone-" + simulation.nodes.indexOf(member) % ZONES : "";
      member.hasSlowScripts = true;
      member.makeDiskFallible();
      member.dropHintsAfter(HINT_AGE_MILLIS);
    }
    simulation.startAt(plan.level);
    simulation.operator.beginPeriod();
    List<SimulatedNode> hosts = simulation.some(ZONES, simulation.nodes);
    simulation.gateways.add().placeBeside(hosts.get(0));
    simulation.gateways.add().placeBeside(hosts.get(1));
    switch (simulation.random.nextInt(4)) {
      case 0 -> simulation.gateways.add().placeBeside(hosts.get(0));
      case 1 -> simulation.gateways.add().rack = hosts.get(2).rack;
      default -> {}
    }
    for (SimulatedNode gateway : simulation.gateways.all) {
      gateway.hasSlowScripts = true;
      gateway.start();
    }
    simulation.awaitConvergence();
  }

  private void addWorkloads() {
    simulation.clients.patiencesMillis = PATIENCES_MILLIS;
    for (String name : plan.workloads) {
      workloads.add(
          OWN_WORKLOADS.getOrDefault(name, WorkloadRun.WORKLOADS.get(name)).apply(simulation));
    }
  }

  private void runOutages() {
    runLoad(1, FULL_LOAD_MILLIS);
    plan.outages.forEach(this::runOutage);
  }

  private void runOutage(Planned outage) {
    simulation.count("outages beyond " + outage.timeout);
    simulation.clients.rebalance();
    workloads.forEach(workload -> workload.beforeOutage(outage.millis));
    runLoad(THINNING, Workload.NOTICE_MILLIS);

    simulation.clients.thinning = 1;
    SimulatedNode victim = awaitVictim();
    FaultTimeline.Window window = simulation.outages.begin(outage.kind, victim, outage.millis);
    runLoad(1, FULL_LOAD_MILLIS);
    runLoad(THINNING, outage.millis - FULL_LOAD_MILLIS);

    // New reads and writes can repair a cache that the outage has left stale.
    boolean isLast = simulation.outages.all.size() == plan.outages.size();
    if (isLast && simulation.random.nextInt(3) == 0) {
      simulation.clients.setLoad(false);
    } else {
      runLoad(1, FULL_LOAD_MILLIS);
      runLoad(THINNING, 0);
    }
    simulation.await("recovery from " + outage, window::isClosed);
    simulation.clients.thinning = 1;
  }

  /** Waits until a gateway's commit record is on its way, or for any moment early in a burst. */
  private SimulatedNode awaitVictim() {
    committer = null;
    if (simulation.random.nextBoolean()
        && simulation.time.runUntil(() -> committer != null, FULL_LOAD_MILLIS)) {
      return committer;
    }
    long strikeNanos = simulation.time.monotonicNanos() + simulation.clients.nanosToBurst();
    simulation.time.runUntil(
        () -> simulation.time.monotonicNanos() >= strikeNanos, FULL_LOAD_MILLIS);
    return simulation.any(
        simulation.random.nextInt(3) > 0 ? simulation.gateways.all : simulation.nodes);
  }

  private void runLoad(int thinning, long millis) {
    simulation.clients.thinning = thinning;
    simulation.clients.setLoad(true);
    simulation.time.advanceMillis(millis);
  }
}
