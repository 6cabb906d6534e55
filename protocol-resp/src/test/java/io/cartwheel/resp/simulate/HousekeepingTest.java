package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.simulate.CostMeter.Cost;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory and the work that applications' walks over all keys take at a gateway. */
@NullMarked
@Tag("slow")
class HousekeepingTest extends GatewayFixture {
  private static final int KEYS = 6_000;

  private static final String SCAN_LOOP =
      """
      local function scan(...)
        local cursor, found = '0', {}
        repeat
          local page = redis.call('SCAN', cursor, ...)
          for _, key in ipairs(page[2]) do found[#found + 1] = key end
          cursor = page[1]
        until cursor == '0'
        return found
      end
      """;

  private SimulatedNode gateway;

  private void startWithKeys(Consistency level) {
    start(3, level);
    gateway = startGateway();
    simulation.query(
        IntStream.range(0, KEYS)
            .mapToObj(i -> new Call("SET", "page:%0100d".formatted(i), i))
            .toList());
    pass(100);
  }

  @Test
  void repliesThatFitOnlyOneByOne_takeTurns_alsoIfSomeClientsLeave() {
    startWithKeys(Consistency.EVENTUAL);
    long maxBytes = 1 << 20;
    gateway.config.clientsMaxMemoryBytes = maxBytes;
    List<Call> calls = Stream.generate(() -> new Call("KEYS", "*")).limit(8).toList();
    List<Connection> clients =
        calls.stream().map(call -> new Connection(simulation, gateway)).toList();
    IntStream.range(0, 8).forEach(i -> clients.get(i).send(calls.get(i), () -> {}));

    assertTrue(simulation.time.runUntil(() -> clientBytes() > maxBytes, 10_000));
    assertEquals(List.of("OK"), ask("SET", "page:%0100d".formatted(0), "passes"));
    clients.subList(6, 8).forEach(Connection::reset);
    List<Call> awaited = calls.subList(0, 6);
    assertTrue(
        simulation.time.runUntil(
            () -> clientBytes() > 2 * maxBytes || awaited.stream().allMatch(Call::isAcknowledged),
            10_000));

    assertTrue(clientBytes() <= 2 * maxBytes);
    awaited.forEach(call -> assertEquals(KEYS, call.texts().size()));
    simulation.await("release of the memory", () -> clientBytes() < 32 << 10);
  }

  @Test
  void script_walksTwiceForManyPatterns_andReadsAheadInALoop() {
    startWithKeys(Consistency.TRANSACTIONAL);
    ask("MSET", "taken:w10:a", 1, "taken:w2:b", 1);
    String onePattern = "return #redis.call('KEYS', 'taken:none:*')";
    // About half of this is the script's transaction, so three walks would exceed the limit.
    double oneWalk = costs(List.of("0"), "EVAL", onePattern, 0).get(Cost.BATCHES);
    String patterns =
        "local n = 0 for i = 32, 1, -1 do n = n + #redis.call('KEYS', 'taken:w' .. i .. ':*') end return n";

    Map<Cost, Double> many = costs(List.of("2"), "EVAL", patterns, 0);
    Map<Cost, Double> loop =
        costs(List.of("2"), "EVAL", SCAN_LOOP + "return #scan('MATCH', 'taken:*')", 0);

    assertTrue(many.get(Cost.BATCHES) <= 1.6 * oneWalk, many + " against " + oneWalk);
    assertTrue(loop.get(Cost.BATCHES) <= 1.6 * oneWalk, loop + " against " + oneWalk);
  }

  @ParameterizedTest(name = "transaction.max-memory {0}")
  @ValueSource(ints = {600 << 10, 100 << 20})
  void script_seesItsOwnWrites_whetherOrNotTheWalkFitsItsMemory(int maxBytes) {
    startWithKeys(Consistency.TRANSACTIONAL);
    gateway.config.transactionMaxBytes = maxBytes;
    ask("MSET", "job:1", 1, "job:2", 1);
    ask("SADD", "job:set", 1);
    String script =
        """
        local counts = {}
        local function note(keys) counts[#counts + 1] = #keys end
        note(redis.call('KEYS', 'job:*'))
        note(redis.call('KEYS', 'page:*77'))
        redis.call('DEL', 'job:1', 'job:2')
        redis.call('SADD', 'job:new', 1)
        note(redis.call('KEYS', 'job:*'))
        note(scan('MATCH', '*77'))
        note(scan('MATCH', 'job:*', 'TYPE', 'set'))
        note(scan('MATCH', 'job:*', 'TYPE', 'string'))
        note(redis.call('SCAN', 0, 'MATCH', '*77', 'COUNT', 100000)[2])
        redis.call('SELECT', 1)
        note(redis.call('KEYS', '*'))
        return table.concat(counts, ' ')
        """;

    assertEquals(List.of("3 60 2 60 2 0 60 0"), ask("EVAL", SCAN_LOOP + script, 0));
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void flush_storesLittleMoreThanItsTombstones(Consistency level) {
    startWithKeys(level);

    Map<Cost, Double> costs = costs(List.of("OK"), "FLUSHDB", "ASYNC");

    assertTrue(costs.get(Cost.MESSAGES) < 2.5 * KEYS, costs::toString);
    // Each owner of a transactional key also logs the beginning and the end of its lock.
    int lockEntries = level.isTransactional() ? 6 : 0;
    assertTrue(
        simulation.meter.diskWork().rowsStored() < (3.2 + lockEntries) * KEYS,
        simulation.meter.diskWork()::toString);
    assertEquals(List.of(), ask("KEYS", "*"));
  }

  private long clientBytes() {
    return gateway.process().frontEnd().services().clients().memoryBytes();
  }

  private Map<Cost, Double> costs(List<String> reply, Object... words) {
    return simulation.meter.measure(() -> assertEquals(reply, ask(words)));
  }

  private List<String> ask(Object... words) {
    return simulation.query(new Connection(simulation, gateway), List.of(new Call(words))).texts();
  }
}
