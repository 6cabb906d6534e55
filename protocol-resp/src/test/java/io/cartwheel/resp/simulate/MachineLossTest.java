package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines that run two nodes, which fail together. */
@Tag("simulation")
@Tag("slow")
class MachineLossTest extends GatewayFixture {
  private static final int KEYS = 6;

  /** Longer than owners wait for a silent witness. */
  private static final long OUTAGE_MILLIS = 8_000;

  @Test
  void machineWithMemberAndGateway_isLost_noPrizeIsTakenTwice() {
    loseEachMachine(Consistency.TRANSACTIONAL);
  }

  @Test
  void machineWithMemberAndGateway_isLost_noLinearizableKeyIsBlocked() {
    loseEachMachine(Consistency.LINEARIZABLE);
  }

  @Test
  void twoMembersOnEachMachine_anExecutorAndItsWitnessesAreOnThree() {
    startOn(Consistency.LINEARIZABLE, "a", "a", "b", "b", "c", "c");

    for (SimulatedNode executor : simulation.nodes) {
      Set<String> machines = new HashSet<>(Set.of(executor.machine));
      witnessesOf(executor, "key").forEach(witness -> machines.add(witness.machine));
      assertEquals(Set.of("a", "b", "c"), machines, "for " + executor);
    }
  }

  @Test
  void onASingleMachine_theOwnersAreStillTheWitnesses() {
    startOn(Consistency.TRANSACTIONAL, "a", "a", "a", "a", "a");
    SimulatedNode gateway = startGatewayOn("a");

    for (int key = 0; key < KEYS; key++) {
      assertEquals(Set.copyOf(ownersOf("k" + key).subList(0, 2)), witnessesOf(gateway, "k" + key));
    }
  }

  private void loseEachMachine(Consistency level) {
    startOn(level, "a", "b", "c");
    for (int i = 0; i < simulation.nodes.size(); i++) {
      SimulatedNode member = member(i);
      lose(member, startGatewayOn(member.machine), member((i + 1) % simulation.nodes.size()));
    }
  }

  /** The machine freezes while the gateway's commit records and rows have not yet left it. */
  private void lose(SimulatedNode member, SimulatedNode gateway, SimulatedNode survivor) {
    List<String> prizes = IntStream.range(0, KEYS).mapToObj(i -> "{" + member + i + "}").toList();
    prizes.forEach(prize -> at(survivor).expect("SET " + prize + " gold", "+OK"));
    List<String> machine = List.of(member.address, gateway.address);
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isLost =
          machine.contains(from)
              && !machine.contains(to)
              && FaultSchedule.isOfStep(message, "StoreRecord|Apply|ApplyAll");
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(drawnNanos), false);
    });
    List<InlineClient> firsts = takeAll(prizes, gateway, "first");
    pass(40);
    List<Runnable> resumptions = List.of(member.pause(), gateway.pause());
    simulation.network.setWeather(VirtualNetwork.Weather.FAIR);
    List<InlineClient> seconds = takeAll(prizes, survivor, "second");
    pass(OUTAGE_MILLIS);
    assertTrue(seconds.stream().allMatch(InlineClient::hasReply), "a key is blocked");

    resumptions.forEach(Runnable::run);
    firsts.forEach(InlineClient::reply);
    simulation.awaitConvergence();
    for (String prize : prizes) {
      at(survivor).expect("EXISTS " + prize + "first " + prize + "second", ":1");
    }
  }

  private List<InlineClient> takeAll(List<String> prizes, SimulatedNode node, String taker) {
    return prizes.stream()
        .map(prize -> at(node).send("RENAME " + prize + " " + prize + taker))
        .toList();
  }

  /** The members that get a commit record for one write. */
  private Set<SimulatedNode> witnessesOf(SimulatedNode executor, String key) {
    List<String> addresses = new ArrayList<>();
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      if (from.equals(executor.address) && FaultSchedule.isOfStep(message, "StoreRecord")) {
        addresses.add(to);
      }
      return new VirtualNetwork.Passage(List.of(drawnNanos), false);
    });
    at(executor).expect("INCR " + key, ":");
    pass(20);
    return Set.copyOf(
        simulation.nodes.stream().filter(node -> addresses.contains(node.address)).toList());
  }

  private void startOn(Consistency level, String... machines) {
    prepare(machines.length);
    for (int i = 0; i < machines.length; i++) {
      member(i).machine = machines[i];
    }
    simulation.startAt(level);
    pass(1_000);
  }

  private SimulatedNode startGatewayOn(String machine) {
    SimulatedNode gateway = newGateway();
    gateway.machine = machine;
    gateway.start();
    awaitLease(gateway);
    return gateway;
  }
}
