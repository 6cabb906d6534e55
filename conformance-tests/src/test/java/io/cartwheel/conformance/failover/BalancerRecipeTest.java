package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The manual's configuration of HAProxy. */
@NullMarked
@Tag("long")
@Tag("apps")
@Timeout(300)
class BalancerRecipeTest {
  private static final int CONNECTIONS = 3_000;

  @Test
  void thousandsOfConnections_areAllServed() throws Exception {
    Applications.assumeInstalled();
    List<RawClient> clients = new ArrayList<>();
    try (Rig rig =
            new Rig(FaultyCluster.prepare(1, "node.loops=1", "cluster.partitions=32"), false);
        Applications balancer = new Applications(rig, "")) {
      balancer.startBalancer(rig.cluster.members());
      Await.until(
          "HAProxy serves",
          60_000,
          () -> {
            try (RawClient probe = new RawClient(rig.balancerPort)) {
              return probe.ask("PING").equals("+PONG");
            }
          });
      for (int i = 0; i < CONNECTIONS; i++) {
        clients.add(new RawClient(rig.balancerPort));
        assertEquals("+PONG", clients.get(i).ask("PING"));
      }
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }
}
