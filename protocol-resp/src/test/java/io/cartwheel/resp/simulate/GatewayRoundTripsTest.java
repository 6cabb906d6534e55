package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** At a gateway, work on many elements or keys shares its round trips. */
@Tag("slow")
class GatewayRoundTripsTest extends GatewayFixture {
  private static final int ELEMENTS = 6_000;
  private static final int COMMANDS = 40;

  private SimulatedNode gateway;

  @BeforeEach
  void start() {
    gateway = startSteadyWithGateway(3);
  }

  @Test
  void multiOnManyMembersOfALargeKey_fetchesThemTogether() {
    fill("ZADD", "ranks", i -> List.of(i, "m" + i));
    List<String> newRanks = each(i -> "" + (ELEMENTS - 1));
    for (int pass = 0; pass < 2; pass++) {
      List<Call> commands = new ArrayList<>();
      for (int i = 0; i < COMMANDS; i++) {
        commands.add(
            new Call("ZADD", "ranks", "CH", ELEMENTS + pass * COMMANDS + i, member(i, pass)));
        commands.add(new Call("ZRANK", "ranks", member(i, pass)));
      }
      List<String> replies = new ArrayList<>();
      newRanks.forEach(rank -> replies.addAll(List.of("1", rank)));
      if (pass == 1) {
        commands.add(new Call("EXISTS", "another slot"));
        replies.add("0");
      }
      assertRounds(10, List.of(Call.transaction(commands)), replies);
    }
  }

  @Test
  void clientsOnDifferentMembersOfALargeKey_fetchThemTogether() {
    fill("ZADD", "ranks", i -> List.of(i, "m" + i));
    List<List<Call>> clients =
        each(i ->
            Call.transaction(List.of(new Call("ZADD", "ranks", "CH", i * 97 + 0.5, member(i, 0)))));

    // A new node's concurrency limit would hold the clients back.
    run(List.of(IntStream.range(0, 1_000).mapToObj(i -> new Call("SET", "key" + i, i)).toList()));

    assertRounds(12, clients, List.of("1"));
    assertEquals(List.of("1"), simulation.query("ZCOUNT", "ranks", 97.5, 97.5).texts());
  }

  @Test
  void commandsBehindADelete_fetchNothingOfTheOldKey() {
    fill("HSET", "other", i -> List.of("m" + i, 1));
    simulation.query("HSET", "big", IntStream.range(0, 600).mapToObj(i -> "" + i).toList());
    each(i -> simulation.query("HSET", "big", "f" + i, "v".repeat(20_000)));
    List<Call> commands =
        new ArrayList<>(List.of(new Call("HGET", "other", member(7, 0)), new Call("DEL", "big")));
    commands.addAll(each(i -> new Call("HSET", "big", "f" + i, "new")));

    double bytes =
        simulation.meter.measure(() -> run(List.of(Call.transaction(commands)))).get(Cost.BYTES);

    assertTrue(bytes < 100_000, bytes + " bytes");
    assertEquals(List.of("" + COMMANDS), simulation.query("HLEN", "big").texts());
  }

  @Test
  void multiThatReadsOneLargeKey_runsAtAnOwner() {
    fill("HSET", "hash", i -> List.of("m" + i, 1));
    List<Call> commands = new ArrayList<>(each(i -> new Call("HGET", "hash", member(i, 0))));
    commands.add(new Call("TTL", "hash"));
    long before = gateway.samples("transaction.time");

    assertRounds(
        3,
        List.of(Call.transaction(commands)),
        Stream.concat(each(i -> "1").stream(), Stream.of("-1")).toList());
    assertEquals(before, gateway.samples("transaction.time"));
  }

  @Test
  void expiringFields_takeNoFetchToFindTheFirstExpiry() {
    fill("HSET", "hash", i -> List.of("m" + i, 1));
    simulation.query("HEXPIRE", "hash", 1_000, "FIELDS", COMMANDS, each(i -> member(i, 0)));

    assertRounds(4, List.of(List.of(new Call("HINCRBY", "hash", member(3, 1), 1))), List.of("2"));
  }

  @Test
  void blockingMovesWithinASlot_shareTheirProbes() {
    simulation.query("RPUSH", "{q}jobs", Collections.nCopies(100, "job"));

    assertRounds(
        12,
        each(i -> List.of(new Call("BLMOVE", "{q}jobs", "{q}worker" + i, "LEFT", "RIGHT", 0))),
        List.of("job"));
  }

  @Test
  void thousandsOfKeys_comeWithTheirLocks() {
    List<String> keys = IntStream.range(0, 3_000).mapToObj(i -> "key" + i).toList();
    Call mset = new Call("MSET", keys.stream().flatMap(key -> Stream.of(key, key)).toList());

    assertRounds(12, List.of(List.of(mset)), List.of("OK"));
    assertRounds(6, List.of(List.of(new Call("MGET", keys))), keys);
  }

  private static String member(int index, int offset) {
    return "m" + (index * (ELEMENTS / COMMANDS) + offset);
  }

  private static <T> List<T> each(IntFunction<T> make) {
    return IntStream.range(0, COMMANDS).mapToObj(make).toList();
  }

  private void fill(String command, String key, IntFunction<List<Object>> words) {
    List<Object> all = IntStream.range(0, ELEMENTS).mapToObj(words).flatMap(List::stream).toList();
    simulation.query(new Connection(simulation, member(0)), List.of(new Call(command, key, all)));
  }

  /** Each client sends its calls as a pipeline, and the last of them must get this reply. */
  private void assertRounds(int most, List<List<Call>> clients, List<String> reply) {
    pass(1_000);
    long nanos = run(clients);
    clients.forEach(calls -> assertEquals(reply, Call.last(calls).texts()));
    long rounds = nanos / (2 * CostMeter.DELAY_NANOS);
    assertTrue(
        rounds <= most,
        rounds + " round trips, " + gateway.count("transaction.fetches") + " fetches");
  }

  /** Returns the longest wait. The clients arrive in different turns of the gateway's loop. */
  private long run(List<List<Call>> clients) {
    for (int i = 0; i < clients.size(); i++) {
      new Connection(simulation, gateway, 50_000 + 1_000L * i, 0).send(clients.get(i), () -> {});
    }
    List<Call> last = clients.stream().map(Call::last).toList();
    simulation.await("replies", () -> last.stream().allMatch(call -> call.reply != null));
    return last.stream().mapToLong(call -> call.endedNanos - call.beganNanos).max().orElseThrow();
  }
}
