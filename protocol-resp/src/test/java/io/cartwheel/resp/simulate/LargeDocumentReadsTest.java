package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Paths on a large document, at four nodes of which one is no owner, and at a gateway. */
@Tag("slow")
class LargeDocumentReadsTest {
  /** More than half of the largest value. */
  private static final String TEXT = "a".repeat(600_000);

  private static final String DOCUMENT = "{\"text\":\"" + TEXT + "\",\"few\":[1,{\"b\":true}]}";

  @TempDir Path directory;
  private Simulation simulation;

  @AfterEach
  void stop() {
    simulation.allNodes().forEach(SimulatedNode::close);
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void everyNode_givesTheSameReplies_aloneAndInMulti(Consistency level) {
    start(level);
    simulation.query("SET", "{k}string", TEXT);

    assertEverywhere("[{\"b\":true}]", "JSON.GET", "k", "$.few[1]");
    assertEverywhere("[1]", "JSON.MGET", "k", "{k}string", "{k}absent", "$.few[0]");
    assertEverywhere("array", "JSON.TYPE", "k", ".few");
    assertEverywhere("600000", "JSON.STRLEN", "k", "$.text");
    assertEverywhere("2", "JSON.ARRLEN", "k", "$.few");
    assertEverywhere("2", "JSON.OBJLEN", "k");
    assertEverywhere("text few", "JSON.OBJKEYS", "k");
    assertEverywhere("[ 1 { b true", "JSON.RESP", "k", ".few");
    assertEverywhere("0", "JSON.ARRINDEX", "k", "$.few", 1);
    assertEverywhere("", "JSON.GET", "{k}absent", "$.few");
    simulation.query("JSON.SET", "small", "$", "{}");
    assertEverywhere(errorOfSmallKey(), "JSON.GET", "k", ".absent");
    simulation.query("SET", "small", "a");
    assertEverywhere(errorOfSmallKey(), "JSON.GET", "{k}string", ".absent");
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void shortReply_leavesTheDocumentAtItsOwners(Consistency level) {
    start(level);
    simulation.allNodes().forEach(node -> at(node, List.of(new Call("JSON.GET", "k"))));

    for (SimulatedNode node : simulation.allNodes()) {
      Runnable read =
          () -> assertEquals("[1]", at(node, List.of(new Call("JSON.GET", "k", "$.few[0]"))));
      double bytes = simulation.meter.measure(read).get(Cost.BYTES);
      assertTrue(bytes < 2_000, bytes + " bytes for " + node);
    }
  }

  @Test
  void replyLongerThanAnyValue_isMadeAtTheClientsNode() {
    start(Consistency.EVENTUAL);

    assertEverywhere(
        "[\"" + TEXT + "\",\"" + TEXT + "\"]", "JSON.GET", "k", "$[\"text\",\"text\"]");
  }

  /** EXPIRE sends a patch, and splits the document on disk as it would a string. */
  @ParameterizedTest
  @EnumSource(Consistency.class)
  void documentWithAnotherExpiry_staysADocument_alsoAfterARestart(Consistency level) {
    start(level);
    simulation.query("EXPIRE", "k", 100_000);
    simulation.query(
        Call.transaction(List.of(new Call("PERSIST", "k"), new Call("JSON.TYPE", "k"))));
    simulation.query("EXPIREAT", "k", 4_000_000_000L);
    simulation.awaitConvergence();
    for (SimulatedNode node : simulation.nodes) {
      node.kill();
      node.start();
      simulation.awaitConvergence();
    }

    assertEverywhere(DOCUMENT, "JSON.GET", "k");
    simulation.query("JSON.SET", "k", "$.few", "7");
    assertEverywhere("[7]", "JSON.GET", "k", "$.few");
    assertEverywhere("4000000000", "EXPIRETIME", "k");
  }

  private void start(Consistency level) {
    simulation = Simulation.startSteady(4, 1, level, directory);
    if (level == Consistency.TRANSACTIONAL) {
      simulation.gateways.add();
      simulation.gateways.startAll();
    }
    simulation.query("JSON.SET", "k", "$", DOCUMENT);
  }

  private String errorOfSmallKey() {
    String error = at(simulation.nodes.get(0), List.of(new Call("JSON.GET", "small", ".absent")));
    assertTrue(error.startsWith("-"), error);
    return error;
  }

  private void assertEverywhere(String reply, Object... words) {
    for (SimulatedNode node : simulation.allNodes()) {
      assertEquals(reply, at(node, List.of(new Call(words))), words[0] + " at " + node);
      assertEquals(
          reply,
          at(node, Call.transaction(List.of(new Call(words)))),
          words[0] + " in MULTI at " + node);
    }
  }

  private String at(SimulatedNode node, List<Call> calls) {
    calls.forEach(call -> call.orError(""));
    return String.join(" ", simulation.query(new Connection(simulation, node), calls).texts());
  }
}
