package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.BulkReadMessages.Answer;
import io.cartwheel.cluster.message.BulkReadMessages.Answers;
import io.cartwheel.cluster.ring.Consistency;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions that only read take no lock, and stay atomic. */
@Tag("slow")
class UnlockedReadsTest extends BulkReadFixture {
  private static final String UNLOCKED = "transaction.unlocked-reads";
  private static final String STALE = "transaction.stale-reads";
  private static final String LOCKING = ".*Lock.*|Open|StoreRecord";
  private static final String READ_BOTH =
      "\"return {redis.call('GET', KEYS[1]), redis.call('GET', ARGV[1])}\"";

  private SimulatedNode gateway;
  private InlineClient client;

  @Test
  void readersAtAllNodes_runSideBySide() {
    begin(3);
    List<SimulatedNode> nodes = List.of(gateway, startGateway(), startGateway(), member(0));
    pass(1_000);
    client.expect("MSET a 1 b 2 {a}c 3", "+OK").expect("SADD s x y", ":2").expect("SADD t y", ":1");
    String script = "EVAL \"return redis.call('MGET', KEYS[1], KEYS[2])\" 2 ";
    for (SimulatedNode node : nodes) {
      InlineClient one = at(node);
      for (int i = 0; i < 16; i++) {
        one.expect(script + "a b", "*2 $1 1 $1 2").expect("MGET a b {a}c s t none", "*6");
      }
    }
    pass(200);
    List<List<String>> reads =
        List.of(
            List.of("MGET a b none", "*3 $1 1 $1 2 $-1"),
            List.of("EXISTS a b none", ":2"),
            List.of("SINTER s t", "*1 $1 y"),
            List.of("MULTI\r\nGET a\r\nSCARD s\r\nEXEC", "*2 $1 1 :2"),
            List.of("MULTI\r\nGET a\r\nGET {a}c\r\nEXEC", "*2 $1 1 $1 3"),
            List.of(script.replace("EVAL", "EVAL_RO") + "a b", "*2 $1 1 $1 2"),
            List.of(script + "a b", "*2 $1 1 $1 2"),
            List.of(script + "a {a}c", "*2 $1 1 $1 3"));
    watch();

    List<InlineClient> clients = new ArrayList<>();
    nodes.forEach(node -> reads.forEach(read -> clients.add(at(node).send(read.get(0)))));
    pass(5);

    for (int i = 0; i < clients.size(); i++) {
      List<String> read = reads.get(i % reads.size());
      assertTrue(clients.get(i).hasReply(), read + " takes more than two round trips");
      String reply = clients.get(i).reply();
      assertTrue(reply.endsWith(read.get(1)), read + " answers " + reply);
    }
    assertEquals(0, countSent(LOCKING));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writeBetweenTheReadsOfTwoKeys_isSeenWholly(boolean doKeysExist) {
    begin(5);
    List<String> keys = keysApart();
    String early = keys.get(0);
    String late = keys.get(1);
    if (doKeysExist) {
      client.expect("MSET " + early + " old " + late + " old", "+OK");
      pass(10);
    }
    holdReadsOf(late);

    client.send("MGET " + early + " " + late);
    pass(3);
    at(member(0)).expect("MSET " + early + " new " + late + " new", "+OK");
    pass(3);
    release();

    assertEquals("*2 $3 new $3 new", client.reply());
    assertTrue(gateway.count(STALE) > 0);
  }

  @Test
  void writeBeforeTheReadOfAnUndeclaredKey_isSeenWholly() {
    begin(3);
    client.expect("MSET a old b old", "+OK");
    pass(10);
    client.send("EVAL_RO " + READ_BOTH + " 1 a b");
    simulation.time.runUntil(() -> countSent("Answers") > 0, 10);
    hold(one -> one.is("ReadAll"));
    pass(3);

    assertFalse(held.isEmpty());
    at(member(0)).expect("MSET a new b new", "+OK");
    pass(3);
    release();

    assertEquals("*2 $3 new $3 new", client.reply());
  }

  @Test
  void missingKey_getsAnotherVersion_whenARowComesAndGoes_orItsOwnerRestarts() {
    prepare(3);
    simulation.nodes.forEach(SimulatedNode::makeFallible);
    begin();
    SimulatedNode owner = ownersOf("k").get(0);
    long first = removalsAt(owner);
    assertEquals(first, removalsAt(owner));

    client.expect("SET k v", "+OK").expect("DEL k", ":1");
    simulation.await("purge", () -> simulation.nodes.stream().allMatch(n -> n.count("reaped") > 0));
    long afterPurge = removalsAt(owner);
    owner.kill();
    owner.start();
    simulation.awaitConvergence();
    pass(2_000);
    gateway = startGateway();
    client = at(gateway);
    pass(1_000);

    assertEquals(3, List.of(first, afterPurge, removalsAt(owner)).stream().distinct().count());
  }

  private long removalsAt(SimulatedNode owner) {
    watch();
    client.expect("GET k", "$-1");
    Sent reply =
        sent.stream()
            .filter(one -> one.from().equals(owner.address) && one.is("Answers"))
            .findFirst()
            .orElseThrow();
    long removals = ((Answers) reply.message()).answers().get(0).removals();
    assertNotEquals(0, removals);
    return removals;
  }

  @Test
  void missingKeyWithAnotherVersion_failsTheValidation() {
    begin(3);
    for (int i = 0; i < 5; i++) {
      client.expect("MGET a b", "*2 $-1 $-1");
      pass(200);
    }
    long staleBefore = gateway.count(STALE);
    hold(one -> one.message() instanceof Answers);
    client.send("MGET a b");
    pass(3);

    held.replaceAll(one -> new Sent(one.from(), one.to(), beforeARemoval((Answers) one.message())));
    release();

    assertEquals("*2 $-1 $-1", client.reply());
    assertEquals(staleBefore + 1, gateway.count(STALE));
  }

  private static Answers beforeARemoval(Answers reply) {
    return new Answers(
        reply.id(),
        reply.answers().stream()
            .map(one -> Answer.ofDigest(one.index(), one.digest(), one.removals() - 1))
            .toList());
  }

  @Test
  void keyThatIsRenewedJustBeforeItsExpiry_isNotSeenExpired() {
    begin(3);
    client.expect("SET b v", "+OK").expect("SET a v PX 30", "+OK");
    pass(2);
    hold(one -> one.is("Answers"));
    client.send("MGET a b");
    pass(3);

    at(member(0)).expect("PEXPIRE a 60000", ":1");
    pass(40);
    release();

    assertEquals("*2 $1 v $1 v", client.reply());
  }

  @Test
  void constantWritersAndReaders_starveNeither() {
    begin(3);
    client.expect("MSET a 0 b 0", "+OK");
    simulation.network.setWeather(VirtualNetwork.Weather.FAIR);
    long[] done = new long[6];
    long[] longestNanos = {0};
    for (int i = 0; i < done.length; i++) {
      Connection connection = new Connection(simulation, i < 4 ? gateway : member(i - 4));
      repeat(connection, i, done, longestNanos);
    }

    pass(500);

    for (long count : done) {
      assertTrue(count > 50, Arrays.toString(done));
    }
    assertTrue(longestNanos[0] < 50_000_000, longestNanos[0] + " ns");
  }

  /** Clients with odd numbers write. */
  private void repeat(Connection connection, int number, long[] done, long[] longestNanos) {
    String value = number + "-" + done[number];
    Call call =
        number % 2 == 1 ? new Call("MSET", "a", value, "b", value) : new Call("MGET", "a", "b");
    connection.send(
        call,
        () -> {
          assertEquals(1, call.texts().stream().distinct().count(), call::toString);
          done[number]++;
          longestNanos[0] = Math.max(longestNanos[0], call.endedNanos - call.beganNanos);
          repeat(connection, number, done, longestNanos);
        });
  }

  @Test
  void readerThatHasToLock_makesNoOtherReaderLock() {
    begin(3);
    client.expect("MSET a 1 b 2", "+OK");
    simulation.query("RPUSH", "list", IntStream.range(0, 200).boxed().toList());
    hold(one -> one.from().equals(member(0).address) && one.is("StoreRecord"));
    InlineClient locking = at(member(0)).send("EXISTS a b list");
    pass(10);
    long before = gateway.count(UNLOCKED);

    client.send("MGET a b");
    pass(5);
    assertFalse(client.hasReply());
    release();

    assertEquals(":3", locking.reply());
    assertEquals("*2 $1 1 $1 2", client.reply());
    assertEquals(before + 1, gateway.count(UNLOCKED));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'INCR', KEYS[2]", "'RPUSH', KEYS[2], 'x'", "'PUBLISH', 'news', 'x'"})
  void scriptThatSeldomWrites_writesExactlyOnce(String command) {
    begin(3);
    InlineClient subscriber = at(member(0)).expect("SUBSCRIBE news", "*3");
    String script =
        "EVAL \"if redis.call('GET', KEYS[1]) then redis.call("
            + command
            + ") end return 7\" 2 a b";
    for (int i = 0; i < 24; i++) {
      client.expect(script, ":7");
      pass(20);
    }
    assertTrue(gateway.count(UNLOCKED) > 0);

    client.expect("SET a yes", "+OK").expect(script, ":7");

    if (command.contains("PUBLISH")) {
      pass(10);
      assertEquals("*3 $7 message $4 news $1 x", subscriber.reply());
    } else {
      client.expect(command.contains("INCR") ? "INCR b" : "RPUSH b y", ":2");
    }
  }

  @Test
  void frozenOwner_isHedged() {
    begin(3);
    client.expect("MSET a 1 b 2", "+OK");
    for (int i = 0; i < 60; i++) {
      client.expect("MGET a b", "*2 $1 1 $1 2");
    }

    ownersOf("a").get(0).setPaused(true);

    assertTrue(millisOf(() -> client.expect("MGET a b", "*2 $1 1 $1 2")) < 20);
  }

  /** Two keys of which the first has a read quorum that does not own the second. */
  private List<String> keysApart() {
    List<String> keys = IntStream.range(0, 40).mapToObj(i -> "key" + i).toList();
    return keys.stream()
        .flatMap(first -> keys.stream().map(second -> List.of(first, second)))
        .filter(pair ->
            Collections.disjoint(ownersOf(pair.get(0)).subList(0, 2), ownersOf(pair.get(1))))
        .findFirst()
        .orElseThrow();
  }

  private void holdReadsOf(String key) {
    List<String> owners = ownersOf(key).stream().map(owner -> owner.address).toList();
    hold(one -> owners.contains(one.to()) && one.is("ReadAll"));
  }

  private void begin(int members) {
    prepare(members);
    begin();
  }

  private void begin() {
    simulation.startSteadyAt(Consistency.TRANSACTIONAL);
    gateway = startGateway();
    pass(1_000);
    client = at(gateway);
    watch();
  }
}
