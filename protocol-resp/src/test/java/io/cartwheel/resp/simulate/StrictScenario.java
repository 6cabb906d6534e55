package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedDisk;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Ownership;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Six nodes with strict keys, for tests that place each fault exactly. Each node has one role: the
 * owners a, b and c of a list, of which the first two lock it; an executor; and its two witnesses.
 * Witnesses own a transaction's first key, so {@link #execute} names one of theirs.
 */
abstract class StrictScenario {
  static final String APPLY = "Apply.*";
  static final String CLAIM = "(Try)?LockAll|LockAndFetch";
  static final String REPAIR = "Compare(Roots|Rows)|Merge";

  /** Longer than any timeout of the protocol, except that of a command at a lock. */
  static final long LONG_MILLIS = 25_000;

  record Loss(String step, List<SimulatedNode> from, List<SimulatedNode> to) {}

  final List<Loss> losses = new ArrayList<>();

  private record Lost(String to, Message message) {}

  private final List<Lost> lost = new ArrayList<>();
  private final List<Message> sent = new ArrayList<>();
  Simulation simulation;
  String key;
  private String firstKey;
  SimulatedNode a;
  SimulatedNode b;
  SimulatedNode c;
  SimulatedNode executor;
  SimulatedNode witness;
  SimulatedNode otherWitness;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = new Simulation(new Setup(1, 6, 1, Set.of(), true), directory, false);
    startNodes();
    key = keyWhere(name -> partitionOf(name) == 0);
    List<SimulatedNode> owners = ownersOf(key);
    firstKey = keyWhere(name -> Collections.disjoint(owners, ownersOf(name)));
    a = owners.get(0);
    b = owners.get(1);
    c = owners.get(2);
    executor = ownersOf(firstKey).get(0);
    witness = ownersOf(firstKey).get(1);
    otherWitness = ownersOf(firstKey).get(2);
    assertEquals("1", ask(executor, "RPUSH", key, "0"));
    simulation.time.advanceMillis(1_000);
    simulation.network.setWeather(this::passage);
    losses.add(new Loss("Lock", List.of(a), List.of(c)));
    losses.add(new Loss(CLAIM, List.of(executor), List.of(c)));
  }

  void startNodes() {
    simulation.startFallible(Consistency.LINEARIZABLE);
  }

  private static String keyWhere(Predicate<String> fits) {
    return IntStream.range(0, 10_000).mapToObj(i -> "k" + i).filter(fits).findFirst().orElseThrow();
  }

  private Ownership ownership() {
    return simulation.nodes.get(0).process().node().ring().ownership();
  }

  private int partitionOf(String name) {
    return ownership().partitionOf(new Key(name.getBytes(StandardCharsets.UTF_8)));
  }

  private List<SimulatedNode> ownersOf(String name) {
    return ownership().of(partitionOf(name)).committed().stream()
        .map(owner -> simulation.nodes.get(Integer.parseInt(owner.value().substring(1))))
        .toList();
  }

  /** Begins a command at the executor, with witnesses that are no owners of its keys. */
  Call execute(Object... words) {
    return executeScript("return redis.call(unpack(ARGV))", words);
  }

  Call executeScript(String script, Object... arguments) {
    List<String> keys =
        Stream.of(arguments)
            .map(Object::toString)
            .filter(word -> word.equals(key) || word.contains("{" + key + "}"))
            .toList();
    return begin(executor, "EVAL", script, 1 + keys.size(), firstKey, keys, List.of(arguments));
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  /** Pushes x, up to the moment of its commit. */
  Call commitWithoutReaching(SimulatedNode... owners) {
    lose(APPLY, owners);
    // Fallbacks would bring the rows as hints.
    lose("Merge", owners);
    Call push = execute("RPUSH", key, "x");
    awaitCommit();
    return push;
  }

  void awaitCommit() {
    awaitSent("StoreRecord");
    awaitSent(APPLY);
  }

  /** Pushes x while an owner is down, and keeps repair from bringing it there. */
  void pushWithout(SimulatedNode owner) {
    kill(owner);
    losses.add(new Loss(REPAIR, simulation.nodes, simulation.nodes));
    assertEquals("2", ask(executor, "RPUSH", key, "x"));
  }

  /** A push during the faults may wait or be refused, but must not miss x. */
  void assertNextPushSeesIt() {
    Call push = begin(b.isRunning() ? b : a, "RPUSH", key, "y");
    simulation.time.advanceMillis(LONG_MILLIS);
    losses.clear();
    simulation.nodes.forEach(SimulatedNode::start);
    simulation.awaitConvergence();
    String reply = replyTo(push);
    assertEquals("3", push.isRefused() ? ask(b, "RPUSH", key, "y") : reply);
    assertEquals("0 x y", ask(c, "LRANGE", key, 0, -1));
  }

  /** Loses what the executor and its witnesses send to these nodes. */
  void lose(String step, SimulatedNode... to) {
    losses.add(new Loss(step, List.of(executor, witness, otherWitness), List.of(to)));
  }

  private VirtualNetwork.Passage passage(String from, String to, Message message, long delayNanos) {
    sent.add(message);
    boolean isLost =
        losses.stream()
            .anyMatch(loss ->
                has(loss.from, from)
                    && has(loss.to, to)
                    && FaultSchedule.isOfStep(message, loss.step));
    if (isLost) {
      lost.add(new Lost(to, message));
    }
    return new VirtualNetwork.Passage(isLost ? List.of() : List.of(delayNanos), false);
  }

  private static boolean has(List<SimulatedNode> nodes, String address) {
    return nodes.stream().anyMatch(node -> node.address.equals(address));
  }

  Message awaitSent(String step) {
    sent.clear();
    simulation.time.runUntil(
        () -> {
          sent.removeIf(message -> !FaultSchedule.isOfStep(message, step));
          return !sent.isEmpty();
        },
        LONG_MILLIS);
    assertFalse(sent.isEmpty(), "no " + step);
    return sent.get(0);
  }

  /** The first message of the step that has been lost on its way to the node. */
  Message awaitLost(String step, SimulatedNode to) {
    Predicate<Lost> isWanted =
        one -> one.to.equals(to.address) && FaultSchedule.isOfStep(one.message, step);
    assertTrue(
        simulation.time.runUntil(() -> lost.stream().anyMatch(isWanted), LONG_MILLIS),
        "no " + step);
    return lost.stream().filter(isWanted).findFirst().orElseThrow().message;
  }

  static void kill(SimulatedNode... nodes) {
    List.of(nodes).forEach(SimulatedNode::kill);
  }

  void losePower(SimulatedNode... nodes) {
    restart(SimulatedDisk::losePower, nodes);
  }

  void loseDisk(SimulatedNode node) {
    restart(SimulatedDisk::erase, node);
  }

  void restart(Consumer<SimulatedDisk> damage, SimulatedNode... nodes) {
    kill(nodes);
    for (SimulatedNode node : nodes) {
      damage.accept(node.disk());
      node.start();
    }
    simulation.await("restart", () -> Stream.of(nodes).allMatch(SimulatedNode::isServing));
  }

  Call begin(SimulatedNode node, Object... words) {
    Call call = new Call(words).orError("");
    new Connection(simulation, node).send(call, () -> {});
    return call;
  }

  String replyTo(Call call) {
    simulation.await("reply to " + call, () -> call.reply != null);
    return String.join(" ", call.texts());
  }

  String ask(SimulatedNode node, Object... words) {
    return replyTo(begin(node, words));
  }
}
