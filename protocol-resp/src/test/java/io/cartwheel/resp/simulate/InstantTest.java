package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Ownership;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each command, script and transaction has one instant, however long it waits. Keys that begin with
 * {@code l} are linearizable, those with {@code t} transactional, and the others eventual.
 */
class InstantTest {
  private static final String NOW =
      "local function now() local t = redis.call('TIME') return t[1] * 1000 + math.floor(t[2] / 1000) end ";

  /** Shorter than any timeout, so that nothing runs again just because it has waited. */
  private static final int DELAY_MILLIS = 60;

  private Simulation simulation;

  /** The last owner of the keys with the hash tag k; the others need not ask it. */
  private SimulatedNode slow;

  private SimulatedNode quick;

  /** A pattern for the messages of {@link #slow} that are delayed. */
  private String delayed = "";

  private int delays;
  private boolean missesWrites;
  private boolean delaysAllNodes;

  @BeforeEach
  void start(@TempDir Path directory) {
    simulation = Simulation.start(new Setup(1, 3, 1, Set.of(), true), directory);
    simulation.setLevel("l", Consistency.LINEARIZABLE);
    simulation.setLevel("t", Consistency.TRANSACTIONAL);
    slow = owner(2);
    quick = owner(0);
    simulation.network.setWeather(this::passage);
  }

  @AfterEach
  void stop() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @Test
  void timeToLive_countsFromTheExecution() {
    ask("SET string v");
    ask("SADD set v");
    delayed = "Forward|Lock.*";
    for (String key : List.of("e{k}", "t{k}", "l{k}")) {
      for (String line : List.of("SET # v NX PX 100", "PSETEX # 100 v", "MSETEX 1 # v NX PX 100")) {
        ask("DEL " + key);
        assertLivesFromItsReply(key, call(line.replace("#", key)));
      }
      for (String line :
          List.of(
              "PEXPIRE # 100 LT",
              "GETEX # PX 100",
              "SET # w IFEQ v PX 100",
              "TXN CALL 3 PEXPIRE # 100")) {
        ask("SET " + key + " v EX 100");
        assertLivesFromItsReply(key, call(line.replace("#", key)));
      }
      for (String source : List.of("string", "set")) {
        assertLivesFromItsReply(
            key, new Call("RESTORE", key, 100, ask("DUMP " + source), "REPLACE"));
      }
    }
  }

  @Test
  void defaultTimeToLive_countsFromTheExecution() {
    assertEquals("OK", ask("RING KEYSPACE SET d DEFAULT-TTL 100ms"));
    simulation.setLevel("d", Consistency.EVENTUAL);
    delayed = "Forward";
    for (String line :
        List.of(
            "SETNX # v",
            "INCR #",
            "APPEND # v",
            "SETBIT # 1 1",
            "PFADD # v",
            "JSON.SET # $ 1",
            "SADD # v")) {
      ask("DEL d{k}");
      assertLivesFromItsReply("d{k}", call(line.replace("#", "d{k}")));
    }
  }

  private void assertLivesFromItsReply(String key, Call write) {
    replyTo(begin(write));
    long leftMillis = Long.parseLong(ask("PTTL " + key));
    assertTrue(
        leftMillis > 100 - DELAY_MILLIS / 2 && leftMillis <= 100, write + " leaves " + leftMillis);
  }

  @Test
  void transaction_showsOneInstant() {
    delayed = "Forward|Lock.*|StoreRecord";
    for (String key : List.of("e{k}", "t{k}", "l{k}")) {
      for (String other : List.of(key, "elsewhere")) {
        List<Call> calls =
            Call.transaction(
                Stream.of("TIME", "SET # v PX 900", "PTTL #", "PEXPIRETIME #", "EXISTS " + other)
                    .map(line -> call(line.replace("#", key)))
                    .toList());

        List<String> replies = simulation.query(new Connection(simulation, slow), calls).texts();

        long millis =
            Long.parseLong(replies.get(0)) * 1_000 + Long.parseLong(replies.get(1)) / 1_000;
        assertEquals(List.of("OK", "900", Long.toString(millis + 900)), replies.subList(2, 5));
      }
    }
  }

  @Test
  void pausedRead_findsAKeyThatWasRenewed() {
    for (String key : List.of("e{k}", "l{k}")) {
      assertEquals("v", readAcrossAPause("SET " + key + " v PX 150", "GET " + key));
      assertTrue(Long.parseLong(readAcrossAPause("SET " + key + " v PX 150", "PTTL " + key)) > 50);
    }
  }

  @Test
  void pausedRead_asksAgainForAValueThatItLacks() {
    missesWrites = true;

    assertEquals("v", readAcrossAPause("SET e{k} v PX 150", "GET e{k}"));
  }

  @Test
  void pausedQuery_findsAFieldThatWasRenewed() {
    for (String key : List.of("e{k}", "l{k}")) {
      assertEquals(
          "v", readAcrossAPause("HSETEX " + key + " PX 150 FIELDS 1 f v", "HGET " + key + " f"));
    }
  }

  @Test
  void slowQuery_showsNoFieldBesideOneThatWasWrittenAfterItsExpiry() {
    for (String key : List.of("e{k}", "t{k}", "l{k}")) {
      delayed = "";
      ask("HSET " + key + " lasting v");
      ask("HSETEX " + key + " PX 30 FIELDS 1 first v");
      simulation.time.advanceMillis(5);
      delaysAllNodes = true;
      Call query = beginUntilSent(call("HKEYS " + key), "CheckPack|CheckElements");
      delayed = "";
      simulation.time.advanceMillis(30);
      ask("HSET " + key + " second v");

      String fields = replyTo(query);
      assertFalse(fields.contains("first") && fields.contains("second"), key + ": " + fields);
    }
  }

  /** The node pauses after it has asked another replica, while the write is repeated elsewhere. */
  private String readAcrossAPause(String write, String read) {
    delayed = "";
    simulation.time.advanceMillis(1_000);
    ask(write);
    simulation.time.advanceMillis(10);
    Call call =
        beginUntilSent(
            call(read), missesWrites ? "ReadRow" : "CheckRow|CheckPack|CheckElements|ReadRow");
    Runnable resume = slow.pause();
    delayed = "";
    simulation.time.advanceMillis(DELAY_MILLIS + 10);
    ask(write);
    simulation.time.advanceMillis(100);
    resume.run();
    return replyTo(call);
  }

  @Test
  void script_doesNotReviveAKeyThatItLocksLate() {
    for (String key : List.of("t{k}", "l{k}")) {
      assertNotRevived("SET " + key + " v PX 40", "GET " + key, "GETEX " + key + " PERSIST");
    }
  }

  @Test
  void script_doesNotReviveAFieldThatItLocksLate() {
    assertNotRevived(
        "HSETEX l{k} PX 40 FIELDS 1 f v", "HGET l{k} f", "HGETEX l{k} PERSIST FIELDS 1 f");

    // The same before the first owner can remove the field, which the script would notice as a
    // write.
    ask("HSETEX l{k} PX 40 FIELDS 1 f v");
    delaysAllNodes = true;
    String renewal = "now() return redis.call('HGETEX', 'l{k}', 'PERSIST', 'FIELDS', 1, 'f')";
    assertEquals("", replyTo(begin(new Call("EVAL", NOW + renewal, 0))));
  }

  private void assertNotRevived(String write, String read, String renewal) {
    ask(write);
    simulation.time.advanceMillis(5);
    Call script =
        beginUntilSent(
            new Call("EVAL", NOW + "now() return redis.call(unpack(ARGV))", 0, call(renewal).words),
            "Lock.*");
    simulation.time.advanceMillis(40);
    assertEquals("", ask(read));
    assertNull(script.reply);

    assertEquals("", replyTo(script));
    assertEquals("", ask(read));
  }

  @Test
  void script_seesNoWriteFromAfterItsInstant() {
    Call script =
        beginUntilSent(
            new Call("EVAL", NOW + "return now() - redis.call('GET', 'l{k}')", 0), "Lock.*");
    simulation.time.advanceMillis(10);
    ask("SET l{k} " + simulation.time.wallMillis());

    assertTrue(Long.parseLong(replyTo(script)) >= 0, script.toString());
  }

  @Test
  void script_seesNoElementFromAfterItsInstant() {
    ask("HSET l{k} f 0 other 0");
    simulation.time.advanceMillis(5);
    Call script =
        beginUntilSent(
            new Call("EVAL", NOW + "return now() - redis.call('HGET', 'l{k}', 'f')", 0), "Lock.*");
    simulation.time.advanceMillis(10);
    ask("HSET l{k} f " + simulation.time.wallMillis());

    assertTrue(Long.parseLong(replyTo(script)) >= 0, script.toString());
  }

  @Test
  void script_runsAgainOnlyIfItHasUsedTheTime() {
    Call script =
        beginUntilSent(
            new Call("EVAL", "return redis.call('SET', 'l{k}', 'v', 'NX', 'PX', 100)", 0),
            "Lock.*");

    assertEquals("OK", replyTo(script));
    assertEquals(
        2, delays, "the optimistic attempt gives up on the slow link, and one more locks first");
  }

  @Test
  void script_thatFindsOtherExpiringKeysInEachRun_ends() {
    // The key of each 50 ms expires at their end, which is before the script can lock it.
    long first = simulation.time.wallMillis() / 50;
    List<Call> sets = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      sets.add(new Call("SET", "l{k}" + i, "v", "PXAT", (first + i + 1) * 50));
    }
    simulation.query(Call.transaction(sets));
    delayed = "Lock.*";

    Call script =
        begin(
            new Call(
                "EVAL",
                NOW
                    + "local begun = now() local key = 'l{k}' .. (math.floor(begun / 50) - ARGV[1])"
                    + " return {redis.call('PERSIST', key), now() - begun}",
                0,
                first));

    assertEquals("0 0", replyTo(script));
    assertEquals("v", ask("GET l{k}79"));
  }

  @Test
  void manyFieldsThatExpireTogether_areRemovedAtEachLevel() {
    List<String> fields = IntStream.range(0, 700).mapToObj(i -> "f" + i + " v").toList();
    for (String key : List.of("e{k}", "t{k}", "l{k}")) {
      ask("HSET " + key + " lasting v");
      ask("HSETEX " + key + " PX 100 FIELDS 700 " + String.join(" ", fields));
      simulation.time.advanceMillis(100);

      assertEquals("lasting v", ask("HGETALL " + key));
    }
  }

  private SimulatedNode owner(int place) {
    Ownership ring = simulation.nodes.get(0).process().node().ring().ownership();
    int partition = ring.partitionOf(new Key("k".getBytes(StandardCharsets.UTF_8)));
    String name = ring.of(partition).preferenceList().get(place).value();
    return simulation.nodes.stream().filter(node -> node.name.equals(name)).findAny().orElseThrow();
  }

  private VirtualNetwork.Passage passage(String from, String to, Message message, long delayNanos) {
    if (missesWrites
        && to.equals(slow.address)
        && FaultSchedule.isOfStep(message, "Merge|MergeAll")) {
      return new VirtualNetwork.Passage(List.of(), false);
    }
    boolean isDelayed =
        (delaysAllNodes || from.equals(slow.address)) && FaultSchedule.isOfStep(message, delayed);
    delays += isDelayed ? 1 : 0;
    return new VirtualNetwork.Passage(
        List.of(isDelayed ? DELAY_MILLIS * 1_000_000L : delayNanos), isDelayed);
  }

  private static Call call(String line) {
    return new Call(List.of(line.split(" ")));
  }

  private Call begin(Call call) {
    new Connection(simulation, slow).send(call, () -> {});
    return call;
  }

  private Call beginUntilSent(Call call, String messages) {
    delayed = messages;
    delays = 0;
    begin(call);
    simulation.time.runUntil(() -> delays > 0, 1_000);
    assertNull(call.reply);
    return call;
  }

  private String replyTo(Call call) {
    simulation.time.runUntil(() -> call.reply != null, 10_000);
    assertTrue(call.isAcknowledged(), call.toString());
    return String.join(" ", call.texts());
  }

  private String ask(String line) {
    Call call = call(line);
    new Connection(simulation, quick).send(call, () -> {});
    return replyTo(call);
  }
}
