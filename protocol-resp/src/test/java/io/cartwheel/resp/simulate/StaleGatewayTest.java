package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gateway whose view of the cluster is outdated or partial shows and stores no old data. */
@NullMarked
@Tag("slow")
class StaleGatewayTest extends GatewayFixture {
  private static final int KEYS = 16;

  @Test
  void gatewayThatSleepsThroughMoves_readsAndWritesAtTheNewOwners() {
    start(5, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    assertEquals(Set.of("+OK"), repliesOf(sendForEachKey(gateway, "SET k# old")));
    Runnable resume = gateway.pause();
    at(member(0))
        .expect("RING LEAVE n3", "+OK")
        .expect("RING LEAVE n4", "+OK")
        .expect("RING COMMIT", "+OK");
    simulation.await("end of the moves", () -> ringOf(member(0)).members().size() == 3);
    assertEquals(Set.of("+OK"), repliesOf(sendForEachKey(member(0), "SET k# new")));

    List<InlineClient> readers = sendForEachKey(gateway, "GET k#");
    List<InlineClient> writers = sendForEachKey(gateway, "SET w# v");
    resume.run();

    assertEquals(Set.of("$3 new"), repliesOf(readers));
    assertEquals(Set.of("+OK"), repliesOf(writers));
    assertEquals(Set.of("$1 v"), repliesOf(sendForEachKey(member(0), "GET w#")));
  }

  @Test
  void gatewayWithAnOldTable_countsNoKeysAtFormerOwners() {
    prepare(4);
    simulation.nodes.forEach(node -> node.founders = 3);
    simulation.nodes.subList(0, 3).forEach(SimulatedNode::start);
    pass(2_000);
    member(3).start();
    pass(1_000);
    SimulatedNode gateway = startGateway();
    simulation.network.setWeather((from, to, message, nanos) -> {
      boolean isLost = to.equals(gateway.address) && message instanceof Control.TellRing;
      return new VirtualNetwork.Passage(isLost ? List.of() : List.of(nanos), false);
    });
    at(member(0)).expect("RING JOIN n3", "+OK").expect("RING COMMIT", "+OK");
    // The moves first wait a minute for this gateway, which does not know the new member.
    pass(70_000);
    assertEquals(0, NodeProbe.ring(member(0).process().node()).requireTable().copiesToMove());
    assertEquals(Set.of("+OK"), repliesOf(sendForEachKey(member(0), "MSET a# v b# v")));

    simulation.network.heal();

    assertEquals(":" + 2 * KEYS, at(gateway).send("DBSIZE").reply());
  }

  @Test
  void gatewayThatReachesFewOwners_repeatsNoTransactionalCount() {
    start(5, Consistency.TRANSACTIONAL);
    SimulatedNode gateway = startGateway();
    IntStream.range(0, 3).forEach(i -> simulation.network.cut(gateway.address, member(i).address));
    pass(3_000);

    Set<String> outcomes = new HashSet<>();
    for (int i = 0; i < KEYS; i++) {
      outcomes.add(
          repliesOf(List.of(at(gateway).send("INCR k" + i)))
              + at(member(0)).send("INCR k" + i).reply());
    }

    // It serves the keys of which it reaches two owners, and leaves the others untouched.
    assertEquals(Set.of("[:1]:2", "[-NOQUORUM]:1"), outcomes);
  }

  @Test
  void gatewayThatReachesOnlyFallbacks_countsThemOnlyOnceTheMembersMissTheOwnersToo() {
    start(5, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    assertEquals(Set.of("+OK"), repliesOf(sendForEachKey(gateway, "SET k# v")));
    List<SimulatedNode> owners =
        ringOf(gateway).ownership().of(0).committed().stream()
            .flatMap(owner -> simulation.nodes.stream().filter(it -> it.name.equals(owner.value())))
            .toList();

    owners.forEach(owner -> simulation.network.cut(gateway.address, owner.address));
    pass(1_000);

    assertEquals(Set.of("$1 v", "-NOQUORUM"), repliesOf(sendForEachKey(gateway, "GET k#")));
    owners.forEach(SimulatedNode::kill);
    assertEquals(Set.of("$1 v", "$-1"), repliesOf(sendForEachKey(gateway, "GET k#")));
  }

  /**
   * The clock of a suspended machine stands still, and a member that has vanished closes no link.
   * So each gateway wakes, at another stage of a commit, with a lease that looks fresh.
   */
  @Test
  void gatewaysOnSuspendedMachines_bringNoPurgedKeyBack() {
    prepare(4);
    simulation.startFallible(Consistency.TRANSACTIONAL);
    List<SimulatedNode> gateways = Stream.generate(this::startGateway).limit(8).toList();
    for (int i = 0; i < gateways.size(); i++) {
      SimulatedNode gateway = gateways.get(i);
      at(gateway).send("MSET a%s 1 b%s 1".formatted(gateway, gateway));
      simulation.time.after((i + 4) * 200_000L, () -> suspend(gateway));
    }
    pass(10);
    InlineClient client = at(member(0));
    List<String> deleted = new ArrayList<>();
    long suspendedMillis =
        millisOf(() -> {
          pass(1_500);
          gateways.stream()
              .map(gateway -> "a" + gateway + " b" + gateway)
              .filter(keys -> client.send("DEL " + keys).reply().equals(":2"))
              .forEach(deleted::add);
          simulation.network.vanish(member(3).address);
          member(3).kill();
          pass(2_000);
          client.expect("RING REMOVE n3", "+OK").expect("RING COMMIT", "+OK");
          simulation.await(
              "purge",
              () -> IntStream.range(0, 3).noneMatch(i -> member(i).stores(NodeStore.ROWS)));
        });

    simulation.network.heal();
    for (SimulatedNode gateway : gateways) {
      gateway.clock.shiftMonotonic(-suspendedMillis);
      gateway.clock.jumpTo(-suspendedMillis);
      gateway.setPaused(false);
    }
    pass(3_000);
    gateways.forEach(this::awaitLease);

    assertFalse(deleted.isEmpty());
    deleted.forEach(keys -> client.expect("EXISTS " + keys, ":0"));
  }

  /** Unlike a paused process, a suspended machine loses what is sent to it. */
  private void suspend(SimulatedNode gateway) {
    gateway.setPaused(true);
    simulation.nodes.forEach(member -> simulation.network.mute(member.address, gateway.address));
  }

  /** Sends the command on one connection per key, with the key's number in place of the #. */
  private List<InlineClient> sendForEachKey(SimulatedNode node, String command) {
    return IntStream.range(0, KEYS)
        .mapToObj(i -> at(node).send(command.replace("#", Integer.toString(i))))
        .toList();
  }

  /** The distinct replies, with errors cut down to their codes. */
  private static Set<String> repliesOf(List<InlineClient> clients) {
    return clients.stream()
        .map(client -> client.reply().replaceFirst("^(-\\w+) .*", "$1"))
        .collect(Collectors.toSet());
  }
}
