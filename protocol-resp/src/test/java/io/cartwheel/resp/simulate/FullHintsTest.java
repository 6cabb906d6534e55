package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members stay dead for so long that the others have no room for more hints. */
@NullMarked
@Tag("slow")
class FullHintsTest extends GatewayFixture {
  private static final int HINT_BYTES = 8 << 10;
  private static final String VALUE = "v".repeat(500);

  /** Far below the two request timeouts for which a delivery waits for a needed node. */
  private static final int PROMPT_MILLIS = 100;

  private SimulatedNode gateway;
  private int keys;

  private void startWithADeadMember(long hintAgeMillis) {
    prepare(5);
    for (SimulatedNode member : simulation.nodes) {
      member.dropHintsAfter(hintAgeMillis);
      member.limitHints(HINT_BYTES);
    }
    simulation.startSteadyAt(Consistency.TRANSACTIONAL);
    gateway = startGateway();
    pass(1_000);
    member(2).kill();
    pass(5_000);
  }

  private List<SimulatedNode> living() {
    return simulation.nodes.stream().filter(SimulatedNode::isRunning).toList();
  }

  /** A delivery that lingers shows as a request at the gateway, and a record at its witnesses. */
  private void assertNothingIsHeld() {
    Stream.concat(Stream.of(gateway), living().stream())
        .forEach(node -> assertNull(NodeProbe.leftovers(node.process().node()), node.name));
    for (SimulatedNode member : living()) {
      assertTrue(member.count("hints.bytes") < 2 * HINT_BYTES, member.name);
    }
  }

  private void writePromptly(InlineClient client, int count) {
    for (int i = 0; i < count; i++) {
      long millis = millisOf(() -> client.expect("SET k" + keys++ + " " + VALUE, "+OK"));
      assertTrue(millis < PROMPT_MILLIS, "a SET has taken " + millis + " ms");
    }
  }

  @Test
  void deadMember_holdsUpNoWrite_andCatchesUp() {
    // So the hints fill up, expire, and fill up again.
    startWithADeadMember(7_000);
    InlineClient client = at(gateway);

    for (int round = 0; round < 4; round++) {
      writePromptly(client, 150);
      pass(PROMPT_MILLIS);
      assertNothingIsHeld();
      pass(5_000);
    }
    assertTrue(living().stream().anyMatch(member -> member.count("hints.dropped") > 0));
    client.expect("DEL k0 k1 k2 k3 k4 k5 k6 k7 k8 k9", ":10");

    member(2).start();
    simulation.awaitConvergence();

    List<Node> nodes = simulation.nodes.stream().map(member -> member.process().node()).toList();
    assertNull(NodeProbe.treeDifference(nodes));
    assertEquals(":" + (keys - 10), at(member(2)).send("DBSIZE").reply());
    living().forEach(member -> assertEquals(0, member.count("hints.bytes"), member.name));
  }

  /**
   * Its record could not be delivered, and would stay at the witnesses for as long as the fault.
   */
  @Test
  void writeThatNeedsAFullFallback_isRefusedBeforeItCommits() {
    startWithADeadMember(3_600_000);
    InlineClient client = at(gateway);
    writePromptly(client, 300);
    member(3).kill();
    pass(5_000);
    String key =
        IntStream.range(0, keys)
            .mapToObj(i -> "k" + i)
            .filter(one -> ownersOf(one).stream().filter(SimulatedNode::isRunning).count() == 1)
            .findFirst()
            .orElseThrow();

    client.expect("APPEND " + key + " !", "-NOQUORUM");

    for (int round = 0; round < 10; round++) {
      pass(300);
      assertNothingIsHeld();
    }
    member(2).start();
    member(3).start();
    simulation.awaitConvergence();
    client.expect("STRLEN " + key, ":" + VALUE.length());
  }
}
