package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.FunctionStore;
import io.cartwheel.resp.command.Library;
import io.cartwheel.resp.command.StoredLibraries;
import io.cartwheel.resp.protocol.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The libraries of three whole nodes, in virtual time. */
class FunctionDistributionTest {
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

  private FunctionStore at(int node) {
    return nodes.get(node).process().frontEnd().services().functions();
  }

  private <T> T call(Consumer<Consumer<T>> begin) {
    List<T> results = new ArrayList<>();
    begin.accept(results::add);
    assertTrue(time.runUntil(() -> !results.isEmpty(), 15_000));
    return results.get(0);
  }

  private static FunctionStore.Edit loading(String name, String function, String code) {
    List<Library.Function> functions = List.of(new Library.Function(function, null, List.of()));
    return all -> all.put(name, new Library(name, code, code.getBytes(ISO_8859_1), functions));
  }

  private Reply change(int node, FunctionStore.Edit edit) {
    return call(done -> at(node).change(edit, Reply.OK, done));
  }

  /** The code that FCALL would run at a node. */
  private String code(int node, String function) {
    if (!at(node).isCertainOf(function)) {
      call(done -> at(node).refresh(failure -> done.accept(true)));
    }
    StoredLibraries.Found found = at(node).libraries().function(function);
    return found == null ? "none" : Args.text(found.library().code());
  }

  @Test
  void library_survivesTheDeathOfAllNodes() {
    assertEquals(Reply.OK, change(0, loading("lib", "f", "one")));

    nodes.forEach(SimulatedNode::kill);
    nodes.get(2).start();

    assertEquals("one", code(2, "f"));
  }

  @Test
  void restartedNode_neverRunsWhatWasReplacedOrDeletedMeanwhile() {
    change(0, loading("kept", "f", "old"));
    change(0, loading("gone", "g", "old"));
    nodes.get(2).kill();
    change(0, loading("kept", "f", "new"));
    change(1, all -> all.remove("gone"));

    nodes.get(2).start();

    assertEquals(List.of("new", "none"), List.of(code(2, "f"), code(2, "g")));
  }

  @Test
  void minority_callsWhatItHas_butChangesNothing() {
    change(0, loading("lib", "f", "old"));
    nodes.forEach(other -> network.cut(nodes.get(2).address, other.address));

    Reply refused = change(2, loading("other", "g", "lost"));
    change(0, loading("lib", "f", "new"));

    assertTrue(refused instanceof Reply.Error error && error.text().startsWith("NOQUORUM"));
    assertEquals("old", code(2, "f"));
    network.heal();
    assertTrue(time.runUntil(() -> isNew(2), 10_000));
    assertEquals("none", code(0, "g"));
  }

  private boolean isNew(int node) {
    return Args.text(at(node).libraries().function("f").library().code()).equals("new");
  }

  @Test
  void concurrentLoads_leaveTheSameFunctionsAtEveryNode() {
    List<Reply> replies = new ArrayList<>();
    at(0).change(loading("b", "f", "first"), Reply.OK, replies::add);
    at(1).change(loading("b", "f", "second"), Reply.OK, replies::add);
    at(2).change(loading("c", "f", "third"), Reply.OK, replies::add);
    assertTrue(time.runUntil(() -> replies.size() == 3, 5_000));

    assertTrue(Set.of("first", "second").contains(code(0, "f")));
    assertEquals(List.of(code(0, "f"), code(0, "f")), List.of(code(1, "f"), code(2, "f")));
    change(2, all -> all.remove("b"));
    assertEquals("third", code(0, "f"));
  }
}
