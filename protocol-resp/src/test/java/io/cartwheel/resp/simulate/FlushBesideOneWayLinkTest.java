package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Walks over all keys while links of one member of four drop one direction. That member owns some
 * partitions and is the fallback of the others, and so is a member that flushes.
 */
@NullMarked
class FlushBesideOneWayLinkTest extends GatewayFixture {
  private static final int VICTIM = 3;

  /** Longer than a coordinator waits for a replica before it makes a hint. */
  private static final long LATE_NANOS = 400_000_000;

  private final List<Call> writes = new ArrayList<>();

  @ParameterizedTest(name = "{0}, inbound: {1}, all peers: {2}, at a gateway: {3}")
  @CsvSource({
    "TRANSACTIONAL, true, true, false",
    "TRANSACTIONAL, true, true, true",
    "EVENTUAL, true, true, false",
    "TRANSACTIONAL, false, true, false",
    "TRANSACTIONAL, true, false, false"
  })
  void walks_missNoAcknowledgedWrite_andAreNotRefused(
      Consistency level, boolean isInbound, boolean isToAll, boolean isAtGateway) {
    prepare(4);
    simulation.startSteadyAt(level);
    SimulatedNode gateway = startGateway();
    SimulatedNode asked = isAtGateway ? gateway : member(0);
    simulation.expectLastingFault();
    delayAnswersToVictim(LATE_NANOS);
    writeAtAllMembers();
    delayAnswersToVictim(CostMeter.DELAY_NANOS);
    for (SimulatedNode peer : simulation.nodes.subList(0, isToAll ? VICTIM : 1)) {
      SimulatedNode from = isInbound ? peer : member(VICTIM);
      SimulatedNode to = isInbound ? member(VICTIM) : peer;
      simulation.network.mute(from.address, to.address);
    }
    writeAtAllMembers();
    pass(8_000);
    List<String> keys =
        writes.stream().filter(Call::isAcknowledged).map(call -> call.words.get(1)).toList();

    assertTrue(keys.size() > writes.size() / 2);
    assertTrue(textsAt(asked, "KEYS", "*").containsAll(keys));
    assertTrue(textsAt(asked, "SCAN", 0, "COUNT", 1_000).containsAll(keys));
    assertEquals(List.of("OK"), textsAt(asked, "FLUSHDB"));

    simulation.network.restoreLinks();
    simulation.awaitConvergence();
    assertEquals(List.of(), textsAt(asked, "KEYS", "*").stream().filter(keys::contains).toList());
  }

  /** Late answers leave the victim with hints, which its last heartbeats report. */
  private void delayAnswersToVictim(long nanos) {
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isLate = to.equals(member(VICTIM).address) && !(message instanceof Control);
      return new VirtualNetwork.Passage(List.of(isLate ? nanos : CostMeter.DELAY_NANOS), false);
    });
  }

  private void writeAtAllMembers() {
    for (int round = 0; round < 15; round++) {
      for (int i = 0; i < 3 * simulation.nodes.size(); i++) {
        writes.add(new Call("SET", "k" + writes.size(), "v"));
        new Connection(simulation, member(i / 3)).send(Call.last(writes), () -> {});
      }
      pass(100);
    }
  }

  private List<String> textsAt(SimulatedNode node, Object... words) {
    return simulation.query(new Connection(simulation, node), List.of(new Call(words))).texts();
  }
}
