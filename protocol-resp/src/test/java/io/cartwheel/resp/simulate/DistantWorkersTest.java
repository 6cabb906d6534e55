package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Workers whose timeouts are hardly longer than a call and its answer take over long links. */
@NullMarked
@Tag("slow")
class DistantWorkersTest extends GatewayFixture {
  private static final long DELAY_NANOS = 30_000_000;
  private static final int WORKERS = 40;
  private static final int JOBS = 5;

  /** Corrections of ranks take 0.3 s at most, and a call two round trips. */
  private static final int MAX_WAIT_MILLIS = 1_000;

  private int served;

  @Test
  void everyJob_findsAWorker() {
    start(3, Consistency.EVENTUAL);
    startGateway();
    startGateway();
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(List.of(DELAY_NANOS + drawnNanos), false));
    List<SimulatedNode> nodes = simulation.allNodes();
    for (int i = 0; i < WORKERS; i++) {
      work(new Connection(simulation, nodes.get(i % nodes.size())));
      pass(7);
    }
    pass(1_000);

    for (int job = 1; job <= JOBS; job++) {
      int pushed = job;
      simulation.query("RPUSH", "jobs", job);
      assertTrue(simulation.time.runUntil(() -> served == pushed, MAX_WAIT_MILLIS), "job " + job);
    }
  }

  private void work(Connection connection) {
    Call pop = new Call("BLPOP", "jobs", "0.15");
    connection.send(
        pop,
        () -> {
          if (pop.isAcknowledged()) {
            served += pop.texts().isEmpty() ? 0 : 1;
            work(connection);
          }
        });
  }
}
