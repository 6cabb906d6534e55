package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.ScanMessages;
import io.cartwheel.cluster.request.WakeUp;
import io.cartwheel.cluster.ring.Consistency;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A healthy cluster gives only answers that one Redis could give. */
@Tag("slow")
class RedisOrderTest extends MessageFixture {
  private static final String SLOW_SCRIPT =
      "EVAL \"redis.call('INCR', 'hot') for _ = 1, %d do redis.call('EXISTS', 'hot') end\" 0"
          .formatted(3 * SimulatedThreads.COMMANDS_PER_SECOND);

  private static final String PUBLISHING_SCRIPT =
      SLOW_SCRIPT
          .replace("end\"", "end return n\"")
          .replace("redis.call('INCR', 'hot')", "local n = redis.call('PUBLISH', 'mail', 'hi')");

  /** Runs the workload at two gateways, and at the members. */
  private Simulation.Report run(int database, Function<Simulation, Workload> create) {
    prepare(4);
    simulation.startFallible(Consistency.TRANSACTIONAL);
    simulation.gateways.startTwo();
    simulation.database = database;
    WorkloadRun.runPhases(simulation, List.of(create.apply(simulation)), 6_000);
    return simulation.report();
  }

  @Test
  void pipelinedReads_neverGoBackInTime() {
    assertTrue(run(0, ReadOrderWorkload::new).counts().get("ACKNOWLEDGED") > 1_000);
  }

  @Test
  void blockedClients_areServedBeforeTheWritersNextCommand() {
    assertTrue(run(0, ServedWorkload::new).counts().get("rounds of served clients") > 10);
  }

  @Test
  void flush_sparesLaterWrites_andMissesNoOtherKey() {
    assertTrue(
        run(FlushWorkload.DATABASE, FlushWorkload::new).counts().get("writes beside a flush") > 50);
  }

  @Test
  void transactionsThatScanAndWrite_excludeEachOther() {
    run(SeatWorkload.DATABASE, SeatWorkload::new);
    assertEquals(List.of("48"), simulation.query("DBSIZE").texts());
  }

  @Test
  void pipelineOfKeysThatHaveNotChanged_takesOneRoundTrip() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    at(gateway).expect("MSET a 1 b 2 c 3", "+OK");
    pass(200);

    for (SimulatedNode node : List.of(gateway, member(0))) {
      InlineClient client = at(node);
      assertEquals(
          1, roundTripsOf(() -> client.expect("GET a\r\nGET b\r\nGET c", "$1 1 $1 2 $1 3")));
    }
  }

  @Test
  void silentWaiter_delaysTheWriterByATenthOfASecond() {
    startWithGateways(3, Consistency.TRANSACTIONAL);
    at(gateway(1)).send("BLPOP jobs 0");
    pass(100);
    gateway(1).pause();
    InlineClient writer = at(gateway(0));

    long millis = millisOf(() -> writer.expect("RPUSH jobs a", ":1").expect("DEL jobs", ":1"));

    assertTrue(
        millis >= WakeUp.MAX_SILENCE_MILLIS && millis < WakeUp.MAX_SILENCE_MILLIS + 20,
        millis + " ms");
  }

  @Test
  void crowdOfWaiters_isServedBeforeTheWritersNextCommand_thoughThatTakesLong() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    InlineClient writer = at(gateway).expect("XGROUP CREATE jobs g $ MKSTREAM", "+OK");
    List<InlineClient> workers =
        IntStream.range(0, 40)
            .mapToObj(i ->
                at(gateway)
                    .send("XREADGROUP GROUP g w%d COUNT 1 BLOCK 0 STREAMS jobs >".formatted(i)))
            .toList();
    pass(2_000);

    long millis =
        millisOf(() ->
            writer.expect(
                "EVAL \"for _ = 1, 40 do redis.call('XADD', KEYS[1], '*', 'f', 'v') end\" 1 jobs",
                "$-1"));
    writer.expect("DEL jobs", ":1");

    assertTrue(millis > WakeUp.MAX_SILENCE_MILLIS, millis + " ms");
    for (InlineClient worker : workers) {
      String reply = worker.reply();
      assertTrue(reply.endsWith("$1 f $1 v"), reply + " after " + millis + " ms");
    }
  }

  @Test
  void workersThatBlockAgain_doNotHoldUpEachPushOfAPipeline() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    for (int i = 0; i < 2; i++) {
      at(gateway).send("BLPOP jobs 0\r\n".repeat(300).strip());
    }
    pass(100);
    InlineClient writer = at(gateway).send("RPUSH jobs a\r\n".repeat(300) + "SET sent 1");
    InlineClient observer = at(gateway);

    long millis =
        millisOf(() -> {
          while (!observer.send("GET sent").reply().equals("$1 1")) {
            pass(1);
          }
        });

    // A round trip takes 2 ms, and a push that waits takes several.
    assertTrue(millis < 300 && writer.hasReply(), millis + " ms");
  }

  @Test
  void flush_deletesAStreamThatAnIdleConsumerPolls() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    InlineClient consumer =
        at(gateway).expect("XADD jobs 1 f v", "$3").expect("XGROUP CREATE jobs g $", "+OK");
    delayScans(700);
    InlineClient flusher = at(gateway).send("FLUSHDB");
    pass(100);

    consumer.expect("XREADGROUP GROUP g idle STREAMS jobs >", "*-1");

    assertEquals("+OK", flusher.reply());
    consumer.expect("EXISTS jobs", ":0");
  }

  @Test
  void flushThatJoinsAnother_deletesWhatWasWrittenInBetween() {
    SimulatedNode gateway = startSteadyWithGateway(3);
    simulation.query("MSET", IntStream.range(0, 4_000).mapToObj(word -> "old:" + word).toList());
    InlineClient first = at(gateway).send("FLUSHDB");
    simulation.time.runUntil(() -> gateway.total("flush.keys") > 0, 1_000);

    at(gateway).expect("MSET a 1 b 1 c 1 d 1 e 1 f 1 g 1 h 1", "+OK");
    assertFalse(first.hasReply());

    at(gateway).expect("FLUSHDB", "+OK").expect("DBSIZE", ":0");
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void flush_deletesAHashWhoseFieldExpiresMeanwhile_butNotOneThatIsWritten(Consistency level) {
    startWithGateways(3, level);
    InlineClient client =
        at(gateway(0))
            .expect("HSET idle a 1 b 2", ":2")
            .expect("HSET busy a 1", ":1")
            .expect("HPEXPIRE idle 500 FIELDS 1 a", "*1 :1");
    delayScans(700);
    InlineClient flusher = at(gateway(1)).send("FLUSHDB");
    pass(600);
    client.expect("HLEN idle", ":1").expect("HSET busy b 2", ":1");

    assertEquals("+OK", flusher.reply());
    client.expect("EXISTS idle", ":0").expect("HLEN busy", ":2");
  }

  /** The questions for the cutoff are not delayed. */
  private void delayScans(long millis) {
    long endMillis = simulation.time.wallMillis() + millis;
    simulation.network.setWeather((_, _, message, drawn) ->
        new VirtualNetwork.Passage(
            List.of(
                isScan(message)
                    ? Math.max(drawn, 1_000_000 * (endMillis - simulation.time.wallMillis()))
                    : drawn),
            false));
  }

  private static boolean isScan(Message message) {
    return message instanceof Message.Batch batch
        ? batch.messages().stream().anyMatch(RedisOrderTest::isScan)
        : message.getClass().getEnclosingClass() == ScanMessages.class;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET hot",
        "INCR hot",
        "MGET hot cold",
        "EVAL \"return redis.call('INCR', 'hot')\" 0"
      })
  void closedConnection_losesTheCommandsBehindAnotherClientsScript(String waiting) {
    startWithSlowScripts();
    for (SimulatedNode node : List.of(gateway(0), gateway(1), member(0))) {
      InlineClient script = at(gateway(0)).send(SLOW_SCRIPT);
      pass(100);
      long dropped = node.total("connections.abandoned");
      InlineClient old = at(node).send(waiting + "\r\nSET state running");
      pass(1_000);
      assertFalse(old.hasReply(), old::reply);
      old.reset();
      at(member(1)).expect("SET state failed", "+OK");
      script.reply();
      pass(1_000);

      at(node).expect("GET state", "$6 failed");
      assertEquals(dropped + 1, node.total("connections.abandoned"));
    }
  }

  @Test
  void commandsBehindAScript_runIfTheirClientWaits_orIfTheScriptIsItsOwn() {
    startWithSlowScripts();
    at(gateway(0)).send(SLOW_SCRIPT + "\r\nSET own 1").reset();
    pass(100);

    InlineClient patient = at(gateway(1)).expect("INCR hot", ":2").send("SET patient 1");
    patient.reset();
    pass(100);

    at(member(0)).expect("MGET own patient", "*2 $1 1 $1 1");
  }

  private void startWithSlowScripts() {
    prepare(3);
    simulation.startAt(Consistency.TRANSACTIONAL);
    for (int i = 0; i < 2; i++) {
      SimulatedNode gateway = newGateway();
      gateway.hasSlowScripts = true;
      gateway.start();
      awaitLease(gateway);
    }
    pass(DETECTION_MILLIS);
    countAllSubscribers();
  }

  private void countAllSubscribers() {
    allNodes().forEach(node -> node.config.isPubSubClusterWide = true);
  }

  @Test
  void resetConnection_hasItsCommandsRun_alsoThroughAFailover_butNotThroughAPause() {
    startWithGateways(3, Consistency.TRANSACTIONAL);
    String lines = "RPUSH log a\r\nPING\r\nRPUSH log b\r\nPING\r\nRPUSH log c";
    ownersOf("log").getFirst().pause();
    at(gateway(0)).send(lines).reset();
    pass(5_000);
    InlineClient operator =
        at(gateway(0)).expect("LLEN log", ":3").expect("CLIENT PAUSE 1000 WRITE", "+OK");

    at(gateway(0)).send(lines).reset();
    pass(3_000);

    operator.expect("LLEN log", ":3");
    assertEquals(1, gateway(0).total("connections.abandoned"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNSUBSCRIBE mail", "UNSUBSCRIBE", "RESET", "QUIT"})
  void subscriberThatAScriptHasCounted_getsItsMessageBeforeItLeaves(String leaving) {
    startWithSlowScripts();
    InlineClient user = subscribe(gateway(1), "mail");
    InlineClient script = at(gateway(0)).send(PUBLISHING_SCRIPT);
    pass(100);

    user.send(leaving);

    assertEquals(":1", script.reply());
    pass(50);
    String received = user.reply();
    assertTrue(received.matches("\\*3 \\$7 message \\$4 mail \\$2 hi .+"), received);
    at(gateway(0)).expect("PUBSUB NUMSUB mail", "*2 $4 mail :0");
  }

  @Test
  void resetBehindARead_waitsForTheScript_andAClosedConnectionStopsAtAWaitingSubscription() {
    startWithSlowScripts();
    InlineClient user = at(gateway(1)).expect("HELLO 3", "%").expect("SUBSCRIBE mail", ">3");
    InlineClient script = at(gateway(0)).send(PUBLISHING_SCRIPT);
    pass(100);

    user.send("GET name\r\nRESET");
    InlineClient old = at(member(0)).send("SUBSCRIBE mail\r\nUNSUBSCRIBE\r\nSET state running");
    pass(1_000);
    old.reset();

    assertEquals(":1", script.reply());
    pass(100);
    assertEquals("_ >3 $7 message $4 mail $2 hi +RESET", user.reply());
    user.expect("EXISTS state", ":0");
  }

  @Test
  void holdOfAFailedNode_ends_andAScriptThatCountsMeanwhileSeesTheWaitingSubscriber() {
    startWithSlowScripts();
    at(gateway(0))
        .send(
            SLOW_SCRIPT.replace(
                "redis.call('INCR', 'hot')", "redis.call('PUBSUB', 'NUMSUB', 'mail')"));
    pass(100);
    InlineClient user = at(gateway(1)).send("SUBSCRIBE mail");
    subscribe(gateway(1), "other");
    assertFalse(user.hasReply());

    gateway(0).kill();

    at(member(0)).expect("EVAL \"return redis.call('PUBSUB', 'NUMSUB', 'mail')[2]\" 0", ":1");
    assertTrue(user.reply().startsWith("*3 $9 subscribe"));
  }

  @ParameterizedTest
  @CsvSource({"3000, PUBSUB NUMSUB web", "14000, PUBSUB NUMSUB web", "3000, PUBSUB CHANNELS"})
  void subscriberThatACountHasLeftOut_isDisconnected(int pauseMillis, String count) {
    startWithGateways(3, Consistency.TRANSACTIONAL);
    countAllSubscribers();
    for (SimulatedNode paused : List.of(gateway(1), member(2))) {
      InlineClient counted = subscribe(paused, "web");
      InlineClient other = subscribe(paused, "other");
      Runnable resume = paused.pause();
      pass(pauseMillis);

      at(gateway(0)).expect(count, count.endsWith("web") ? "*2 $3 web :0" : "*0");
      resume.run();
      pass(5_000);

      assertFalse(counted.isOpen(), paused::toString);
      assertEquals(count.endsWith("web"), other.isOpen());
      other.reset();
    }
  }

  @Test
  void allNodes_haveOneRunId_andGiveScriptsDifferentTimes() {
    startWithGateways(3, Consistency.TRANSACTIONAL);
    List<InlineClient> clients = allNodes().stream().map(this::at).toList();
    String runId = "EVAL \"return redis.call('INFO', 'server'):match('run_id:(%x+)')\" 0";
    assertEquals(1, clients.stream().map(client -> client.send(runId).reply()).distinct().count());

    String times =
        "EVAL \"return table.concat(redis.call('TIME'), '.')\" 0\r\n".repeat(300).strip();
    clients.forEach(client -> client.send(times));
    pass(1_000);

    assertEquals(
        300L * clients.size(),
        clients.stream()
            .flatMap(client -> Stream.of(client.reply().split(" ")))
            .filter(word -> word.contains("."))
            .distinct()
            .count());
  }

  @Test
  void countsAndRandomKeys_showTheTransactionsOwnWrites() {
    InlineClient client = at(startSteadyWithGateway(3)).expect("MSET a 1 b 1", "+OK");

    client.expect(
        "EVAL \"redis.call('DEL', 'a', 'b', 'x') redis.call('SET', 'c', 1) return {redis.call('DBSIZE'), redis.call('RANDOMKEY')}\" 0",
        "*2 :1 $1 c");
    Call exec =
        simulation.query(
            Call.transaction(
                List.of(
                    new Call("DBSIZE"),
                    new Call("SET", "d", 1),
                    new Call("DBSIZE"),
                    new Call("DEL", "c"),
                    new Call("KEYS", "*"),
                    new Call("SET", "e", 1))));

    assertEquals(List.of("1", "OK", "2", "1", "d", "OK"), exec.texts());
  }

  @Test
  void refusalOfAServerCommand_canBeCaught_andOtherwiseUndoesTheScript() {
    InlineClient client = at(startSteadyWithGateway(3));

    for (String command : List.of("'CLUSTER', 'NODES'", "'MEMORY', 'STATS'", "'SLOWLOG', 'LEN'")) {
      client
          .expect(
              "EVAL \"return redis.pcall(%s).err and redis.call('INCR', 'n')\" 0"
                  .formatted(command),
              ":")
          .expect("EVAL \"redis.call('INCR', 'n') redis.call(%s)\" 0".formatted(command), "-ERR");
    }

    client.expect("GET n", "$1 3");
  }
}
