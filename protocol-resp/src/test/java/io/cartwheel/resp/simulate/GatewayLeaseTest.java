package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.KeyspaceChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The cluster waits for a gateway no longer than its lease, and takes nothing from it afterwards.
 */
@NullMarked
@Tag("slow")
class GatewayLeaseTest extends GatewayFixture {
  @Test
  void gatewayWithoutALease_refusesAndInvalidates_untilItHasCaughtUp() {
    start(3, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    InlineClient admin = at(member(0)).expect("ACL SETUSER shop on >pw ~* +@all", "+OK");
    InlineClient client = at(gateway);
    InlineClient cache =
        at(gateway).expect("HELLO 3", "%").expect("CLIENT TRACKING ON", "+OK").expect("GET k", "_");

    Runnable resume = gateway.pause();
    pass(4_000);
    admin.expect("ACL DELUSER shop", ":1");
    silence(gateway);
    client.send("SET k v");
    resume.run();

    assertTrue(client.reply().startsWith(NO_LEASE));
    assertTrue(cache.reply().startsWith(">2 $10 invalidate _"));
    client.expect("PUBLISH c m", NO_LEASE).expect("PING", "+PONG");
    client.expect("EVAL \"return redis.call('GET', 'k')\" 0", NO_LEASE);
    client
        .expect("MULTI", "+OK")
        .expect("EVAL \"return redis.call('INCR', KEYS[1])\" 1 k", "+QUEUED")
        .expect("EXEC", NO_LEASE);
    simulation.network.heal();
    assertTrue(simulation.time.runUntil(() -> !ringOf(gateway).lacksLease(), 5_000));
    client.expect("AUTH shop pw", "-WRONGPASS").expect("SET k v", "+OK");
  }

  @Test
  void pausedGateway_delaysAPublisherOnce_andInvalidatesNoCacheElsewhere() {
    start(3, Consistency.EVENTUAL);
    InlineClient cache =
        at(member(0))
            .expect("HELLO 3", "%")
            .expect("CLIENT TRACKING ON", "+OK")
            .expect("GET k", "_");
    InlineClient publisher = at(member(0));
    SimulatedNode gateway = startGateway();

    Runnable resume = gateway.pause();

    assertTrue(millisOf(() -> publisher.expect("PUBLISH c m", ":0")) < 1_300);
    assertTrue(millisOf(() -> publisher.expect("PUBLISH c m", ":0")) < 10);
    pass(40_000);
    assertEquals(List.of(), ringOf(member(0)).gateways());
    resume.run();
    awaitLease(gateway);
    assertFalse(cache.hasReply());
    assertHears(gateway, member(0));
  }

  @Test
  void changeOfKeyspaces_waitsForAPausedGateway_untilItsLeaseEnds() {
    start(3, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    Runnable resume = gateway.pause();

    at(member(0)).expect("RING KEYSPACE SET default CONSISTENCY transactional", "+OK");
    KeyspaceChange first = changeAt(member(0));
    pass(2_000);

    assertEquals(first, changeAt(member(0)));
    pass(2_000);
    assertNotEquals(first, changeAt(member(0)));
    simulation.await("end of the change", () -> !changeAt(member(0)).isUnderWay());
    resume.run();
    assertTrue(simulation.time.runUntil(() -> !ringOf(gateway).lacksLease(), 5_000));
    assertEquals(changeAt(member(0)), changeAt(gateway));
  }

  /** The owners grant a lease only once the requests from before the change have ended. */
  @ParameterizedTest
  @ValueSource(strings = {"SET k v", "GET k", "INCR k", "MGET k l", "MSET k 1 l 2", "RANDOMKEY"})
  void requestThatAwaitsReturningOwners_doesNotHoldUpTheirLeases(String command) {
    start(5, Consistency.TRANSACTIONAL);
    SimulatedNode gateway = startGateway();
    List<SimulatedNode> owners = ownersOf("k");
    InlineClient client = at(gateway);
    at(owners.get(2)).expect("SET k 1", "+OK");
    owners.subList(0, 2).forEach(owner -> simulation.network.cut(gateway.address, owner.address));
    pass(100);
    client.send(command);
    at(owners.get(2)).expect("RING KEYSPACE SET other: N 5 R 3 W 3", "+OK");
    pass(100);

    assertFalse(client.hasReply());
    simulation.network.heal();

    assertTrue(simulation.time.runUntil(client::hasReply, 1_000));
    String reply = client.reply();
    assertFalse(reply.startsWith("-"), reply);
  }

  private static KeyspaceChange changeAt(SimulatedNode node) {
    return NodeProbe.keyspaceChange(node.process().node());
  }

  @Test
  void backup_holdsAGatewaysWrites_untilTheLastMemberReleasesThem() {
    start(3, Consistency.EVENTUAL);
    InlineClient client = at(startGateway());
    List<InlineClient> tool = simulation.nodes.stream().map(this::at).toList();
    tool.forEach(member -> member.expect("SNAPSHOT HOLD id 2000", "$"));

    client.expect("SET single 1", "+OK").send("HMSET h a 1 b 2");
    for (InlineClient member : tool) {
      pass(100);
      assertFalse(client.hasReply());
      member.expect("SNAPSHOT RELEASE id", "$");
    }

    assertTrue(millisOf(() -> assertEquals("+OK", client.reply())) < 100);
  }

  @Test
  void backup_waitsForTheLeaseOfAPausedGateway_whichGetsNoneDuringTheHold() {
    start(3, Consistency.EVENTUAL);
    SimulatedNode gateway = startGateway();
    Runnable resume = gateway.pause();
    pass(1_500);

    at(member(0)).expect("SNAPSHOT HOLD id 2000", "-TRYAGAIN gateway gn0 is silent");
    pass(2_000);
    simulation.nodes.forEach(member -> at(member).expect("SNAPSHOT HOLD id 2000", "$"));
    InlineClient client = at(gateway).send("MSET a 1 b 2");
    resume.run();
    pass(1_500);

    assertTrue(ringOf(gateway).lacksLease());
    assertFalse(client.hasReply());
    assertEquals("+OK", client.reply());
  }

  /** One gateway is paused at each stage of a commit, and wakes after its keys have been purged. */
  @ParameterizedTest
  @EnumSource(names = {"TRANSACTIONAL", "LINEARIZABLE"})
  void transactionsOfPausedGateways_areWholeOrAbsent_andBringNoPurgedKeyBack(Consistency level) {
    prepare(3);
    simulation.startFallible(level);
    List<SimulatedNode> gateways = Stream.generate(this::startGateway).limit(16).toList();
    List<Runnable> resumes = new ArrayList<>();
    for (int i = 0; i < gateways.size(); i++) {
      SimulatedNode gateway = gateways.get(i);
      at(gateway).send("MSET a%s 1 b%s 1".formatted(gateway, gateway));
      long stageNanos = level == Consistency.LINEARIZABLE ? 900_000 : 250_000;
      simulation.time.after((i + 1) * stageNanos, () -> resumes.add(gateway.pause()));
    }
    pass(1_500);

    InlineClient client = at(member(0));
    Map<String, List<String>> keysByReply =
        gateways.stream()
            .map(gateway -> "a" + gateway + " b" + gateway)
            .collect(Collectors.groupingBy(keys -> client.send("DEL " + keys).reply()));
    assertEquals(Set.of(":0", ":2"), keysByReply.keySet());
    simulation.await(
        "purge",
        () -> simulation.nodes.stream().allMatch(node -> node.disk().count(NodeStore.ROWS) == 0));
    resumes.forEach(Runnable::run);
    gateways.forEach(this::awaitLease);
    pass(3_000);

    keysByReply.get(":2").forEach(keys -> client.expect("EXISTS " + keys, ":0"));
  }

  @Test
  void hundredGateways_serve_andHalfOfThemFailingHoldsNothingUp() {
    start(3, Consistency.TRANSACTIONAL);
    List<SimulatedNode> gateways = Stream.generate(this::newGateway).limit(100).toList();
    // With the default budgets, their tables of access times alone would take 400 MB of this heap.
    NodeSettings.Limits small =
        TestSettings.limits(1 << 20, 10, 100, 86_400_000L, 5_000, 8L << 20, 0, 32L << 20);
    gateways.forEach(gateway -> gateway.nodeLimits = small);
    gateways.forEach(SimulatedNode::start);
    gateways.forEach(this::awaitLease);
    gateways.forEach(gateway -> at(gateway).expect("INCR count", ":").expect("SUBSCRIBE c", "*3"));
    InlineClient client = at(gateways.get(99)).expect("PUBLISH c m", ":100");
    pass(1_000);
    long sent = simulation.network.sent();
    pass(1_000);
    // Five heartbeats a second, in both directions of each link.
    assertEquals(100 * 3 * 10, (double) (simulation.network.sent() - sent), 100);

    gateways.subList(0, 25).forEach(SimulatedNode::kill);
    gateways.subList(25, 50).forEach(this::silence);

    assertTrue(
        millisOf(() -> client.expect("INCR count", ":101").expect("PUBLISH c m", ":50")) < 1_500);
    simulation.setLevel("default", Consistency.EVENTUAL);
    assertEquals(50, ringOf(member(0)).gateways().size());
  }

  @Test
  void finalization_outwaitsAPausedGateway_andTellsAnOldOneToUpgrade() {
    int next = DataFormat.SUPPORTED.newest() + 1;
    start(3, Consistency.EVENTUAL);
    for (SimulatedNode member : simulation.nodes) {
      member.kill();
      member.build = new Build(new VersionRange(1, next), version -> true);
      member.start();
      simulation.awaitConvergence();
    }
    SimulatedNode old = startGateway();
    SimulatedNode upgraded = newGateway();
    upgraded.build = new Build(new VersionRange(next - 1, next), version -> true);
    upgraded.start();
    awaitLease(upgraded);
    Runnable resume = upgraded.pause();

    long millis = millisOf(() -> at(member(0)).expect("RING UPGRADE FINALIZE", "+OK"));
    resume.run();
    pass(1_000);

    assertTrue(2_500 < millis && millis < 4_000, millis + " ms");
    at(upgraded).expect("SET k v", "+OK");
    assertEquals(next, upgraded.admin().upgrade().active());
    at(old).expect("SET k v", NO_LEASE);
    String reason = ringOf(old).state().unreadyReason();
    assertTrue(reason.contains("upgrade " + old), reason);
  }
}
