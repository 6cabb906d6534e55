package io.cartwheel.conformance.operating;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RedisCli;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The doctor finds faults in real nodes, so the fields that it reads are those that they report.
 */
@Tag("long")
@Tag("faults")
class DoctorCommandTest {
  private record Ended(int code, String output) {}

  @Test
  void faultsOfARealCluster_areNamed() throws Exception {
    // Only one node will be left that stores values.
    try (TestCluster cluster = TestCluster.prepare(3, "cartwheel.keyspaces.default.w=1")) {
      cluster.node(0).with("cartwheel.node.rack=left", "cartwheel.tombstone.grace=2d");
      cluster.node(1).with("cartwheel.node.min-free-disk=1000000GB");
      cluster.nodes().forEach(TestNode::start);
      cluster.nodes().forEach(TestNode::awaitServing);
      int port = cluster.node(0).port();
      long pid = cluster.node(0).process().pid();
      assertEquals(
          0, new ProcessBuilder("prlimit", "--pid=" + pid, "--nofile=4096").start().waitFor());
      cluster.node(2).kill();
      Await.until(
          "a hint is held",
          30_000,
          () -> {
            RedisCli.run(port, "SET", "key" + System.nanoTime(), "value");
            return RedisCli.run(port, "RING", "HINTS").contains("count=")
                && RedisCli.run(port, "RING", "NODES").contains("reachable=no");
          });

      Ended ended = doctor(port);

      assertEquals(1, ended.code, ended.output);
      for (String finding :
          List.of(
              "members +FAILURE +\\S+:" + cluster.node(2).port() + " is down",
              "clocks +ok",
              "descriptors +WARNING +\\S+:" + port + " may open only 4096 files",
              "disk +FAILURE +\\S+:" + cluster.node(1).port() + " stores no more values",
              "heap +WARNING .* has a heap of only",
              "settings +FAILURE +tombstone.grace differs",
              "hints +WARNING .* hints for \\S+:" + cluster.node(2).port(),
              "racks +WARNING +no rack is set")) {
        assertTrue(
            Pattern.compile(finding).matcher(ended.output).find(), finding + "\n" + ended.output);
      }
      String memory = RedisCli.run(port, "INFO", "memory");
      assertTrue(memory.matches("(?s).*memory_limit:[1-9].*heap_after_gc:\\d.*"), memory);
    }
  }

  @Test
  void changeOfMembersThatADeadNodeHoldsUp_namesIt() throws Exception {
    try (TestCluster cluster = TestCluster.start(3)) {
      TestNode asked = cluster.node(0);
      String dead = "127.0.0.1:" + cluster.node(2).port();
      cluster.node(2).kill();
      assertEquals("+OK", asked.ask("RING", "WEIGHT", "127.0.0.1:" + asked.port(), "4"));
      assertEquals("+OK", asked.ask("RING", "COMMIT"));

      Await.until(
          "the node warns",
          120_000,
          () -> asked.ask("INFO", "ring").contains("reason_moves_waiting:"));

      String info = asked.ask("INFO", "ring");
      assertTrue(info.contains("health:warning") && info.contains("state:ok"), info);
      String transfers = asked.ask("RING", "TRANSFERS");
      assertTrue(
          transfers.contains("waiting-for=" + dead) && !transfers.contains("seconds-left"),
          transfers);
      String output = doctor(asked.port()).output;
      assertTrue(
          Pattern.compile("progress +WARNING .* waiting for " + dead).matcher(output).find(),
          output);
    }
  }

  private static Ended doctor(int port) throws Exception {
    Process process =
        new ProcessBuilder("deploy/bin/cartwheel", "doctor", "--port", Integer.toString(port))
            .directory(LocalCluster.CHECKOUT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.waitFor(), output);
  }
}
