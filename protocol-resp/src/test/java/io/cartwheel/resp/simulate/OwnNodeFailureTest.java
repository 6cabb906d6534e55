package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.BlockingQueues;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.resp.command.SentinelRole;
import io.cartwheel.resp.protocol.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client sees when its own node is paused or cut off, in virtual time. */
@Tag("slow")
class OwnNodeFailureTest {
  @TempDir Path directory;

  private Simulation simulation;
  private SimulatedNode node;

  @BeforeEach
  void start() {
    simulation = Simulation.startSteady(3, 2, Consistency.EVENTUAL, directory);
    node = simulation.nodes.get(0);
  }

  @AfterEach
  void close() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  @Test
  void wakingNode_dropsAbandonedCommands_andRunsAwaitedOnes() {
    Connection impatient = after("SET", "a", "first");
    Connection patient = after("PING");
    Runnable resume = node.pause();
    send(impatient, "SET", "a", "old");
    impatient.endOutput();
    Call awaited = send(patient, "INCR", "n");
    assertEquals("OK", atPeer("SET", "a", "new"));
    pass(500);

    resume.run();
    pass(3_000);

    assertEquals("new", atPeer("GET", "a"));
    assertEquals(List.of("1"), awaited.texts());
    assertEquals(1, node.count("connections.abandoned"));
  }

  @Test
  void sendAndClose_runsAfterAShortStall_andOnceTheNodeIsAwake() {
    for (int pauseMillis : List.of(0, 350)) {
      Connection client = after("PING");
      Runnable resume = node.pause();
      send(client, "INCR", "n");
      client.endOutput();
      pass(pauseMillis);
      resume.run();
      pass(1_000);

      resume = node.pause();
      pass(700);
      resume.run();
      pass(1_000);
    }

    assertEquals("2", atPeer("GET", "n"));
  }

  @Test
  void cut_closesDataConnections_butNotThoseThatTheNodeCanServe() {
    simulation.setKeyspace("weak:", "R", 1, "W", 1, "FORCE");
    Connection worker = after("PING");
    Call pop = send(worker, "BRPOP", "jobs", 0);
    Call behindPop = send(worker, "SET", "weak:never", 1);
    Connection cache = after("CLIENT", "TRACKING", "ON", "BCAST");
    cache.onInvalidation = keys -> {};
    List<Connection> closed =
        List.of(
            worker,
            after("GET", "a"),
            after("SUBSCRIBE", "news"),
            after("PUBLISH", "other", 1),
            cache);
    Connection operator = after("RING", "EXPLAIN", "a");
    Connection weak = after("SET", "weak:a", 1);
    Connection explicit = after("GET", "a", "R", 1);

    cutOff();
    pass(2_500);

    closed.forEach(connection -> assertFalse(connection.isOpen()));
    assertNull(pop.reply);
    assertNull(behindPop.reply);
    assertTrue(ask(operator, "RING", "NODES").isAcknowledged());
    assertEquals(List.of("0"), ask(weak, "EXISTS", "weak:never").texts());
    assertTrue(ask(explicit, "SET", "a", 1, "W", 1).isAcknowledged());
  }

  @Test
  void cut_cancelsBlockedCommands_wheneverTheyRenewTheirPlaces() {
    List<Call> pops = new ArrayList<>();
    List<Connection> workers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      workers.add(after("PING"));
      pops.add(send(workers.get(i), "BRPOP", "jobs" + i, 0));
      pass(BlockingQueues.RENEWAL_MILLIS / 50);
    }

    cutOff();
    pass(4_000);

    pops.forEach(pop -> assertNull(pop.reply));
    workers.forEach(worker -> assertFalse(worker.isOpen()));
  }

  @Test
  void cut_answersWhatHasBegun_andRunsNothingElse() {
    Connection client = after("PING");
    cutOff();
    pass(700);
    Call begun = send(client, "SET", "a", 1);
    pass(10);
    Call between = send(client, "GET", "a");
    Call overtaking = send(client, "SET", "b", 1);
    simulation.await("loss of the quorum", node.process().node().ring()::isCutOff);
    Call late = send(client, "SET", "c", 1);

    simulation.await("close", () -> !client.isOpen());

    assertError("-NOQUORUM .*may still take effect", begun);
    assertError("-NOQUORUM .*has not run the command", between);
    assertError("-NOQUORUM .*may still take effect", overtaking);
    assertNull(late.reply);
    heal();
    assertEquals("0", atPeer("EXISTS", "c"));
  }

  @Test
  void newClients_areSentAwayForTenSeconds_andAgainAtTheNextCut() {
    for (int round = 0; round < 2; round++) {
      cutOff();
      pass(10_000);
      assertNull(ask(after("PING"), "GET", "a").reply);
      assertNull(ask(after("PING"), "FLUSHALL").reply);
      pass(2_000);
      Connection client = after("PING");
      assertError("-NOQUORUM 1 of 2.*", ask(client, "GET", "a"));
      heal();
      assertTrue(ask(client, "GET", "a").isAcknowledged());
    }
  }

  @Test
  void clusterPort_redirectsOnlyWhileCutOff_andClaimsNoSlots() {
    String ownHost = "10.0.0.1";
    after("RING", "DRAIN");
    assertTrue(ask(Connection.toClusterPort(simulation, node), "SET", "a", 1).isAcknowledged());
    after("RING", "UNDRAIN");
    cutOff();
    pass(2_000);
    Connection client = Connection.toClusterPort(simulation, node);

    assertError("-MOVED 15495 10.0.0.[23]:163791", ask(client, "SET", "a", 2));
    assertError("-MOVED 15495 .*", ask(client, "SSUBSCRIBE", "a"));
    pass(10_000);
    assertError("-NOQUORUM.*", ask(client, "GET", "a"));
    assertFalse(ask(client, "CLUSTER", "SLOTS").texts().contains(ownHost));

    heal();
    assertTrue(ask(client, "CLUSTER", "SLOTS").texts().contains(ownHost));
    assertEquals(List.of("1"), ask(client, "GET", "a").texts());
  }

  @Test
  void cutOffNode_flagsNoMasterThatItNames() {
    cutOff();
    pass(15_000);

    for (String command : List.of("CLUSTER NODES", "CLUSTER SHARDS")) {
      assertTrue(inline().send(command).reply().contains("fail"));
      Call call = ask(Connection.toClusterPort(simulation, node), List.of(command.split(" ", -1)));
      String reply =
          call.reply instanceof Reply.Verbatim lines ? lines.text() : call.texts().toString();
      assertTrue(reply.contains("10.0.0.2") && !reply.contains("fail"), reply);
    }
  }

  @Test
  void slotMap_listsReplicas_onlyWithoutAHandshake_andWhileItOmitsAMember() {
    assertEquals(0, runsWithReplica(inline()));

    after("RING", "DRAIN");

    assertEquals(2, runsWithReplica(inline()));
    assertEquals(0, runsWithReplica(inline().expect("HELLO 3", "%")));
    assertEquals(0, runsWithReplica(inline().expect("CLIENT SETINFO lib-ver 1", "+OK")));
  }

  private static int runsWithReplica(InlineClient client) {
    return client.send("CLUSTER SLOTS").reply().split("\\*4 :", -1).length - 1;
  }

  @Test
  void replicaOfSentinel_saysSoInInfoOnlyWhileCutOff_andThenHasItsClientsAskAgain() {
    node.process()
        .frontEnd()
        .services()
        .sentinelRole()
        .follow(() -> new SentinelRole.Master("peer", 7));
    inline().expect("ROLE", "*3 $6 master");
    assertTrue(inline().send("INFO replication").reply().contains("role:master"));

    cutOff();
    pass(15_000);
    assertTrue(inline().send("INFO replication").reply().contains("role:slave master_host:peer"));
    assertTrue(inline().send("INFO replication").reply().contains("link_down_since_seconds:-1"));
    assertTrue(inline().send("HELLO").reply().contains("role $7 replica"));
    Connection operator = after("INFO", "replication");
    Connection application = after("INFO", "replication");
    assertError("-NOQUORUM.*", ask(application, "GET", "a"));

    heal();
    simulation.await("close", () -> !application.isOpen());
    assertTrue(operator.isOpen());
    assertTrue(inline().send("INFO replication").reply().contains("role:master"));
  }

  private InlineClient inline() {
    return new InlineClient(simulation.time, node);
  }

  @Test
  void stallsOfAllPeers_belowTheFailureTimeout_closeNothing() {
    Connection client = after("GET", "a");
    // Each round begins at another point between two heartbeats.
    for (int round = 0; round < 10; round++) {
      List<Runnable> resumes = peers().stream().map(SimulatedNode::pause).toList();
      pass(990);
      resumes.forEach(Runnable::run);
      pass(1_030);
    }

    assertTrue(client.isOpen());
  }

  @Test
  void nodeInTheMajority_keepsClientsThatNoOtherNodeCouldServe() {
    simulation.setKeyspace("all:", "W", 3, "FORCE");
    Connection client = after("SET", "all:a", 1);
    simulation.expectLastingFault();
    peers().get(0).kill();
    pass(2_000);

    assertError("-NOQUORUM.*", ask(client, "SET", "all:a", 2));
    assertTrue(ask(client, "SET", "a", 2).isAcknowledged());
  }

  @Test
  void firstCommand_thatArrivesWithItsCloseAfterASilence_isDropped() {
    Connection unused = after("PING");
    cutOff();
    pass(3_000);
    heal();

    // The two arrive in one segment, so the loop takes no turn between them.
    Runnable resume = node.pause();
    send(unused, "SET", "a", "old");
    unused.endOutput();
    pass(1);
    resume.run();
    pass(1_000);

    assertEquals("0", atPeer("EXISTS", "a"));
  }

  private List<SimulatedNode> peers() {
    return simulation.nodes.subList(1, 3);
  }

  private void cutOff() {
    simulation.expectLastingFault();
    for (SimulatedNode peer : peers()) {
      simulation.network.mute(node.address, peer.address);
      simulation.network.mute(peer.address, node.address);
    }
  }

  private void heal() {
    simulation.network.heal();
    simulation.awaitConvergence();
  }

  private void pass(long millis) {
    simulation.time.advanceMillis(millis);
  }

  /** A new connection to the node, on which this command has succeeded. */
  private Connection after(Object... words) {
    Connection connection = new Connection(simulation, node);
    assertTrue(ask(connection, words).isAcknowledged());
    return connection;
  }

  private String atPeer(Object... words) {
    return String.join(" ", ask(new Connection(simulation, peers().get(0)), words).texts());
  }

  private Call ask(Connection connection, Object... words) {
    Call call = send(connection, words);
    simulation.await("end of " + call, () -> call.outcome != Call.Outcome.PENDING);
    return call;
  }

  private static Call send(Connection connection, Object... words) {
    Call call = new Call(words).orError("MOVED");
    connection.send(call, () -> {});
    return call;
  }

  private static void assertError(String pattern, Call call) {
    assertTrue(String.join(" ", call.texts()).matches(pattern), call.toString());
  }
}
