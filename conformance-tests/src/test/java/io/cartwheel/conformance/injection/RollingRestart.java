package io.cartwheel.conformance.injection;

import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The manual's procedure for restarting all nodes, one after the other. */
public final class RollingRestart {
  private RollingRestart() {}

  /** Fails if a request fails at a node other than the one that is being restarted. */
  public static void underStrictLoad(List<TestNode> nodes, Consumer<TestNode> stop)
      throws IOException {
    nodes.get(0).awaitSafeToStop();
    for (int i = 0; i < nodes.size(); i++) {
      TestNode restarted = nodes.get(i);
      List<TestNode> others = nodes.stream().filter(node -> node != restarted).toList();
      try (StrictLoad load = new StrictLoad("restart" + i + ":", others)) {
        load.awaitProgress();
        restarted.awaitSafeToStop();
        stop.accept(restarted);
        load.awaitProgress();
        restarted.start().awaitServing();
        nodes.get((i + 1) % nodes.size()).awaitSafeToStop();
        load.awaitProgress();
        load.stopAndVerify(nodes);
      }
    }
  }
}
