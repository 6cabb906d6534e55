package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.resp.command.ScriptCache;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script caches of three whole nodes, in virtual time. */
class ScriptDistributionTest {
  private final SimulatedTime time = new SimulatedTime(1);
  private final VirtualNetwork network =
      new VirtualNetwork(time, message -> Wire.message(Wire.bytes(message)));
  private final List<SimulatedNode> nodes = new ArrayList<>();

  @BeforeEach
  void start(@TempDir Path directory) {
    for (int i = 0; i < 3; i++) {
      nodes.add(
          new SimulatedNode(i, false, new Setup(1, 3, 1, Set.of(), false), network, directory));
    }
    nodes.forEach(SimulatedNode::start);
    assertTrue(time.runUntil(() -> nodes.stream().allMatch(SimulatedNode::reachesAll), 10_000));
    assertTrue(
        time.runUntil(
            () -> nodes.stream().noneMatch(node -> node.admin().upgrade().isFounding()), 10_000));
  }

  @AfterEach
  void stop() {
    nodes.forEach(SimulatedNode::close);
  }

  private ScriptCache at(int node) {
    return nodes.get(node).process().frontEnd().services().scripts();
  }

  private <T> T call(Consumer<Consumer<T>> begin) {
    List<T> results = new ArrayList<>();
    begin.accept(results::add);
    assertTrue(time.runUntil(() -> !results.isEmpty(), 5_000));
    return results.get(0);
  }

  private void load(int node, String name) {
    call(done -> at(node).load(name, name.getBytes(ISO_8859_1), () -> done.accept(true)));
  }

  private Failure flush(int node) {
    return call(at(node)::flush);
  }

  /** Those of the names that EVALSHA finds at a node. */
  private List<String> found(int node, String... names) {
    if (!Stream.of(names).allMatch(at(node)::isCertainOf)) {
      call(done -> at(node).refresh(() -> done.accept(true)));
    }
    return Stream.of(names).filter(name -> at(node).find(name) != null).toList();
  }

  private void cutOff(int node) {
    nodes.forEach(other -> network.cut(nodes.get(node).address, other.address));
  }

  @Test
  void loadedAndEvaluatedScripts_surviveTheDeathOfAllNodes() {
    at(1).remember("evaluated", new byte[1]);
    time.advanceMillis(100);
    load(0, "loaded");

    nodes.forEach(SimulatedNode::kill);
    nodes.get(2).start();

    assertEquals(List.of("loaded", "evaluated"), found(2, "loaded", "evaluated"));
  }

  @Test
  void restartedNode_knowsAtOnceOfTheFlushAndTheLoadThatItMissed() {
    load(0, "old");
    nodes.get(2).kill();
    assertNull(flush(0));
    load(1, "new");

    nodes.get(2).start();

    assertEquals(List.of(), found(2, "old"));
    assertEquals(List.of("new"), found(2, "new"));
  }

  @Test
  void minority_runsAndLoadsScripts_butCannotFlush() {
    load(0, "before");
    cutOff(2);
    at(2).remember("evaluated", new byte[1]);
    load(2, "loaded");

    assertInstanceOf(Failure.NoQuorum.class, flush(2));
    List<String> all = List.of("before", "evaluated", "loaded");
    assertEquals(all, found(2, "before", "evaluated", "loaded"));
    network.heal();
    assertTrue(time.runUntil(() -> all.stream().allMatch(at(0)::isCertainOf), 10_000));
  }

  @Test
  void flush_alsoEndsTheScriptsOfANodeThatWasCutOff() {
    cutOff(2);
    load(2, "loaded");
    at(2).remember("evaluated", new byte[1]);
    assertNull(flush(0));

    network.heal();
    assertTrue(time.runUntil(() -> at(2).count() == 0, 10_000));
    load(1, "later");

    for (int node = 0; node < 3; node++) {
      assertEquals(List.of("later"), found(node, "loaded", "evaluated", "later"));
    }
  }

  @Test
  void flush_winsOverAnEvalThatIsStillBeingStored() {
    for (int node = 0; node < 3; node++) {
      at(1).remember("evaluated", new byte[1]);
      assertNull(flush(node));
      time.advanceMillis(100);
      assertEquals(0, at(0).count() + at(1).count() + at(2).count());
    }
  }
}
