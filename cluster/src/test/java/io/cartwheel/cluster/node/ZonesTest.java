package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One ring over three zones that are 10 ms apart, with two nodes in each. */
class ZonesTest {
  @TempDir Path directory;

  @Test
  void lossOfAZoneUnderLoad_failsNoWrite_andLosesNone() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 6, 1)) {
      Map<String, Integer> zones = new HashMap<>();
      for (int i = 0; i < cluster.size(); i++) {
        cluster.machine(i).rack = "zone-" + i / 2;
        zones.put(cluster.machine(i).address(), i / 2);
      }
      cluster.network.setWeather((from, to, message, nanos) ->
          new VirtualNetwork.Passage(
              List.of(nanos + (zones.get(from).equals(zones.get(to)) ? 0 : 10_000_000)), false));
      cluster.startAll();
      cluster.time.advanceMillis(2_000);
      List<Result<byte[]>> results = new ArrayList<>();

      for (int i = 0; i < 600; i++) {
        cluster
            .machine(i % 4)
            .node
            .coordinator()
            .write(
                new WriteRequest<>(
                    List.of(TestUpdates.key("k" + i)),
                    ForwardMessages.Write.Kind.PLAIN,
                    TestUpdates.set("v"),
                    VersionVector.EMPTY,
                    0),
                results::add);
        cluster.time.advanceMillis(5);
        for (Machine lost :
            i == 200 ? List.of(cluster.machine(4), cluster.machine(5)) : List.<Machine>of()) {
          cluster.network.vanish(lost.address());
          lost.kill();
        }
      }

      cluster.await(() -> results.size() == 600, "answers");
      for (int i = 0; i < results.size(); i++) {
        assertNull(results.get(i).failure());
        assertEquals(List.of("v"), cluster.values(i % 4, "k" + i));
        assertEquals(
            3,
            cluster.preferenceList("k" + i).stream()
                .limit(3)
                .map(owner -> owner.rack)
                .distinct()
                .count());
      }
    }
  }
}
