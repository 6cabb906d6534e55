package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A gateway avoids a member that has just returned, without keeping it from getting in sync. */
@Tag("slow")
class ReturningMemberTest extends GatewayFixture {
  /**
   * What a member needs even if nobody passes it over: a second for the last hints, and a heartbeat
   * each to hear of their end and to report that it is in sync.
   */
  private static final long SYNC_MILLIS = 1_400;

  private SimulatedNode gateway;

  @BeforeEach
  void startCluster() {
    start(3, Consistency.TRANSACTIONAL);
    gateway = startGateway();
    pass(500);
  }

  private List<SteadyClient> startWriters() {
    return IntStream.range(0, 24)
        .mapToObj(i -> new SteadyClient(simulation, gateway, 120, "INCR", "n" + i))
        .toList();
  }

  /** Checks that each increment has counted once, and returns the longest wait in ms. */
  private long finish(List<SteadyClient> writers) {
    writers.forEach(SteadyClient::stop);
    long millis = writers.stream().mapToLong(SteadyClient::finishWithoutErrors).max().orElseThrow();
    InlineClient client = at(gateway);
    for (int i = 0; i < writers.size(); i++) {
      assertEquals(":" + writers.get(i).calls.size(), client.send("INCRBY n" + i + " 0").reply());
    }
    return millis;
  }

  private void startAndLink(SimulatedNode... members) {
    Stream.of(members).forEach(SimulatedNode::start);
    simulation.await(
        "links", () -> ringOf(gateway).members().stream().allMatch(RingView.Peer::reachable));
  }

  private void awaitSafeStop(SimulatedNode member) {
    InlineClient admin = at(member);
    for (int tries = 0; !admin.send("RING OKTOSTOP").reply().equals("+OK"); tries++) {
      assertTrue(tries < 500, "no OK at " + member);
      pass(20);
    }
  }

  private void drainAndKill(SimulatedNode member) {
    at(member).expect("RING DRAIN", "+OK");
    member.kill();
  }

  @Test
  void memberThatStartsSlowly_holdsNoWriteUpForLong_andIsInSyncAsSoonAsItsHintsAllow() {
    member(1).kill();
    pass(300);
    List<SteadyClient> writers = startWriters();
    pass(800);

    startAndLink(member(1));
    simulation.time.afterMillis(1_000, LastingFault.starve(member(1), simulation.time, 100));
    long syncMillis = millisOf(() -> awaitSafeStop(member(0)));

    assertEquals(0, ringOf(member(1)).repair().notCurrent());
    long waitMillis = finish(writers);
    assertTrue(syncMillis <= SYNC_MILLIS, "in sync after " + syncMillis + " ms");
    assertTrue(waitMillis < 300, "a write took " + waitMillis + " ms");
  }

  @Test
  void returnedMember_isPassedOverOnlyWhereItLacksHints_andOnlyForHalfASecond() {
    SimulatedNode returning = ownersOf("missed").get(0);
    String untouched =
        IntStream.range(0, 200)
            .mapToObj(i -> "k" + i)
            .filter(key -> ownersOf(key).get(0) == returning)
            .filter(key -> partitionOf(key) != partitionOf("missed"))
            .findFirst()
            .orElseThrow();
    simulation.nodes.forEach(member -> ringOf(member).hints().pause());
    returning.kill();
    pass(300);
    at(gateway).expect("INCR missed", ":1");
    pass(500);

    startAndLink(returning);

    assertEquals(returning.address, coordinatorOfIncrement(untouched));
    assertEquals(ownersOf("missed").get(1).address, coordinatorOfIncrement("missed"));
    pass(500);
    assertEquals(returning.address, coordinatorOfIncrement("missed"));
    at(gateway).expect("GET missed", "$1 3");
  }

  @Test
  void memberThatHasLostItsDisk_isPassedOverWithoutHints_untilItHasItsVote() {
    SimulatedNode returning = ownersOf("kept").get(0);
    at(gateway).expect("INCR kept", ":1");
    at(gateway).expect("SET filler " + "v".repeat(1_000), "+OK");
    pass(500);
    returning.kill();
    returning.makeDiskFallible();
    returning.disk().erase();
    pass(300);
    AtomicLong bytesPerSecond = new AtomicLong(1);
    returning.start();
    returning.process().node().limitTransfers(bytesPerSecond::get);
    startAndLink();

    pass(4_000);
    assertEquals(ownersOf("kept").get(1).address, coordinatorOfIncrement("kept"));
    pass(2_000);
    assertEquals(ownersOf("kept").get(1).address, coordinatorOfIncrement("kept"));

    List<SteadyClient> writers = startWriters();
    bytesPerSecond.set(0);
    awaitSafeStop(ownersOf("kept").get(1));
    finish(writers);
    pass(500);
    assertEquals(returning.address, coordinatorOfIncrement("kept"));
    at(gateway).expect("GET kept", "$1 4");
  }

  private int partitionOf(String key) {
    return NodeProbe.ownersOf(gateway.process().node(), new Key(key.getBytes(UTF_8))).partition();
  }

  private String coordinatorOfIncrement(String key) {
    Set<String> asked = new TreeSet<>();
    simulation.network.setWeather((from, to, message, nanos) -> {
      if (from.equals(gateway.address)
          && FaultSchedule.isOfStep(message, "Open|Lock|LockAndFetch")) {
        asked.add(to);
      }
      return new VirtualNetwork.Passage(List.of(nanos), false);
    });
    at(gateway).expect("INCR " + key, ":");
    return String.join(" ", asked);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void rollingRestart_failsNoWrite_evenIfTheNextMemberStopsAtOnce(boolean asksFirst) {
    List<SteadyClient> writers = startWriters();

    for (SimulatedNode member : simulation.nodes) {
      if (asksFirst) {
        assertTrue(millisOf(() -> awaitSafeStop(member)) <= SYNC_MILLIS);
      }
      drainAndKill(member);
      pass(asksFirst ? 500 : 3_000);
      startAndLink(member);
    }

    awaitSafeStop(member(0));
    finish(writers);
  }

  @Test
  void wholeClusterThatRestartsWithHints_servesAndGetsInSync() {
    member(1).kill();
    pass(300);
    List<SteadyClient> writers = startWriters();
    pass(500);
    finish(writers);
    simulation.nodes.forEach(SimulatedNode::kill);
    pass(300);

    startAndLink(member(0), member(1), member(2));
    awaitLease(gateway);
    SteadyClient writer = new SteadyClient(simulation, gateway, 10, "INCR", "n0");

    assertTrue(millisOf(() -> awaitSafeStop(member(0))) <= SYNC_MILLIS);
    writer.finishWithoutErrors();
    int total = writers.get(0).calls.size() + writer.calls.size();
    assertEquals(":" + total, at(gateway).send("INCRBY n0 0").reply());
  }
}
