package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job that never ends holds its list's floor down, so each later job leaves a tombstone. */
@NullMarked
@Tag("slow")
@Tag("simulation")
class StuckJobTest {
  private static final int JOBS = Tier.size(4_000, 100_000, 100_000);
  private static final int PARTS = 10;
  private static final int WORKERS = 50;
  private static final double TOLERANCE = 1.2;

  /**
   * A sweep reads the jobs that have left the waiting list, at each owner, and for several parts at
   * once.
   */
  private static final int MAX_READS_PER_JOB = 2 * Setup.N;

  @Test
  void workPerJob_staysLevel(@TempDir Path directory) {
    Simulation simulation = Simulation.prepare(new Setup(1, Setup.N, 1, Set.of(), true), directory);
    try {
      simulation.nodes.forEach(SimulatedNode::makeQuiet);
      simulation.nodes.get(0).makeDiskFallible();
      simulation.startSteadyAt(Consistency.EVENTUAL);
      simulation.query("RPUSH", "active", "stuck");
      List<Map<Cost, Double>> parts = new ArrayList<>();
      long rowsRead = 0;
      for (int part = 0; part < PARTS; part++) {
        parts.add(simulation.meter.measure(() -> work(simulation, JOBS / PARTS)));
        rowsRead += simulation.meter.diskWork().rowsRead();
      }

      assertEquals(List.of("stuck"), simulation.query("LRANGE", "active", 0, -1).texts());
      assertTrue(
          simulation.nodes.get(0).disk().count(NodeStore.ROWS) >= JOBS,
          "the jobs have left no tombstones");
      assertTrue(rowsRead <= (long) JOBS * MAX_READS_PER_JOB, rowsRead + " rows were read");
      for (Cost cost : List.of(Cost.MESSAGES, Cost.BYTES, Cost.ALLOCATED)) {
        // The first part also loads classes, which would hide a rise.
        assertTrue(
            parts.get(PARTS - 1).get(cost) <= TOLERANCE * parts.get(1).get(cost),
            cost + " of " + parts);
      }
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  private static void work(Simulation simulation, int jobs) {
    List<IntFunction<Call>> steps =
        List.of(
            job -> new Call("LPUSH", "waiting", job),
            job -> new Call("RPOPLPUSH", "waiting", "active"),
            job -> new Call("LREM", "active", -1, job));
    for (int done = 0; done < jobs; done += WORKERS) {
      for (IntFunction<Call> step : steps) {
        simulation.query(
            CostLoad.connect(simulation, 0), IntStream.range(0, WORKERS).mapToObj(step).toList());
      }
    }
  }
}
