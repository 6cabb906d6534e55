package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.fake.FakeConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A simulated cluster for tests of the nodes that serve clients from outside its ring. */
@NullMarked
abstract class GatewayFixture {
  static final String NO_LEASE = "-CLUSTERDOWN this node has no lease";

  @TempDir Path directory;
  Simulation simulation;

  @AfterEach
  void stop() {
    simulation.gateways.all.forEach(SimulatedNode::close);
    simulation.sites.forEach(site -> site.nodes.forEach(SimulatedNode::close));
  }

  void prepare(int members) {
    simulation = Simulation.prepare(new Setup(1, members, 2, Set.of(), true), directory);
  }

  void start(int members, Consistency level) {
    prepare(members);
    simulation.startAt(level);
    pass(1_000);
  }

  /**
   * Starts transactional members and a gateway, whose messages all take {@link
   * CostMeter#DELAY_NANOS}.
   */
  SimulatedNode startSteadyWithGateway(int members) {
    prepare(members);
    simulation.startSteadyAt(Consistency.TRANSACTIONAL);
    SimulatedNode gateway = startGateway();
    pass(1_000);
    return gateway;
  }

  /** After {@link #prepare}: starts these members and three others as two linked sites. */
  Simulation linkSecondSite() {
    Simulation second =
        new Simulation(new Setup(1, 3, 1, Set.of(), true, 1), directory, false, simulation);
    for (Simulation site : simulation.sites) {
      site.nodes.forEach(node -> node.hasSitePort = true);
      site.startAt(Consistency.EVENTUAL);
      site.setKeyspace("h:", "CONFLICTS", "newest");
    }
    new LinkedSites(simulation, second).link();
    pass(2_000);
    return second;
  }

  /** The key's owners, its usual coordinator first. */
  List<SimulatedNode> ownersOf(String key) {
    return NodeProbe.ownersOf(
            member(0).process().node(), new Key(key.getBytes(StandardCharsets.UTF_8)))
        .committed()
        .stream()
        .flatMap(name -> simulation.nodes.stream().filter(node -> node.name.equals(name.value())))
        .toList();
  }

  /** The round trips between nodes that an action takes on a steady network. */
  long roundTripsOf(Runnable action) {
    return TimeUnit.MILLISECONDS.toNanos(millisOf(action)) / (2 * CostMeter.DELAY_NANOS);
  }

  SimulatedNode member(int index) {
    return simulation.nodes.get(index);
  }

  SimulatedNode newGateway() {
    return simulation.gateways.add();
  }

  SimulatedNode startGateway() {
    return startGateway(config -> {});
  }

  SimulatedNode startGateway(Consumer<FakeConfig> settings) {
    SimulatedNode gateway = newGateway();
    settings.accept(gateway.config);
    gateway.start();
    awaitLease(gateway);
    return gateway;
  }

  void awaitLease(SimulatedNode node) {
    simulation.await(
        () -> "lease at " + node + ": " + ringOf(node).state().byCode(),
        () ->
            ringOf(node).state().isReady()
                && ringOf(node).members().stream().allMatch(RingView.Peer::reachable));
  }

  static RingView ringOf(SimulatedNode node) {
    return node.process().node().ring();
  }

  InlineClient at(SimulatedNode node) {
    return new InlineClient(simulation.time, node);
  }

  void pass(long millis) {
    simulation.time.advanceMillis(millis);
  }

  long millisOf(Runnable action) {
    long begunNanos = simulation.time.monotonicNanos();
    action.run();
    return TimeUnit.NANOSECONDS.toMillis(simulation.time.monotonicNanos() - begunNanos);
  }

  /** Nothing passes between the node and the members, but their connections stay open. */
  void silence(SimulatedNode node) {
    for (SimulatedNode member : simulation.nodes) {
      simulation.network.mute(node.address, member.address);
      simulation.network.mute(member.address, node.address);
    }
  }

  /** Clients that wait for changes at one node get those that are made at the other. */
  void assertHears(SimulatedNode listener, SimulatedNode source) {
    String key = listener + "-" + source;
    InlineClient writer = at(source).expect("ACL SETUSER shop on >pw ~* +@all", "+OK");
    at(listener).expect("AUTH shop pw", "+OK");
    InlineClient subscriber = at(listener).expect("SUBSCRIBE " + key, "*3");
    InlineClient cache =
        at(listener)
            .expect("HELLO 3", "%")
            .expect("CLIENT TRACKING ON", "+OK")
            .expect("GET " + key, "_");
    InlineClient broadcast =
        at(listener).expect("HELLO 3", "%").expect("CLIENT TRACKING ON BCAST PREFIX " + key, "+OK");
    InlineClient worker = at(listener).send("BLPOP jobs 0");
    pass(100);

    writer
        .expect("PUBLISH " + key + " hello", ":")
        .expect("SET " + key + " 1", "+OK")
        .expect("RPUSH jobs job", ":1");
    pass(100);

    assertTrue(Stream.of(subscriber, cache, broadcast, worker).allMatch(InlineClient::hasReply));
    assertEquals("*3 $7 message $%d %s $5 hello".formatted(key.length(), key), subscriber.reply());
    assertTrue(cache.reply().endsWith(key));
    assertTrue(broadcast.reply().endsWith(key));
    assertTrue(worker.reply().endsWith("job"));
    writer.expect("ACL DELUSER shop", ":1");
    at(listener).expect("AUTH shop pw", "-WRONGPASS");
  }
}
