package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The {@link ClientOracles} in a healthy cluster, where nothing is excused. */
@Tag("slow")
class MixedPipelinesTest {
  private static final Sizes SIZES =
      new Sizes(
          Map.of(
              ClusterThreshold.PAGE_ELEMENTS, 4,
              SessionThreshold.UNTAKEN_BYTES, 1 << 10,
              SessionThreshold.GATHERED_BYTES, 256,
              SessionThreshold.LONG_REPLY_BYTES, 512));

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void awkwardClients_areAnswered_andLeaveNothingBehind(Consistency level) {
    Simulation simulation = Simulation.prepare(new Setup(1, Setup.N, 2, Set.of(), true), directory);
    Set<Enum<?>> crossed = ConcurrentHashMap.newKeySet();
    try {
      simulation.nodes.forEach(node -> SIZES.applyTo(node, crossed::add));
      simulation.startAt(level);
      simulation.gateways.startTwo();

      ClientOracles.demandAnswers(simulation);
      WorkloadRun.runPhases(simulation, List.of(new MixedPipelineWorkload(simulation)), 4_000);
      ClientOracles.demandNothingLeft(simulation);
    } finally {
      simulation.allNodes().forEach(SimulatedNode::close);
    }

    assertTrue(crossed.contains(ClusterThreshold.PAGE_ELEMENTS), "crossed: " + crossed);
    assertTrue(simulation.report().counts().containsKey(MixedPipelineWorkload.LEFT));
  }
}
