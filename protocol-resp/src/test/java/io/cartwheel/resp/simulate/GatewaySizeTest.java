package io.cartwheel.resp.simulate;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.GrowthTrial.Mode;
import io.cartwheel.resp.simulate.GrowthTrial.Route;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the linear cases of {@code cost-growth.txt} at a gateway, on transactional keys that do not
 * fit into a transaction's memory. Only the commands that the manual lists may be refused.
 */
@Tag("long")
@Tag("simulation")
class GatewaySizeTest {
  /** In the proportion of 640,000 elements to the 128 MB that a heap of 512 MB gives. */
  private static final int SIZE = 5_000;

  private static final NodeSettings.Limits LIMITS =
      TestSettings.limits(16 << 20, 10, 100, 86_400_000, 5_000, 64 << 20, 0, 256 << 20, 1 << 20);

  @TempDir Path directory;

  @TestFactory
  Stream<DynamicTest> onlyListedCommands_areRefusedForTheirSize() throws IOException {
    return GrowthCase.readAll().stream()
        .filter(one -> !one.section().hasLargeValue())
        .filter(one -> Cliff.mayBeLinear(one, Route.atGateway(Mode.ALONE)))
        .sorted(Comparator.comparing(GrowthCase::destroys))
        .collect(groupingBy(GrowthCase::section, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(section ->
            DynamicTest.dynamicTest(
                section.getKey().name(), () -> check(section.getKey(), section.getValue())));
  }

  private void check(GrowthCase.Section section, List<GrowthCase> cases) {
    List<String> wrong = new ArrayList<>();
    try (GrowthRig rig = new GrowthRig(section, SIZE, Consistency.TRANSACTIONAL, directory)) {
      rig.addGateway(LIMITS);
      for (GrowthCase subject : cases) {
        try {
          rig.measure(new GrowthTrial(subject, Route.atGateway(Mode.ALONE), SIZE, SIZE), 0, 1);
        } catch (GrowthRig.WrongReply reply) {
          if (!reply.getMessage().contains("transaction exceeds")
              || !GatewayCliff.admits(GatewayCliff.Effect.REFUSAL, subject.toString())) {
            wrong.add(subject + " " + reply.getMessage());
          }
        }
      }
    }
    assertEquals("", String.join("\n", wrong));
  }
}
