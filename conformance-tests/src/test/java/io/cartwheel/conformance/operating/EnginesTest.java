package io.cartwheel.conformance.operating;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.Load;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes that change what stores their bytes, while clients write and read. */
@Timeout(240)
@Tag("long")
@Tag("storage")
class EnginesTest {

  /** For each node one; the last has one more for some of the keys. */
  private static final List<String> MIXED = List.of("bdb", "mvstore", "memory-log,rocksdb");

  static List<List<String>> engines() {
    List<List<String>> all = new ArrayList<>(List.of(MIXED));
    if (Tier.isLong()) {
      List<String> each = Stream.concat(MIXED.stream(), Stream.of("jdbc")).toList();
      Tier.inRotation(each).forEach(engines -> all.add(Collections.nCopies(3, engines)));
    }
    return all;
  }

  private static String[] settings(String engines) {
    int comma = engines.indexOf(',');
    return comma < 0
        ? new String[] {"cartwheel.storage.engine=" + engines}
        : new String[] {
          "cartwheel.storage.engine=" + engines.substring(0, comma),
          "cartwheel.keyspaces.\"engines:0:\".engine=" + engines.substring(comma + 1)
        };
  }

  @ParameterizedTest
  @MethodSource("engines")
  void nodesChangeTheirEngineOneByOne_unnoticed_andKillsLoseNothing(List<String> engines)
      throws IOException {
    List<Load> loads = new ArrayList<>();
    try (TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT)) {
      cluster.nodes().forEach(TestNode::start);
      cluster.nodes().forEach(TestNode::awaitServing);
      FaultyCluster.awaitReachable(cluster, 3);
      for (int i = 0; i < 3; i++) {
        TestNode changing = cluster.node(i);
        int a = cluster.node((i + 1) % 3).port();
        int b = cluster.node((i + 2) % 3).port();
        Load load = new Load();
        loads.add(load);
        load.plain("engines:" + i + ":", a, b).increments("engines:n" + i, a, b);
        load.awaitMore(1_000);
        changing.stop();
        changing.deleteData();
        changing.with(settings(engines.get(i))).start().awaitServing();
        FaultyCluster.awaitReachable(cluster, 3);
        FaultyCluster.awaitCurrent(cluster);
        load.awaitMore(1_000);
        load.stop();
        KillTest.assertClean(load, cluster);
      }
      // Stopped first: none must see that another is gone, and go on alone.
      cluster.nodes().forEach(TestNode::pause);
      cluster.nodes().forEach(TestNode::kill);
      cluster.nodes().forEach(TestNode::start);
      cluster.nodes().forEach(TestNode::awaitServing);
      for (Load load : loads) {
        KillTest.assertClean(load, cluster);
      }
    } finally {
      loads.forEach(Load::close);
    }
  }
}
