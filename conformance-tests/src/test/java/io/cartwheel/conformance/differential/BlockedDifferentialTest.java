package io.cartwheel.conformance.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays each {@link BlockedScenario} at a real {@code redis-server} and at a cluster, with its two
 * clients at any members or a gateway. The blocked client must get the same from both.
 */
@Tag("long")
@Tag("compatibility")
class BlockedDifferentialTest {
  private static final long FIRST_SEED = Long.getLong("seed", Tier.firstSeed(0));
  private static final int SEEDS = Tier.size(240, 240, 5_000);

  @Test
  @Timeout(1800)
  void blockedClients_getWhatTheyGetFromRedis(@TempDir Path directory) throws IOException {
    try (RealRedis redis = RealRedis.reference(directory, "--hz", "100");
        TestCluster cluster = SharedCluster.start()) {
      List<TestNode> nodes = new ArrayList<>(cluster.nodes());
      KeyspaceAdmin.set(nodes, BlockedScenario.TRANSACTIONAL, "CONSISTENCY", "transactional");
      TestNode gateway = SharedCluster.addGateway(cluster);
      nodes.addAll(List.of(gateway, gateway));
      for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
        BlockedScenario scenario = new BlockedScenario(seed);
        TestNode reader = nodes.get((int) (seed % nodes.size()));
        TestNode writer = nodes.get((int) (seed / nodes.size() % nodes.size()));
        assertEquals(
            scenario.play(redis.port(), redis.port()),
            scenario.play(reader.port(), writer.port()),
            "-Dseed=" + seed + " begins with " + scenario);
      }
    }
  }
}
