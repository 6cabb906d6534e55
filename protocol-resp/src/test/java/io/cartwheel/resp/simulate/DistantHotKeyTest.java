package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ReservationMessages.KeepRank;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plain reads and writes of a key that transactions pass from gateway to gateway over long links.
 */
@NullMarked
@Tag("slow")
class DistantHotKeyTest extends GatewayFixture {
  private static final int FIELDS = 10_000;
  private static final int RUN_MILLIS = 8_000;

  /** A turn takes up to four round trips, and three gateways can be ahead of a request. */
  private static final int MAX_ROUND_TRIPS = 25;

  private final Random random = new Random(1);
  private final List<Client> clients = new ArrayList<>();
  private int delayMillis;
  private String rankLosingAddress = "";

  /** Repeats a command, after a random pause. */
  private final class Client {
    private final InlineClient connection;
    private final Supplier<String> command;
    private final int meanPauseMillis;
    private int waitedMillis = -1;
    private int longestMillis;
    private int answers;

    Client(SimulatedNode node, int meanPauseMillis, Supplier<String> command) {
      this.connection = at(node);
      this.command = command;
      this.meanPauseMillis = meanPauseMillis;
    }

    void onMillisecond() {
      if (waitedMillis >= 0 && connection.hasReply()) {
        String reply = connection.reply();
        assertFalse(reply.startsWith("-"), reply);
        waitedMillis = -1;
        answers++;
      }
      if (waitedMillis >= 0) {
        longestMillis = Math.max(longestMillis, ++waitedMillis);
      } else if (random.nextInt(meanPauseMillis + 1) == 0) {
        waitedMillis = 0;
        connection.send(command.get());
      }
    }
  }

  private void startMachines(int millisApart, Consistency level) {
    delayMillis = millisApart;
    prepare(3);
    Map<String, String> machines = new HashMap<>();
    for (SimulatedNode member : simulation.nodes) {
      member.makeQuiet();
      member.machine = member.name;
      machines.put(member.address, member.machine);
    }
    long delayNanos = TimeUnit.MILLISECONDS.toNanos(millisApart);
    simulation.network.setWeather((from, to, message, drawnNanos) -> {
      boolean isNear = Objects.equals(machines.get(from), machines.get(to));
      boolean isLost = message instanceof KeepRank && to.equals(rankLosingAddress);
      return new VirtualNetwork.Passage(
          isLost ? List.of() : List.of(drawnNanos + (isNear ? 0 : delayNanos)), false);
    });
    simulation.startAt(level);
    for (SimulatedNode member : simulation.nodes) {
      SimulatedNode gateway = newGateway();
      gateway.placeBeside(member);
      machines.put(gateway.address, gateway.machine);
      gateway.start();
      awaitLease(gateway);
    }
    pass(6_000);
  }

  private void addAtEach(List<SimulatedNode> nodes, int meanPauseMillis, Supplier<String> command) {
    nodes.forEach(node -> clients.add(new Client(node, meanPauseMillis, command)));
  }

  private void addWriters(Supplier<String> command) {
    addAtEach(simulation.gateways.all, 0, command);
    addAtEach(simulation.gateways.all, 0, command);
  }

  /** A gateway fetches a page of its index for each write, and holds the lock meanwhile. */
  private void createLargeHash() {
    at(simulation.gateways.all.get(0))
        .expect(
            IntStream.range(0, FIELDS)
                .mapToObj(i -> "f" + i + " 1")
                .collect(Collectors.joining(" ", "HSET big ", "")),
            ":" + FIELDS);
  }

  private void addWritersOfLargeHash() {
    createLargeHash();
    addWriters(() -> "HINCRBY big f" + random.nextInt(FIELDS) + " 1");
  }

  private void addScriptsOnTwoSlots() {
    createLargeHash();
    addWriters(() ->
        "EVAL \"redis.call('HINCRBY', KEYS[1], ARGV[1], 1) return redis.call('INCR', KEYS[2])\" 2 big b f"
            + random.nextInt(FIELDS));
  }

  private void run(int millis) {
    for (int i = 0; i < millis; i++) {
      clients.forEach(Client::onMillisecond);
      pass(1);
    }
  }

  /** That goes for the writers too, which the readers must not starve in turn. */
  private void assertAllWaitAFewTurns() {
    run(RUN_MILLIS);
    for (Client client : clients) {
      assertTrue(
          client.longestMillis <= MAX_ROUND_TRIPS * 2 * delayMillis,
          client.command.get() + " has waited for " + client.longestMillis + " ms");
    }
  }

  @Test
  void queries_waitAFewTurns() {
    startMachines(20, Consistency.TRANSACTIONAL);
    addWritersOfLargeHash();
    addAtEach(simulation.gateways.all, 50, () -> "HGET big f1");
    addAtEach(simulation.nodes, 50, () -> "HLEN big");

    assertAllWaitAFewTurns();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TRANSACTIONAL", "LINEARIZABLE"})
  void gets_waitAFewTurns(Consistency level) {
    startMachines(30, level);
    addScriptsOnTwoSlots();
    addAtEach(simulation.gateways.all, 50, () -> "GET b");
    addAtEach(simulation.nodes, 50, () -> "GET b");
    addAtEach(simulation.gateways.all, 50, () -> "GET b R 3");

    assertAllWaitAFewTurns();
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 30, 50})
  void writesOfEventualKeys_waitAFewTurns(int millisApart) {
    startMachines(millisApart, Consistency.EVENTUAL);
    addScriptsOnTwoSlots();
    addAtEach(simulation.gateways.all, 50, () -> "INCR b");
    addAtEach(simulation.gateways.all, 50, () -> "HINCRBY big f1 1");

    assertAllWaitAFewTurns();
  }

  @Test
  void ownerThatMissesAllRanks_stopsNeitherReadersNorWriters() {
    startMachines(20, Consistency.TRANSACTIONAL);
    addWritersOfLargeHash();
    addAtEach(simulation.gateways.all, 50, () -> "HGET big f1");
    rankLosingAddress = ownersOf("big").get(1).address;

    run(2 * RUN_MILLIS);

    clients.forEach(client -> assertTrue(client.answers > 1, client.command.get()));
  }

  @Test
  void rankOfADeadReader_expires() {
    startMachines(20, Consistency.TRANSACTIONAL);
    addWritersOfLargeHash();
    List<Client> writers = List.copyOf(clients);
    SimulatedNode reader = startGateway();
    addAtEach(List.of(reader), 0, () -> "HGET big f1");
    List<KeepRank> ranks = new ArrayList<>();
    simulation.observe((from, to, message, arrives) -> {
      if (message instanceof KeepRank rank) {
        ranks.add(rank);
      }
    });
    for (int millis = 0; ranks.isEmpty(); millis++) {
      assertTrue(millis < RUN_MILLIS, "no read has kept a rank");
      run(1);
    }
    clients.retainAll(writers);
    run(delayMillis + 5);

    reader.kill();
    run(4_000);

    writers.forEach(writer -> assertTrue(writer.longestMillis < 2_000, "" + writer.longestMillis));
  }
}
