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

/**
 * One seed from beginning to end: the workloads run under the seed's faults, the cluster recovers,
 * they run again without faults, and their oracles judge. A {@link LastingPhase} ends the run.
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
              Map.entry("watch", WatchWorkload::new)));

  private static final long FAULTY_MILLIS = 5_000;
  private static final long HEALTHY_MILLIS = 600;

  /** Long enough for moves and changes of level to end amid faults. */
  private static final long STRICT_FAULTY_MILLIS = 10_000;

  /** Longer than a node takes to poll for a wake-up that was lost. */
  private static final long RECOVERY_MILLIS = 11_000;

  private WorkloadRun() {}

  /**
   * @param workloads names from {@link #WORKLOADS}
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
    Simulation simulation = new Simulation(setup, directory, verbose);
    try {
      simulation.nodes.forEach(SimulatedNode::useTinyBlocks);
      simulation.startAt(level);
      runPhases(
          simulation,
          workloads.stream().map(name -> WORKLOADS.get(name).apply(simulation)).toList(),
          FAULTY_MILLIS);
      LastingPhase.run(simulation);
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
      runPhases(
          simulation,
          workloads.stream().map(name -> WORKLOADS.get(name).apply(simulation)).toList(),
          FAULTY_MILLIS);
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  /** Runs a setup of {@link Setup#strict}, whose oracles accept no {@link Excuse}. */
  static Report runStrict(Setup setup, Path directory, boolean verbose) {
    Simulation simulation = Simulation.startStrict(setup, directory, verbose);
    try {
      runPhases(simulation, strictWorkloads(simulation), STRICT_FAULTY_MILLIS);
      simulation.count(
          "purged rows", simulation.nodes.stream().mapToLong(node -> node.count("reaped")).sum());
      LastingPhase.run(simulation);
      return simulation.report();
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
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
    first.await(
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
