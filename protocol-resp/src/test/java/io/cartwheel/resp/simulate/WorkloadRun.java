package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.Simulation.Report;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One seed from beginning to end: the workloads run under the seed's faults, the cluster recovers,
 * they run again without faults, and their oracles judge. After partitions, the {@link CarryOracle}
 * copies the data. A {@link LastingPhase} ends the run.
 */
final class WorkloadRun {
  /** By name, in a fixed order. */
  static final Map<String, Function<Simulation, Workload>> WORKLOADS =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("append", AppendWorkload::new),
              Map.entry("serial", SerialWorkload::new),
              Map.entry("transfer", TransferWorkload::new),
              Map.entry("increment", IncrementWorkload::new),
              Map.entry("import", ImportWorkload::new),
              Map.entry("edit", EditWorkload::new),
              Map.entry("json", JsonWorkload::new),
              Map.entry("bloom", BloomWorkload::new),
              Map.entry("blpop", QueueWorkload::popping),
              Map.entry("blmove", QueueWorkload::moving),
              Map.entry("undeclared", UndeclaredWorkload::new),
              Map.entry("usage", UsageWorkload::new),
              Map.entry("pipeline", PipelineWorkload::new),
              Map.entry("handover", HandoverWorkload::new),
              Map.entry("overwrite", OverwriteWorkload::new),
              Map.entry("takeover", TakeoverWorkload::new),
              Map.entry("tracking", TrackingWorkload::new),
              Map.entry("messages", MessageWorkload::new),
              Map.entry("wake", WakeWorkload::new),
              Map.entry("watch", WatchWorkload::new)));

  /** Those, and one that takes part only in runs whose data is copied at the end. */
  static final List<String> ALL =
      Stream.concat(WORKLOADS.keySet().stream(), Stream.of(ConflictWorkload.NAME)).toList();

  private static final long FAULTY_MILLIS = 5_000;
  private static final long HEALTHY_MILLIS = 600;

  /** Long enough for moves and changes of level to end amid faults. */
  private static final long STRICT_FAULTY_MILLIS = 10_000;

  /** Longer than a node takes to poll for a wake-up that was lost. */
  private static final long RECOVERY_MILLIS = 11_000;

  private WorkloadRun() {}

  /**
   * @param workloads names from {@link #ALL}
   * @param directory an empty one, for the nodes
   * @param verbose whether to print every fault and command
   * @throws AssertionError if a guarantee is violated
   */
  static Report run(Setup setup, List<String> workloads, Path directory, boolean verbose) {
    return run(setup, Consistency.EVENTUAL, workloads, directory, verbose);
  }

  /** The same with all keys at a consistency level, which takes excuses away. */
  static Report run(
      Setup setup, Consistency level, List<String> workloads, Path directory, boolean verbose) {
    return run(setup, level, workloads, new CommandCopies(), directory, verbose);
  }

  /** The same with other procedures for the {@link CarryOracle}. */
  static Report run(
      Setup setup,
      Consistency level,
      List<String> workloads,
      Copies copies,
      Path directory,
      boolean verbose) {
    Simulation simulation = new Simulation(setup, directory, verbose);
    try {
      copies.prepare(simulation);
      simulation.nodes.forEach(SimulatedNode::useTinyBlocks);
      simulation.startAt(level);
      runPhases(simulation, create(workloads, simulation), FAULTY_MILLIS);
      end(simulation, copies);
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  /**
   * Runs a setup of {@link Setup#stalling}, at the lowest level that its stalls must not affect.
   */
  static Report runStalling(Setup setup, List<String> workloads, Path directory, boolean verbose) {
    Simulation simulation = new Simulation(setup, directory, verbose);
    try {
      simulation.startAt(
          setup.hasAny(Fault.LONG_STALLS) ? Consistency.TRANSACTIONAL : Consistency.EVENTUAL);
      runPhases(simulation, create(workloads, simulation), FAULTY_MILLIS);
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  /** Runs a setup of {@link Setup#strict}, whose oracles accept no {@link Excuse}. */
  static Report runStrict(Setup setup, Consistency level, Path directory, boolean verbose) {
    return runStrict(setup, level, new CommandCopies(), directory, verbose);
  }

  static Report runStrict(
      Setup setup, Consistency level, Copies copies, Path directory, boolean verbose) {
    Simulation simulation = new Simulation(setup, directory, verbose);
    try {
      copies.prepare(simulation);
      simulation.startStrictAt(level);
      List<Workload> workloads = strictWorkloads(simulation);
      workloads.addAll(create(List.of(ConflictWorkload.NAME), simulation));
      runPhases(simulation, workloads, STRICT_FAULTY_MILLIS);
      simulation.count(
          "purged rows", simulation.nodes.stream().mapToLong(node -> node.count("reaped")).sum());
      end(simulation, copies);
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  private static List<Workload> create(List<String> names, Simulation simulation) {
    List<Workload> workloads = new ArrayList<>();
    for (String name : names) {
      if (!name.equals(ConflictWorkload.NAME)) {
        workloads.add(WORKLOADS.get(name).apply(simulation));
      } else if (CarryOracle.appliesTo(simulation.setup)) {
        workloads.add(new ConflictWorkload(simulation));
      }
    }
    return workloads;
  }

  private static void end(Simulation simulation, Copies copies) {
    if (CarryOracle.appliesTo(simulation.setup)) {
      CarryOracle.check(simulation, copies);
    }
    if (copies.isDeterministic()) {
      LastingPhase.run(simulation);
    }
  }

  /** Adds the clients and the operator for a setup of {@link Setup#strict}. */
  static List<Workload> strictWorkloads(Simulation simulation) {
    Setup setup = simulation.setup;
    List<Workload> workloads =
        new ArrayList<>(List.of(new VersionWorkload(simulation), new LeaseWorkload(simulation)));
    if (!setup.hasAny(Fault.LEVEL)) {
      workloads.add(new SerialWorkload(simulation));
    }
    if (setup.hasAny(Fault.LOST_DISK, Fault.MOVE)) {
      simulation.operator.keepUnblocking();
    }
    return workloads;
  }

  /** Runs the workloads on a started cluster, and on the sites that are linked with it. */
  static void runPhases(Simulation first, List<Workload> workloads, long faultyMillis) {
    runPhases(first, workloads, () -> runLoad(first, faultyMillis), RECOVERY_MILLIS);
  }

  /**
   * The same with a faulty phase that turns the load on by itself, and with another rest after the
   * recovery.
   */
  static void runPhases(
      Simulation first, List<Workload> workloads, Runnable faultyPhase, long restMillis) {
    List<Simulation> sites = first.sites;
    sites.forEach(Simulation::startFaults);
    faultyPhase.run();
    sites.forEach(site -> site.clients.setLoad(false));
    sites.forEach(Simulation::stopFaults);
    sites.forEach(site -> first.await("end of the operator's changes", site.operator::isIdle));
    first.awaitAllSites();
    first.time.advanceMillis(first.isHealthy() ? 0 : restMillis);
    sites.forEach(Simulation::declareHealthy);
    workloads.forEach(Workload::checkRecovered);

    runLoad(first, HEALTHY_MILLIS);
    first.awaitAllSites();
    workloads.forEach(Workload::check);
    first.awaitQuiet(
        "end of all requests in the nodes",
        () ->
            sites.stream()
                .flatMap(Simulation::servers)
                .allMatch(node -> NodeProbe.leftovers(node) == null));
  }

  private static void runLoad(Simulation first, long millis) {
    first.sites.forEach(site -> site.clients.setLoad(true));
    first.time.advanceMillis(millis);
    first.sites.forEach(site -> site.clients.setLoad(false));
  }
}
