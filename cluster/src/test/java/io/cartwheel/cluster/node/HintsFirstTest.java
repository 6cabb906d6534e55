package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.VirtualNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node returns that has missed much, and the way to it is slow: hints take seconds. */
@Tag("long")
@Tag("simulation")
class HintsFirstTest {
  private static final int ROWS = 6_400;
  private static final int AWAY = 2;
  private static final long DELAY_NANOS = 40_000_000;

  @TempDir Path directory;
  private SimulatedCluster cluster;
  private List<Node> nodes;

  @BeforeEach
  void missMuch() {
    cluster = new SimulatedCluster(directory, 1, 3, 1);
    cluster.startAll();
    nodes = IntStream.range(0, 3).mapToObj(i -> cluster.machine(i).node).toList();
    String away = cluster.machine(AWAY).address();
    cluster.network.cut(away, cluster.machine(0).address());
    cluster.network.cut(away, cluster.machine(1).address());
    cluster.time.advanceMillis(3_000);
    // One node keeps all hints.
    for (int i = 0, written = 0; written < ROWS; i++) {
      List<SimulatedCluster.Machine> owners = cluster.preferenceList("k" + i);
      if (owners.get(0).index == 0) {
        assertNull(cluster.set(0, "k" + i, "v").failure());
        written++;
      }
    }
  }

  private void comeBack() {
    String away = cluster.machine(AWAY).address();
    cluster.network.heal();
    cluster.network.setWeather((from, to, message, delayNanos) ->
        new VirtualNetwork.Passage(List.of(to.equals(away) ? DELAY_NANOS : delayNanos), false));
    cluster.await(cluster::allSeeEachOther, "connections");
  }

  @AfterEach
  void allEndsEqual() {
    try {
      cluster.await(() -> NodeProbe.treeDifference(nodes) == null, "equal replicas");
    } finally {
      cluster.close();
    }
  }

  private int notCurrent(int node) {
    return nodes.get(node).ring().repair().notCurrent();
  }

  @Test
  void whatHintsBring_isNotExchangedToo() {
    comeBack();
    cluster.await(() -> notCurrent(0) + notCurrent(AWAY) == 0, "current replicas");
    assertEquals(0, cluster.machine(0).count("antientropy.rows"));
  }

  @Test
  void hintsThatDoNotMove_holdUpNoExchangeForEver() {
    nodes.get(0).ring().hints().pause();
    comeBack();
    cluster.await(() -> notCurrent(0) == 0, "current replicas");
  }
}
