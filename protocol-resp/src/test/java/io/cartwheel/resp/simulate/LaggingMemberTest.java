package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.VirtualNetwork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands at a gateway do not wait for a member that is frozen or lastingly slow. */
@NullMarked
@Tag("slow")
class LaggingMemberTest extends GatewayFixture {
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void frozenMember_holdsNoCommandUpForHalfASecond_evenWithCompetingWriters(int members) {
    List<SimulatedNode> gateways = List.of(startSteadyWithGateway(members), startGateway());
    gateways.forEach(gateway -> gateway.config.maxClients = 2_000);
    pass(1_000);
    List<Call> calls = new ArrayList<>();

    for (int i = 0; i < 48; i++) {
      for (SimulatedNode gateway : gateways) {
        for (Call call :
            List.of(
                new Call("INCR", "n" + i % 8),
                new Call("HSET", "h" + i, "f", 1),
                new Call("GET", "n" + i % 7),
                new Call("HGETALL", "h" + i / 2))) {
          calls.add(call);
          new Connection(simulation, gateway).send(call, () -> {});
        }
      }
      if (i == 10) {
        pass(2);
        member(1).setPaused(true);
      }
      pass(35);
    }
    pass(500);

    for (Call call : calls) {
      long millis = TimeUnit.NANOSECONDS.toMillis(call.endedNanos - call.beganNanos);
      assertTrue(call.isAcknowledged() && millis < 500, call + " took " + millis + " ms");
    }
    assertEquals(
        96,
        calls.stream()
            .filter(call -> call.words.get(0).equals("INCR"))
            .map(call -> List.of(call.words, call.texts()))
            .distinct()
            .count());
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void slowMember_costsLittleMoreThanADeadOne_andIsUsedAgainWhenItRecovers(int members) {
    InlineClient client = at(startSteadyWithGateway(members));
    long healthy = millisOfLoad(client);

    Runnable recover = LastingFault.starve(member(1), simulation.time, 200);
    pass(3_000);
    long slow = millisOfLoad(client);
    recover.run();
    pass(5_000);
    long recovered = millisOfLoad(client);
    member(1).kill();
    pass(3_000);
    long dead = millisOfLoad(client);

    String times =
        "healthy %d, slow %d, recovered %d, dead %d ms".formatted(healthy, slow, recovered, dead);
    System.out.println(times);
    assertTrue(dead >= 0.7 * slow && recovered <= 1.05 * healthy, times);
  }

  @Test
  void scan_doesNotWaitForAMemberThatHasMissedAHeartbeat() {
    InlineClient client = at(startSteadyWithGateway(3)).expect("SET k v", "+OK");
    pass(1_000);
    member(1).setPaused(true);
    pass(300);

    long millis = millisOf(() -> client.expect("KEYS *", "*1"));

    assertTrue(millis < 100, millis + " ms");
  }

  @Test
  void listOfConflicts_doesNotWaitForAMemberThatHasMissedAHeartbeat() {
    startSteadyWithGateway(3);
    InlineClient client = at(member(0));
    member(1).setPaused(true);
    pass(300);

    long millis = millisOf(() -> client.expect("RING CONFLICTS", "*2 $1 0 *0"));

    assertTrue(millis < 100, millis + " ms");
  }

  /** A scan backs off during the stall, so it can take two doubled replica timeouts. */
  @ParameterizedTest
  @CsvSource({"DBSIZE, 200", "RANDOMKEY, 500", "KEYS *, 600"})
  void commandOnAllKeys_passesOverTheMemberThatStaysFrozen_afterAStallOfAll(
      String command, long limitMillis) {
    InlineClient client = at(startSteadyWithGateway(3)).expect("SET k v", "+OK");
    pass(1_000);
    String healthy = client.send(command).reply();

    for (SimulatedNode frozen : simulation.nodes) {
      simulation.nodes.forEach(node -> node.setPaused(true));
      client.send(command);
      pass(400);
      simulation.nodes.forEach(node -> node.setPaused(node == frozen));

      long millis = millisOf(() -> assertEquals(healthy, client.reply()));

      assertTrue(millis < limitMillis, "without " + frozen + " it took " + millis + " ms");
      frozen.setPaused(false);
      pass(5_000);
    }
  }

  private long millisOfLoad(InlineClient client) {
    return millisOf(() -> {
      for (int i = 0; i < 100; i++) {
        client.expect("INCR n" + i, ":").expect("GET n" + i, "$1").expect("HGETALL h" + i, "*0");
      }
    });
  }

  @Test
  void stalledCoordinator_announcesNoExpiryOfARenewedKey() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    InlineClient client = at(gateway).expect("CONFIG SET notify-keyspace-events Ex", "+OK");
    InlineClient subscriber = at(gateway).expect("SUBSCRIBE __keyevent@0__:expired", "*3");
    client.expect("SET session v PX 600", "+OK");
    pass(20);
    SimulatedNode coordinator = ownersOf("session").get(0);
    coordinator.setPaused(true);
    simulation.time.afterMillis(700, () -> coordinator.setPaused(false));

    String renewed = client.send("EXPIRE session 600").reply();
    pass(2_000);

    assertEquals(subscriber.hasReply() ? ":0" : ":1", renewed);
    client.expect("EXISTS session", renewed);
  }

  @Test
  void slowCoordinator_stillOrdersMessages_andLocksEventualKeys() {
    InlineClient client = at(startSteadyWithGateway(3));
    simulation.setKeyspace("blind:", "CONSISTENCY", "eventual", "FORCE");
    SimulatedNode slow = ownersOf("n").get(0);
    Set<String> sequencers = new HashSet<>();
    simulation.network.setWeather((from, to, message, nanos) -> {
      if (FaultSchedule.isOfStep(message, "Reserve")) {
        sequencers.add(to);
      }
      return new VirtualNetwork.Passage(
          List.of(to.equals(slow.address) ? 50_000_000 : nanos), false);
    });
    at(member(0)).expect("SUBSCRIBE c", "*3");
    pass(4_000);
    client.expect("INCR n", ":1");

    assertTrue(millisOf(() -> client.expect("INCR n", ":2")) < 50);
    assertTrue(millisOf(() -> client.expect("MSETNX blind:{n} 1 other 1", ":1")) >= 50);
    client.expect("EVAL \"redis.call('PUBLISH', 'c', redis.call('INCR', KEYS[1]))\" 1 n", "$-1");
    assertEquals(Set.of(slow.address), sequencers);
  }
}
