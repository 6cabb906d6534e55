package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Removals at a gateway whose transactions hold about 400 elements, or 100 keys. */
@Tag("slow")
class LargeRemovalsTest extends GatewayFixture {
  private static final int SIZE = 1_000;
  private static final String TOO_LARGE = "ERR transaction exceeds";
  private static final String PARTLY = "; earlier steps of the command have taken effect";

  private SimulatedNode gateway;

  private void start(Consistency level, long transactionBytes) {
    prepare(3);
    simulation.nodes.forEach(node -> node.nodeLimits = RemovalRun.limitsWith(transactionBytes));
    simulation.startSteadyAt(level);
    gateway = newGateway();
    gateway.nodeLimits = member(0).nodeLimits;
    gateway.start();
    awaitLease(gateway);
  }

  private void start() {
    start(Consistency.TRANSACTIONAL, 256 << 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void trimToAFewItems_isOneTransaction_andKeepsTheExpiry(boolean isLinearizable) {
    start(isLinearizable ? Consistency.LINEARIZABLE : Consistency.TRANSACTIONAL, 256 << 10);
    fillList("log");
    ask("EXPIRE", "log", 1_000);
    List<String> expiry = ask("PEXPIRETIME", "log");

    List<Call> capped =
        List.of(
            new Call("LPUSH", "log", "new"),
            new Call("LTRIM", "log", 0, 2),
            new Call("RPUSH", "log", "last"),
            new Call("LRANGE", "log", 0, -1));
    assertEquals(
        List.of("1001", "OK", "4", "new", "e0", "e1", "last"), send(Call.transaction(capped)));

    simulation.awaitConvergence();
    for (SimulatedNode node : simulation.allNodes()) {
      at(node).expect("LRANGE log 0 -1", "*4 $3 new $2 e0 $2 e1 $4 last");
    }
    assertEquals(expiry, ask("PEXPIRETIME", "log"));
  }

  @Test
  void trimToAFewItemsInTheMiddle_fitsAMulti_whateverIsFetchedAhead() {
    start();
    fillList("log");
    List<Call> calls =
        List.of(new Call("LTRIM", "log", 500, 502), new Call("LRANGE", "log", 0, -1));
    assertEquals(List.of("OK", "e500", "e501", "e502"), send(Call.transaction(calls)));
  }

  @Test
  void trimToNothing_endsTheList_withItsExpiry() {
    start();
    fillList("log");
    ask("EXPIRE", "log", 1_000);
    String script = "redis.call('LTRIM', KEYS[1], 1, 0) return redis.call('RPUSH', KEYS[1], 'new')";
    assertEquals(List.of("1"), ask("EVAL", script, 1, "log"));
    assertEquals(List.of("-1"), ask("TTL", "log"));
  }

  @Test
  void rangeThatLeavesAFewMembers_isOneTransaction_alsoByRank() {
    start();
    fill("ZADD", "top", i -> List.of(i, "e" + i));
    ask("ZINCRBY", "top", 5, "e999");
    List<Call> calls =
        List.of(
            new Call("ZREMRANGEBYRANK", "top", 1, -3),
            new Call("ZINCRBY", "top", 1, "e999"),
            new Call("ZCARD", "top"));
    assertEquals(List.of("997", "3"), send(Call.transaction(calls)));
    at(gateway)
        .expect("ZRANGE top 0 -1 WITHSCORES", "*6 $2 e0 $1 0 $4 e998 $3 998 $4 e999 $4 1005");
  }

  @Test
  void streamThatIsCapped_keepsItsGroups_andItsCounts() {
    start();
    fillStream("events");
    ask("XGROUP", "CREATE", "events", "workers", "997-0");
    ask("XREADGROUP", "GROUP", "workers", "ada", "COUNT", 1, "STREAMS", "events", ">");

    Call add = new Call("XADD", "events", "MAXLEN", 3, "2000-0", "f", "new");
    assertEquals(List.of("2000-0"), send(Call.transaction(List.of(add))));

    assertEquals(List.of("1", "998-0", "998-0", "ada", "1"), ask("XPENDING", "events", "workers"));
    assertEquals(
        List.of("events", "999-0", "f", "v", "1000-0", "f", "v", "2000-0", "f", "new"),
        ask("XREADGROUP", "GROUP", "workers", "ada", "STREAMS", "events", ">"));
    List<String> info = ask("XINFO", "STREAM", "events");
    assertEquals("3", info.get(info.indexOf("length") + 1));
    assertEquals("1001", info.get(info.indexOf("entries-added") + 1));
  }

  @Test
  void streamThatIsEmptied_keepsItsLastId_andItsExpiry() {
    start();
    fillStream("events");
    ask("EXPIRE", "events", 1_000);
    assertEquals(
        List.of("1000"), send(Call.transaction(List.of(new Call("XTRIM", "events", "MAXLEN", 0)))));
    at(gateway).expect("XADD events 5-0 f v", "-ERR The ID").expect("PERSIST events", ":1");
  }

  @Test
  void removalsThatDoNotFit_workAlone_andInAPipeline() {
    start();
    fillList("log");
    assertEquals(List.of("0"), ask("LREM", "log", 0, "absent"));
    assertEquals(List.of("1"), ask("LREM", "log", -1, "e0"));
    List<Call> pipeline =
        List.of(
            new Call("LPUSH", "log", "first"),
            new Call("LTRIM", "log", 0, 299),
            new Call("RPUSH", "log", "last"),
            new Call("LRANGE", "log", -2, -1));
    assertEquals(List.of("e299", "last"), send(pipeline));
    assertEquals(List.of("301"), pipeline.get(2).texts());

    fill("ZADD", "due", i -> List.of(i / 10, "e" + i));
    assertEquals(List.of("600"), ask("ZREMRANGEBYSCORE", "due", "(9", 69));
    assertEquals(List.of("e99", "e700"), ask("ZRANGE", "due", 99, 100));

    fillStream("events");
    assertEquals(List.of("2000-0"), ask("XADD", "events", "MAXLEN", 300, "2000-0", "f", "v"));
    assertEquals(List.of("300"), ask("XLEN", "events"));
  }

  @Test
  void fewMembersOfALargeSet_areFoundByTheirScores() {
    start();
    for (int round = 0; round < 5; round++) {
      int first = round * SIZE;
      fill("ZADD", "due", i -> List.of((first + i) / 10, "e" + (first + i)));
    }
    Call removal = new Call("ZREMRANGEBYSCORE", "due", 10, 39);
    assertTooLarge(Call.transaction(List.of(removal)));
    assertEquals(List.of("300"), ask(removal.words));
    assertEquals(List.of("e99", "e400"), ask("ZRANGE", "due", 99, 100));
  }

  @Test
  void multi_scripts_andOtherCommands_areRefusedAsAWhole() {
    start();
    fillList("log");
    fill("ZADD", "due", i -> List.of(i, "e" + i));
    List<String> keys = fillKeys(300);

    assertTooLarge(Call.transaction(List.of(new Call("LTRIM", "log", 0, 299))));
    assertTooLarge(Call.transaction(List.of(new Call("DEL", keys))));
    assertTooLarge(List.of(new Call("EVAL", "redis.call('LREM', KEYS[1], 0, 'e1')", 1, "log")));
    assertTooLarge(List.of(new Call("LPOP", "log", 700)));
    assertTooLarge(List.of(new Call("ZREMRANGEBYRANK", "due", 0, 699)));

    assertEquals(List.of("1000"), ask("LLEN", "log"));
    assertEquals(List.of("1000"), ask("ZCARD", "due"));
    assertEquals(List.of("302"), ask("DBSIZE"));
  }

  @Test
  void linearizableKeys_areRefusedAsAWhole() {
    start(Consistency.LINEARIZABLE, 256 << 10);
    fillList("log");
    List<String> keys = fillKeys(300);
    assertTooLarge(List.of(new Call("LTRIM", "log", 0, 299)));
    assertTooLarge(List.of(new Call("DEL", keys)));
    assertEquals(List.of("1000"), ask("LLEN", "log"));
    assertEquals(List.of("301"), ask("DBSIZE"));
  }

  @Test
  void longDel_isOneTransactionIfItFits_andOtherwiseMakesNoAttempt() {
    start(Consistency.TRANSACTIONAL, 8 << 20);
    List<String> keys = IntStream.range(0, 9_000).mapToObj(i -> "k" + i).toList();
    fillKeys(500);
    long before = commits();
    assertEquals(List.of("500"), ask("DEL", keys));
    assertEquals(1, commits() - before);

    fillKeys(keys.size());
    long stale = gateway.count("transaction.stale-reads");
    assertEquals(List.of("9000"), ask("UNLINK", keys));
    assertEquals(stale, gateway.count("transaction.stale-reads"));
    assertEquals(List.of("0"), ask("DBSIZE"));
  }

  @Test
  void longDelWithinAHashTag_isOneTransactionIfItFits_whicheverKeysExist() {
    start(Consistency.TRANSACTIONAL, 8 << 20);
    List<String> keys = IntStream.range(0, 8_192).mapToObj(i -> "{user}" + i).toList();
    ask(
        "MSET",
        IntStream.range(0, 1_024)
            .mapToObj(i -> keys.get(8 * i))
            .flatMap(key -> Stream.of(key, "v"))
            .toList());
    long before = commits();
    assertEquals(List.of("1024"), ask("DEL", keys));
    assertEquals(1, commits() - before);
  }

  @Test
  void searchThatFindsNothing_disturbsNoWatch_butEachRemovingPartIsAnnounced() {
    start();
    fillList("log");
    InlineClient watcher = at(gateway).expect("WATCH log", "+OK");
    ask("LREM", "log", 0, "absent");
    watcher.expect("MULTI", "+OK").expect("LLEN log", "+QUEUED").expect("EXEC", "*1 :1000");

    at(gateway).expect("CONFIG SET notify-keyspace-events Kl", "+OK");
    InlineClient subscriber = at(gateway).expect("SUBSCRIBE __keyspace@0__:log", "*3");
    InlineClient cache =
        at(gateway)
            .expect("HELLO 3", "%")
            .expect("CLIENT TRACKING ON", "+OK")
            .expect("LLEN log", ":");
    watcher.expect("WATCH log", "+OK");
    pass(1_000);
    ask("LTRIM", "log", 0, 299);
    pass(100);
    watcher.expect("MULTI", "+OK").expect("LLEN log", "+QUEUED").expect("EXEC", "*-1");
    assertTrue(subscriber.reply().endsWith("ltrim"));
    assertTrue(cache.reply().endsWith("log"));
  }

  @Test
  void trim_goesOnWithoutItsClient() {
    start();
    fillList("log");
    Connection client = new Connection(simulation, gateway);
    client.send(new Call("LTRIM", "log", 0, 299), () -> {});
    awaitFirstPart();
    client.reset();
    simulation.await("end of the trim", () -> ask("LLEN", "log").equals(List.of("300")));
  }

  @Test
  void trim_leavesAloneWhatHasReplacedItsList() {
    start();
    fillList("log");
    Call trim = begin("LTRIM", "log", 700, -1);
    List<Integer> items = IntStream.range(0, 50).boxed().toList();
    send(Call.transaction(List.of(new Call("DEL", "log"), new Call("RPUSH", "log", items))));
    assertEquals(List.of("OK"), await(trim));
    assertEquals(List.of("50"), ask("LLEN", "log"));

    ask("DEL", "log");
    fillList("log");
    trim = begin("LTRIM", "log", 700, -1);
    ask("SET", "log", "text");
    assertEquals(List.of("OK"), await(trim));
    assertEquals(List.of("text"), ask("GET", "log"));
  }

  @Test
  void rewriteOfOldItemsMeanwhile_letsARemovalFinish() {
    start();
    fillList("log");
    Call trim = begin("LTRIM", "log", 700, -1);
    ask("LTRIM", "log", -310, -291);
    assertEquals(List.of("OK"), await(trim));
    assertEquals(List.of("10"), ask("LLEN", "log"));

    ask("DEL", "log");
    fill("RPUSH", "log", i -> List.of(i % 2));
    Call removal = begin("LREM", "log", 0, 0);
    ask("LTRIM", "log", -20, -1);
    await(removal);
    assertEquals(Collections.nCopies(10, "1"), ask("LRANGE", "log", 0, -1));
  }

  @Test
  void rewriteOfANewItemMeanwhile_failsATrim() {
    start();
    fillList("log");
    Call trim = begin("LTRIM", "log", 700, -1);
    ask("LSET", "log", -305, "new");
    ask("LTRIM", "log", -310, -291);
    assertTrue(await(trim).get(0).endsWith(PARTLY), trim.toString());
    assertEquals(List.of("20"), ask("LLEN", "log"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LSET log -2 x; LTRIM log -20 -1",
        "LTRIM log -20 -1; LSET log -2 x",
        "LTRIM log -20 -1; LINSERT log BEFORE other x"
      })
  void itemWrittenBesideARewrite_outlivesTheRemovalOfAllMatches(String commands) {
    start();
    String script =
        "for line in string.gmatch(ARGV[1], '[^;]+') do local words = {}"
            + " for word in string.gmatch(line, '%S+') do words[#words + 1] = word end"
            + " redis.call(unpack(words)) end";
    for (List<String> scripts : List.of(List.of(commands), List.of(commands.split(";", -1)))) {
      ask("DEL", "log");
      fill("RPUSH", "log", i -> List.of(i < 900 ? "x" : "other"));
      Call removal = begin("LREM", "log", 0, "x");
      scripts.forEach(lines -> ask("EVAL", script, 1, "log", lines));
      await(removal);
      assertEquals(1, Collections.frequency(ask("LRANGE", "log", 0, -1), "x"), scripts::toString);
    }
  }

  @Test
  void cappedAdd_whoseIdIsPassedMeanwhile_saysThatItHasTrimmed() {
    start();
    fillStream("events");
    Call add = begin("XADD", "events", "MAXLEN", 300, "2000-0", "f", "v").orError("ERR The ID");
    ask("XADD", "events", "3000-0", "f", "v");
    assertTrue(await(add).get(0).endsWith(PARTLY), add.toString());
  }

  @Test
  void errorAfterTheFirstCommit_saysSo() {
    start();
    fillList("log");
    Call trim = begin("LTRIM", "log", 0, 299);
    simulation.expectLastingFault();
    trim.orError("");
    member(0).kill();
    member(1).kill();
    String error = await(trim).get(0);
    assertTrue(error.matches("-(ERR|NOQUORUM) .*" + PARTLY), error);
    assertFalse(error.contains("nothing was written"), error);
  }

  private Call begin(Object... words) {
    Call removal = new Call(words).orError("ERR another LTRIM");
    new Connection(simulation, gateway).send(removal, () -> {});
    awaitFirstPart();
    assertEquals(Call.Outcome.PENDING, removal.outcome);
    return removal;
  }

  private void awaitFirstPart() {
    long before = commits();
    assertTrue(simulation.time.runUntil(() -> commits() > before, 10_000));
  }

  private List<String> await(Call call) {
    simulation.await("reply to " + call, () -> call.reply != null);
    return call.texts();
  }

  private long commits() {
    return gateway.samples("transaction.batch-size");
  }

  private void assertTooLarge(List<Call> calls) {
    Call.last(calls).orError(TOO_LARGE);
    send(calls);
    assertTrue(Call.last(calls).reply instanceof Reply.Error, calls.toString());
  }

  private List<String> ask(Object... words) {
    return send(List.of(new Call(words)));
  }

  /** Returns as soon as the reply is there, so that a removal under way gets no further. */
  private List<String> send(List<Call> calls) {
    Connection connection = new Connection(simulation, gateway);
    connection.send(calls, connection::reset);
    assertTrue(simulation.time.runUntil(() -> !connection.isOpen(), 60_000));
    return Call.last(calls).texts();
  }

  private void fillList(String key) {
    fill("RPUSH", key, i -> List.of("e" + i));
  }

  private void fill(String command, String key, IntFunction<List<Object>> wordsOfElement) {
    for (int from = 0; from < SIZE; from += 50) {
      IntStream numbers = IntStream.range(from, from + 50);
      ask(command, key, numbers.mapToObj(wordsOfElement).flatMap(List::stream).toList());
    }
  }

  private void fillStream(String key) {
    for (int from = 1; from <= SIZE; from += 100) {
      List<Call> adds = new ArrayList<>();
      IntStream.range(from, from + 100).forEach(i -> adds.add(new Call("XADD", key, i, "f", "v")));
      send(Call.transaction(adds));
    }
  }

  private List<String> fillKeys(int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> "k" + i).toList();
    for (int from = 0; from < count; from += 50) {
      ask(
          "MSET",
          keys.subList(from, from + 50).stream().flatMap(key -> Stream.of(key, "v")).toList());
    }
    return keys;
  }
}
