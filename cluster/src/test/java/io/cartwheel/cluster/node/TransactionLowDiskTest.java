package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.environment.DiskSpace;
import io.cartwheel.cluster.replica.rows.disk.FreeSpace;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionLowDiskTest extends TransactionCluster {
  private static final long LEAST_FREE_BYTES = 100;

  private int fullNode = -1;

  @Test
  void coordinatorWhoseDiskFillsDuringAnAttempt_isReplaced() {
    SimulatedCluster unstarted = new SimulatedCluster(directory, 1, 3, 1);
    for (int i = 0; i < 3; i++) {
      int node = i;
      unstarted.machine(node).space =
          () -> new DiskSpace.Reading(node == fullNode ? 0 : 1_000, LEAST_FREE_BYTES);
    }
    start(unstarted);
    List<TransactionRun<List<String>>> runs = new ArrayList<>();
    List<Result<List<String>>> held =
        beginAndHold(owner("a", 1).index, runs, push("a", "x"), push("b", "x"));

    fullNode = owner("a", 0).index;
    cluster.time.advanceMillis(FreeSpace.PERIOD_MILLIS + 500);
    runs.get(0).commit(List.of());
    cluster.await(() -> runs.size() == 2 || !held.isEmpty(), "another attempt");
    assertEquals(List.of(), held);
    runs.get(1).commit(List.of());

    valueOf(held);
    assertEquals("x", list(0, "a"));
  }
}
