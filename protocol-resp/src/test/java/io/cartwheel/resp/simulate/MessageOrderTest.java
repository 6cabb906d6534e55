package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.EventMessages;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.OrderMessages;
import io.cartwheel.cluster.node.Node;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order of messages and notifications, and the faults that its protocol has to survive. */
@NullMarked
@Tag("slow")
class MessageOrderTest extends GatewayFixture {
  private static final String POST =
      "EVAL \"local n = redis.call('INCR', KEYS[1]) redis.call('PUBLISH', 'room', n) return n\" ";
  private static final String STEP = POST + "1 key";
  private static final String TRANSACTION = POST + "2 key other";

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void membersAndGateways_keepTheOrder_whileItsSignalsAreLostDoubledAndReordered(
      Consistency level) {
    start(3, level);
    startGateway();
    startGateway();
    VirtualNetwork.Weather unreliable =
        (from, to, message, nanos) -> {
          boolean isSignal = partsOf(message).allMatch(MessageOrderTest::isSignal);
          return isSignal && simulation.random.nextInt(20) == 0
              ? new VirtualNetwork.Passage(
                  simulation
                      .random
                      .longs(simulation.random.nextInt(3), nanos, nanos + 30_000_000)
                      .boxed()
                      .toList(),
                  true)
              : new VirtualNetwork.Passage(
                  List.of(nanos + MessageWorkload.lagNanos(message, simulation.random)), false);
        };
    // The run sets its own weather when it begins.
    simulation.time.afterMillis(1, () -> simulation.network.setWeather(unreliable));

    WorkloadRun.runPhases(simulation, List.of(new MessageWorkload(simulation, true)), 2_000);

    Map<String, Long> counts = simulation.report().counts();
    assertTrue(counts.get("messages") > 100 && counts.get("notifications") > 30, counts::toString);
  }

  @Test
  void writesThatPublishNothing_sendNoSignal() {
    start(3, Consistency.EVENTUAL);
    at(other(0)).expect("CONFIG SET notify-keyspace-events Kl", "+OK");
    lose(message -> {
      assertFalse(isSignal(message), message::toString);
      return false;
    });

    at(other(0))
        .expect("EVAL \"return redis.call('INCR', KEYS[1])\" 1 key", ":1")
        .expect("EVAL \"return redis.call('INCR', KEYS[1])\" 2 key other", ":2");
  }

  @Test
  void deadExecutor_holdsUpNoWrite_andLosesItsPlace() {
    start(3, Consistency.EVENTUAL);
    InlineClient subscriber = subscribe();
    lose(message -> message instanceof OrderMessages.Release);
    at(other(0)).expect(TRANSACTION, ":1");
    InlineClient publisher = at(other(1)).send(STEP);
    pass(500);
    at(other(1)).expect("INCR key", ":3");
    assertEquals(List.of("1"), payloads(subscriber));

    other(0).kill();

    assertTrue(millisOf(() -> assertEquals(":2", publisher.reply())) < 500);
    assertEquals(List.of("2"), payloads(subscriber));
  }

  @Test
  void deadCoordinator_failsItsSteps_butNoTransaction() {
    start(3, Consistency.EVENTUAL);
    InlineClient subscriber = subscribe();
    lose(message -> message instanceof OrderMessages.Release);
    at(other(0)).expect(TRANSACTION, ":1");
    InlineClient step = at(other(0)).send(STEP);
    pass(50);
    InlineClient transaction = at(other(0)).send(TRANSACTION);
    pass(500);

    coordinator().kill();

    assertTrue(step.reply().matches("-NOQUORUM.*may still take effect.*"));
    assertEquals(":3", transaction.reply());
    assertEquals(List.of("1", "3"), payloads(subscriber));
  }

  @Test
  void publishAmongScripts_staysInDoubtWithThem_whenItsNodeIsCutOff() {
    start(3, Consistency.EVENTUAL);
    subscribe();
    InlineClient nearby = at(other(0)).expect("SUBSCRIBE room", "*3");
    lose(message -> message instanceof EventMessages.Notify);
    InlineClient publisher =
        at(other(0)).send(String.join("\r\n", TRANSACTION, "PUBLISH room x", TRANSACTION));
    assertEquals(List.of("1", "x", "2"), payloads(nearby));

    silence(other(0));
    pass(5_000);

    String replies = publisher.reply();
    assertTrue(replies.matches("(-NOQUORUM [^-]*may still take effect[^-]*){3}"), replies);
    assertFalse(nearby.hasReply());
  }

  @Test
  void longWaitInLine_causesNoError() {
    start(3, Consistency.EVENTUAL);
    InlineClient subscriber = subscribe();
    lose(message -> message instanceof OrderMessages.Release);
    at(other(0)).expect(TRANSACTION, ":1");
    InlineClient step = at(other(0)).send(STEP);
    pass(50);
    InlineClient transaction = at(other(1)).send(TRANSACTION);
    pass(20_000);

    lose(message -> false);

    assertEquals(List.of(":2", ":3"), List.of(step.reply(), transaction.reply()));
    assertEquals(List.of("1", "2", "3"), payloads(subscriber));
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENTUAL", "TRANSACTIONAL"})
  void waitingMessages_countAsClientMemory_holdNewScriptsBack_andFailNone(Consistency level) {
    start(3, level);
    long maxBytes = 2 << 20;
    List<SimulatedNode> nodes = List.of(coordinator(), other(0), startGateway(), startGateway());
    nodes.forEach(node -> node.config.clientsMaxMemoryBytes = maxBytes);
    InlineClient subscriber = subscribe();
    lose(message -> message instanceof OrderMessages.Release);
    at(other(0)).expect(TRANSACTION, ":1");
    String script =
        STEP.replace("return", "redis.call('PUBLISH', 'files', string.rep('x', 100000)) return");
    List<InlineClient> publishers = new ArrayList<>();
    for (int i = 0; i < 45; i++) {
      publishers.add(at(nodes.get(1 + i % 3)).send(script));
      pass(50);
    }

    for (SimulatedNode node : nodes) {
      boolean keepsMessages = level == Consistency.EVENTUAL || node != coordinator();
      assertEquals(
          keepsMessages, clientBytes(node) > maxBytes / 4, node + ": " + clientBytes(node));
      assertTrue(clientBytes(node) < maxBytes / 3, node + ": " + clientBytes(node));
      // Six messages fill the backlog of each publishing node.
      at(node).expect("GET key", "$2 19").expect("SET plain 1", "+OK");
    }
    pass(15_000);
    lose(message -> false);

    publishers.forEach(publisher -> assertTrue(publisher.reply().startsWith(":")));
    assertEquals(
        IntStream.rangeClosed(1, 46).mapToObj(String::valueOf).toList(), payloads(subscriber));
    simulation.await(
        "release", () -> nodes.stream().allMatch(node -> clientBytes(node) < 64 << 10));
  }

  private static long clientBytes(SimulatedNode node) {
    return node.process().frontEnd().services().clients().memoryBytes();
  }

  @Test
  void coordinatorThatStops_publishesAndAnswersFirst() {
    start(3, Consistency.EVENTUAL);
    InlineClient subscriber = subscribe();
    lose(message -> message instanceof OrderMessages.Release);
    at(other(0)).expect(TRANSACTION, ":1");
    InlineClient step = at(other(0)).send(STEP);
    pass(50);

    coordinator().process().node().stop(() -> {});
    pass(300);
    lose(message -> false);

    assertEquals(":2", step.reply());
    assertEquals(List.of("1", "2"), payloads(subscriber));
  }

  @Test
  void writeThatOnlyItsForwarderKnowsToBeStored_isPublishedByThatNode() {
    start(3, Consistency.EVENTUAL);
    InlineClient subscriber = subscribe();
    InlineClient publisher = at(other(1)).expect(STEP, ":1");
    lose(message ->
        message instanceof MergeMessages.Merged || message instanceof MergeMessages.MergedAll);

    publisher.send(STEP);
    simulation.await("reply", publisher::hasReply);

    assertEquals(":2", publisher.reply());
    assertEquals(List.of("1", "2"), payloads(subscriber));
  }

  @Test
  void backlogOfNotifications_slowsItsKeyDown_andLosesNone() {
    start(3, Consistency.TRANSACTIONAL);
    InlineClient subscriber = subscribeToEvents();
    InlineClient writer = at(other(0)).expect("INCR key", ":1");
    lose(message -> message instanceof EventMessages.Notified);
    int writes = 2;
    while (simulation.time.runUntil(writer.send("INCR key")::hasReply, 500)) {
      assertEquals(":" + writes++, writer.reply());
      assertTrue(writes < 1_000, "the backlog has no bound");
    }
    at(other(0)).expect("INCR other", ":1");

    lose(message -> false);

    assertEquals(":" + writes, writer.reply());
    pass(5_000);
    assertEquals(Collections.nCopies(writes, "incrby"), payloads(subscriber));
  }

  @ParameterizedTest
  @EnumSource(Consistency.class)
  void expiry_comesBetweenTheWritesAroundIt(Consistency level) {
    start(3, level);
    InlineClient subscriber = subscribeToEvents();
    for (SimulatedNode node : simulation.nodes) {
      InlineClient writer = at(node).expect("SET key 1 PX 20", "+OK");
      pass(21);
      writer.expect("INCR key", ":1");

      assertEquals(List.of("set", "expired", "incrby"), payloads(subscriber));
    }
  }

  @Test
  void transactionThatAwaitsItsLock_notifiesALaterSubscriber() {
    start(3, Consistency.LINEARIZABLE);
    SimulatedNode gateway = startGateway();
    pass(1_000);
    simulation.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(
            List.of(FaultSchedule.isOfStep(message, "(Try)?Lock.*") ? 100_000_000L : nanos), true));
    InlineClient writer = at(gateway).send("INCR key");
    pass(5);

    InlineClient subscriber = subscribeToEvents();

    assertFalse(writer.hasReply());
    assertEquals(":1", writer.reply());
    assertEquals(List.of("incrby"), payloads(subscriber));
  }

  @Test
  void multi_countsTheSubscribersOfEachMessage_alsoItsOwnSubscription() {
    start(3, Consistency.EVENTUAL);
    InlineClient subscriber = subscribe();
    InlineClient client = at(other(0)).expect("HELLO 3", "%").expect("MULTI", "+OK");
    for (String command :
        List.of(
            "PUBLISH room a",
            STEP,
            "PUBLISH empty b",
            "SPUBLISH room c",
            "SUBSCRIBE room",
            "PUBLISH room d",
            STEP)) {
      client.expect(command, "+QUEUED");
    }

    client.send("EXEC");

    assertEquals(List.of("a", "1", "d", "2"), payloads(subscriber));
    String reply = client.reply();
    assertTrue(reply.contains("*7 :1 :1 :0 :0 >3 $9 subscribe $4 room :1 :2 :2"), reply);
    assertEquals(List.of("d", "2"), payloadsIn(reply));
  }

  private SimulatedNode coordinator() {
    Node any =
        simulation.nodes.stream()
            .filter(SimulatedNode::isRunning)
            .findFirst()
            .orElseThrow()
            .process()
            .node();
    String name =
        NodeProbe.ownersOf(any, new Key(0, "key".getBytes(StandardCharsets.UTF_8))).first().value();
    return simulation.nodes.stream().filter(node -> node.name.equals(name)).findAny().orElseThrow();
  }

  private SimulatedNode other(int index) {
    return simulation.nodes.stream().filter(node -> node != coordinator()).toList().get(index);
  }

  private InlineClient subscribe() {
    return at(other(1)).expect("SUBSCRIBE room", "*3");
  }

  private InlineClient subscribeToEvents() {
    return at(other(1))
        .expect("CONFIG SET notify-keyspace-events K$x", "+OK")
        .expect("SUBSCRIBE __keyspace@0__:key", "*3");
  }

  private List<String> payloads(InlineClient subscriber) {
    pass(200);
    return payloadsIn(subscriber.reply());
  }

  private static List<String> payloadsIn(String received) {
    return Pattern.compile("message \\S+ \\S+ \\S+ (\\S+)")
        .matcher(received)
        .results()
        .map(one -> one.group(1))
        .toList();
  }

  /** Drops the frames that hold nothing but such messages. */
  private void lose(Predicate<Message> isLost) {
    simulation.network.setWeather((from, to, message, nanos) ->
        new VirtualNetwork.Passage(
            partsOf(message).filter(isLost.negate()).toList().isEmpty()
                ? List.of()
                : List.of(nanos),
            false));
  }

  private static Stream<Message> partsOf(Message message) {
    return message instanceof Message.Batch batch ? batch.messages().stream() : Stream.of(message);
  }

  private static boolean isSignal(Message message) {
    return message instanceof Message.AboutPublication || message instanceof OrderMessages.Delivery;
  }
}
