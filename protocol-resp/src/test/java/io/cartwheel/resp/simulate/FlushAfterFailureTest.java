package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.ExchangeMessages;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** FLUSHALL while an acknowledged write or setting has yet to reach some nodes. */
class FlushAfterFailureTest {
  private static final String KEY = "k";
  private static final long DETECTION_MILLIS = 2_000;

  /** A round trip then takes longer than a plain write waits for its read-check. */
  private static final long SLOW_NANOS = 200_000_000;

  @TempDir Path directory;
  private Simulation simulation;

  /** The owners of the key, then its fallbacks. */
  private List<SimulatedNode> preferred;

  private void start(int nodes) {
    simulation = Simulation.startSteady(nodes, 1, Consistency.EVENTUAL, directory);
    Ownership ownership =
        Objects.requireNonNull(simulation.nodes.get(0).process().node().ring().ownership());
    preferred =
        ownership
            .of(ownership.partitionOf(new Key(0, KEY.getBytes(UTF_8))))
            .preferenceList()
            .stream()
            .map(name -> simulation.nodes.get(Integer.parseInt(name.value().substring(1))))
            .toList();
  }

  @AfterEach
  void close() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private List<String> at(SimulatedNode node, Object... words) {
    return simulation.query(new Connection(simulation, node), List.of(new Call(words))).texts();
  }

  private void split(List<SimulatedNode> side, List<SimulatedNode> others) {
    side.forEach(
        one -> others.forEach(other -> simulation.network.cut(one.address, other.address)));
    simulation.time.advanceMillis(DETECTION_MILLIS);
  }

  /** On the links that are behind, hints and repairs do not arrive, as under a long backlog. */
  private void reconnect(long delayNanos, BiPredicate<String, String> isBehind) {
    simulation.network.heal();
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            isBehind.test(from, to) && catchesUp(message) ? List.of() : List.of(delayNanos),
            false));
    simulation.await(
        "contact", () -> simulation.nodes.stream().allMatch(SimulatedNode::reachesAll));
    simulation.time.advanceMillis(DETECTION_MILLIS);
  }

  private static boolean catchesUp(Message message) {
    return message instanceof Message.Batch batch
        ? batch.messages().stream().anyMatch(FlushAfterFailureTest::catchesUp)
        : message instanceof MergeMessages.Merge
            || message instanceof MergeAll
            || message.getClass().getEnclosingClass() == ExchangeMessages.class;
  }

  private void assertEmptyOnceHealed() {
    simulation.network.heal();
    simulation.time.advanceMillis(10_000);
    simulation.awaitConvergence();
    assertEquals(List.of(), at(preferred.get(0), "KEYS", "*"));
  }

  @Test
  void flush_deletesAnOverwriteThatTheCoordinatorHasMissed() {
    start(3);
    SimulatedNode first = preferred.get(0);
    assertEquals(List.of("OK"), at(first, "SET", KEY, "old"));
    split(List.of(first), preferred.subList(1, 3));
    assertEquals(List.of("OK"), at(preferred.get(1), "SET", KEY, "new"));
    reconnect(SLOW_NANOS, (from, to) -> to.equals(first.address));

    assertEquals(List.of("OK"), at(first, "FLUSHALL"));

    assertEmptyOnceHealed();
  }

  @ParameterizedTest(name = "of {0} nodes")
  @ValueSource(ints = {3, 5})
  void flush_sparesKeptKeys_atANodeThatHasMissedTheSetting(int nodes) {
    start(nodes);
    SimulatedNode stale = preferred.get(0);
    SimulatedNode other = preferred.get(1);
    assertEquals(List.of("OK"), at(other, "MSET", KEY, "v", "plain", "v"));
    split(List.of(stale), preferred.subList(1, nodes));
    assertEquals(List.of("OK"), at(other, "RING", "KEYSPACE", "SET", KEY, "FLUSH", "keep"));
    simulation.network.heal();
    simulation.network.setWeather((from, to, message, drawnNanos) ->
        new VirtualNetwork.Passage(
            message instanceof Control.TellKeyspaces || message instanceof Control.TellTable
                ? List.of()
                : List.of(drawnNanos),
            false));
    simulation.await("contact", stale::reachesAll);

    assertEquals(List.of("OK"), at(stale, "FLUSHALL"));

    assertFalse(stale.process().node().ring().admin().keyspaces().inEffect().hasOptions());
    assertEquals(List.of(KEY), at(other, "KEYS", "*"));
  }

  @Test
  void flush_deletesNothing_atACutOffNodeThatIsItsOwnQuorum() {
    start(3);
    SimulatedNode alone = preferred.get(0);
    SimulatedNode other = preferred.get(1);
    assertEquals(List.of("OK"), at(alone, "SET", KEY, "v"));
    assertEquals(
        List.of("OK"), at(other, "RING", "KEYSPACE", "SET", "default", "N", 1, "R", 1, "W", 1));
    simulation.await(
        "the new quorums",
        () -> !alone.process().node().ring().admin().keyspaces().status().change().isUnderWay());
    split(List.of(alone), preferred.subList(1, 3));
    assertEquals(List.of("OK"), at(other, "RING", "KEYSPACE", "SET", KEY, "FLUSH", "keep"));

    Call flush = new Call("FLUSHALL").orError("NOQUORUM");
    simulation.query(new Connection(simulation, alone), List.of(flush));

    assertTrue(flush.texts().get(0).startsWith("-NOQUORUM a flush needs half"), flush::toString);
    assertEquals(List.of("v"), at(alone, "GET", KEY));
  }

  private void writeToFallbacksOnly() {
    start(5);
    List<SimulatedNode> fallbacks = preferred.subList(3, 5);
    split(fallbacks, preferred.subList(0, 3));
    assertEquals(List.of("OK"), at(fallbacks.get(0), "SET", KEY, "v"));
    reconnect(
        CostMeter.DELAY_NANOS,
        (from, to) -> fallbacks.stream().anyMatch(node -> node.address.equals(from)));
  }

  @ParameterizedTest(name = "at node {0} of the preference list")
  @ValueSource(ints = {0, 3})
  void flush_waitsForAKeyThatOnlyFallbacksHold(int place) {
    writeToFallbacksOnly();

    Call flush = new Call("FLUSHALL");
    new Connection(simulation, preferred.get(place)).send(flush, () -> {});
    simulation.time.advanceMillis(1_000);

    assertEmptyOnceHealed();
    assertTrue(flush.isAcknowledged(), flush::toString);
  }

  /** An import's sweep scans as a flush does, but does not ask again. */
  @Test
  void scanOfANewCluster_waitsUntilFallbacksReportNoHints() {
    simulation = Simulation.start(new Setup(130_000_040, 5, 1, Set.of(), false), directory);
    List<Call> sweeps = new ArrayList<>();

    for (int millis = 0; millis < 400; millis += 20) {
      for (SimulatedNode node : simulation.nodes) {
        sweeps.add(new Call("IMPORTER", "RELEASE", 0));
        new Connection(simulation, node).send(Call.last(sweeps), () -> {});
      }
      simulation.time.advanceMillis(20);
    }

    simulation.await("all sweeps", () -> sweeps.stream().allMatch(Call::isAcknowledged));
  }

  @Test
  void flush_fails_ifFallbacksDoNotDeliver() {
    writeToFallbacksOnly();

    Call flush = new Call("FLUSHALL").orError("NOQUORUM");
    simulation.query(new Connection(simulation, preferred.get(0)), List.of(flush));

    assertTrue(flush.texts().get(0).startsWith("-NOQUORUM 1 of 16"), flush::toString);
  }

  @Test
  void flush_fails_ifTheOnlyHoldersOfAKeyAreUnreachableFallbacks() {
    writeToFallbacksOnly();
    split(preferred.subList(3, 5), preferred.subList(0, 3));

    Call flush = new Call("FLUSHALL").orError("NOQUORUM");
    simulation.query(new Connection(simulation, preferred.get(0)), List.of(flush));

    // Besides the key's partition, those are left that have lost two owners.
    long left = 1 + partitionsOwnedByAll(preferred.subList(3, 5));
    assertTrue(flush.texts().get(0).startsWith("-NOQUORUM " + left + " of 16"), flush::toString);
  }

  private long partitionsOwnedByAll(List<SimulatedNode> nodes) {
    Ownership ownership =
        Objects.requireNonNull(preferred.get(0).process().node().ring().ownership());
    List<NodeName> names = nodes.stream().map(node -> new NodeName(node.name)).toList();
    return IntStream.range(0, 16)
        .filter(partition -> ownership.of(partition).committed().containsAll(names))
        .count();
  }

  @Test
  void flush_fails_ifOnlyADeadOwnerAndTheFallbackOfAnotherHoldAKey() {
    start(4);
    List<SimulatedNode> holders = List.of(preferred.get(0), preferred.get(3));
    split(holders, preferred.subList(1, 3));
    assertEquals(List.of("OK"), at(holders.get(0), "SET", KEY, "v"));
    reconnect(
        CostMeter.DELAY_NANOS,
        (from, to) -> holders.stream().anyMatch(node -> node.address.equals(from)));
    holders.get(0).kill();
    simulation.time.advanceMillis(DETECTION_MILLIS);

    Call flush = new Call("FLUSHALL").orError("NOQUORUM");
    simulation.query(new Connection(simulation, preferred.get(1)), List.of(flush));

    assertTrue(flush.texts().get(0).startsWith("-NOQUORUM 1 of 16"), flush::toString);
  }

  @Test
  void flush_doesNotWaitForHintsToAnOwnerThatIsDown() {
    start(5);
    preferred.get(0).kill();
    simulation.time.advanceMillis(DETECTION_MILLIS);
    assertEquals(List.of("OK"), at(preferred.get(1), "SET", KEY, "v"));
    simulation.time.advanceMillis(DETECTION_MILLIS);

    assertEquals(List.of("OK"), at(preferred.get(1), "FLUSHALL"));

    preferred.get(0).start();
    assertEmptyOnceHealed();
  }
}
