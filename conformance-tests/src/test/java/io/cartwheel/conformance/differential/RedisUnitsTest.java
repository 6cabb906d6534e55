package io.cartwheel.conformance.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Redis 7.0's own tests of its types, keys, functions and users, against one node, against three,
 * and through a gateway, there also on transactional keys. All must pass but those of {@code
 * redis-units-differences.txt}. What they print is in {@code target/redis-units}; {@code -Dseed}
 * gives them other random numbers, and {@code -Dunits} and {@code -Dlevels} are patterns that
 * choose among them.
 */
@ParameterizedClass(name = "{0} nodes, at a {1}, {2}")
@CsvSource({
  "3, member, eventual",
  "1, member, eventual",
  "3, gateway, eventual",
  "3, gateway, transactional"
})
@Timeout(3600)
@Tag("long")
@Tag("compatibility")
class RedisUnitsTest {
  private static final int SEED = Integer.getInteger("seed", 1);

  private static TestCluster cluster;
  private static RedisUnits units;
  private static int port;

  private final String setup;

  RedisUnitsTest(int nodeCount, String role, String level) {
    this.setup = nodeCount + "-at-" + role + "-" + level;
  }

  @BeforeParameterizedClassInvocation
  static void start(int nodeCount, String role, String level) throws Exception {
    assumeTrue(level.matches(System.getProperty("levels", ".*")));
    assertTrue(
        Files.exists(RedisUnits.ARCHIVE),
        "deploy/bin/test --only compatibility fetches " + RedisUnits.ARCHIVE);
    cluster =
        TestCluster.start(
            nodeCount,
            "cartwheel.keyspaces.default.consistency=" + level,
            // A busy machine makes them slow, not wrong.
            "cartwheel.request-timeout=20s",
            "cartwheel.reap.floor=120s",
            "cartwheel.replica-timeout=4s",
            "cartwheel.attempt-timeout=8s",
            "cartwheel.heartbeat.timeout=10s");
    port = (role.equals("gateway") ? SharedCluster.addGateway(cluster) : cluster.node(0)).port();
    units = new RedisUnits(Files.createDirectory(cluster.directory().resolve("redis")));
  }

  @AfterParameterizedClassInvocation(injectArguments = false)
  static void stop() {
    if (cluster != null) {
      cluster.close();
      cluster = null;
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "keyspace, 51, 0, 2",
    "functions, 83, 3, 11",
    "type/incr, 23, 0, 2",
    "type/stream-cgroups, 48, 0, 6",
    "type/list, 216, 4, 26",
    "type/hash, 72, 0, 1",
    "type/stream, 63, 0, 8",
    "type/zset, 303, 4, 5",
    "type/set, 94, 1, 5",
    "type/list-2, 2, 0, 0",
    "type/list-3, 11, 0, 0",
    // Last, because they leave users and a password behind.
    "acl, 71, 1, 7",
    "acl-v2, 29, 0, 1",
    "auth, 9, 0, 1"
  })
  void unit_passes_butForTheIntendedDifferences(String unit, int passed, int different, int leftOut)
      throws Exception {
    assumeTrue(unit.matches(System.getProperty("units", ".*")));
    Path log =
        Files.createDirectories(Path.of("target/redis-units"))
            .resolve(unit.replace('/', '-') + "-on-" + setup + ".log");

    assertEquals(
        new RedisUnits.Outcome(List.of(), passed, different, leftOut),
        units.run(unit, port, SEED, log),
        "-Dseed=" + SEED + "; see " + log);
  }
}
