package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The rolling upgrade of a site with two gateways and transactional keys. Clients that accept no
 * error work at a gateway throughout, on keys that begin with the site's name.
 */
final class GatewayUpgrade implements AutoCloseable {
  private static final int WAIT_MILLIS = 120_000;

  private final String name;
  private final PreviousRelease release;
  private final List<TestNode> members;
  private final List<TestNode> gateways;
  private final List<StrictLoad> loads = new ArrayList<>();

  /** All nodes have the jars of the release. The members run, and the gateways do not yet. */
  GatewayUpgrade(
      String name, PreviousRelease release, List<TestNode> members, List<TestNode> gateways) {
    this.release = release;
    this.name = name;
    this.members = members;
    this.gateways = gateways;
  }

  /** Upgrades and finalizes a cluster that has no link. */
  void run() throws IOException {
    start();
    upgrade();
    finalizeUpgrade();
    finish();
  }

  /** Upgrades this site and then a linked one, and finalizes both. */
  void runWith(GatewayUpgrade other) throws IOException {
    List<GatewayUpgrade> sites = List.of(this, other);
    assertEquals("+OK", members.get(0).ask("RING", "SITE", "HOME", other.name + ":", other.name));
    sites.forEach(GatewayUpgrade::start);

    upgrade();
    if (release.needsFinalization()) {
      String refusal = members.get(0).ask("RING", "UPGRADE", "FINALIZE");
      assertTrue(refusal.matches("-ERR cannot finalize .*" + other.name + ".*"), refusal);
    }
    other.upgrade();
    for (GatewayUpgrade site : sites) {
      site.finalizeUpgrade();
      sites.forEach(each -> each.load().awaitProgress());
    }

    for (GatewayUpgrade site : sites) {
      site.awaitAtMembers("RING SITE STATUS", "shared-version=" + DataFormat.SUPPORTED.newest());
      site.finish();
    }
    assertReplicatedTo(other);
    other.assertReplicatedTo(this);
  }

  private void start() {
    gateways.forEach(TestNode::start);
    gateways.forEach(this::awaitWritable);
    startClientsAt(0);
  }

  private void finish() throws IOException {
    load().awaitProgress();
    load().stopAndVerify(gateways);
    for (StrictLoad load : loads) {
      load.verify(gateways);
    }
    for (TestNode node : Stream.concat(members.stream(), gateways.stream()).toList()) {
      assertFalse(node.log().contains("it sent a message of type"), node::log);
    }
  }

  private void startClientsAt(int gateway) {
    loads.add(new StrictLoad(name + ":" + gateway + ":", List.of(gateways.get(gateway))));
    load().awaitProgress();
  }

  private StrictLoad load() {
    return loads.get(loads.size() - 1);
  }

  /** The clients move from the old gateway to the new one, and use both for a while. */
  private void upgrade() throws IOException {
    for (TestNode member : members) {
      if (member == members.getLast()) {
        // Without a ring the release announces cluster version 1, and here meets only new members.
        restartMember(member, member::deleteData);
      }
      restartMember(member, member::withOwnClasses);
    }
    // Likewise a gateway of the release, which announces version 5 at each start.
    restartGateway(gateways.get(1));
    restartGateway(gateways.get(1).withOwnClasses());
    StrictLoad atOldGateway = load();
    startClientsAt(1);
    atOldGateway.stopAndVerify(gateways);
    restartGateway(gateways.get(0).withOwnClasses());
  }

  private void restartMember(TestNode member, Runnable whileStopped) throws IOException {
    member.awaitSafeToStop();
    member.stop();
    load().awaitProgress();
    whileStopped.run();
    member.start().awaitServing();
    members.forEach(TestNode::awaitSafeToStop);
    assertGatewaysExchangeMessages();
  }

  private void restartGateway(TestNode gateway) throws IOException {
    gateway.stop();
    awaitWritable(gateway.start());
    assertGatewaysExchangeMessages();
  }

  private void finalizeUpgrade() throws IOException {
    awaitAtMembers(
        "RING UPGRADE STATUS", release.needsFinalization() ? "state=ready" : "state=finalized");
    assertEquals("+OK", members.get(0).ask("RING", "UPGRADE", "FINALIZE"));
    awaitAtMembers(
        "RING UPGRADE STATUS", "version=" + DataFormat.SUPPORTED.newest() + " state=finalized");
    assertGatewaysExchangeMessages();
  }

  private void assertGatewaysExchangeMessages() throws IOException {
    for (int i = 0; i < gateways.size(); i++) {
      try (RawClient subscriber = gateways.get(i).connect(WAIT_MILLIS)) {
        StrictLoad.call(subscriber, "SUBSCRIBE", "news");
        assertEquals(":1", gateways.get(1 - i).ask("PUBLISH", "news", "hello"));
        assertEquals("*3 $7 message $4 news $5 hello", RawClient.shown(subscriber.read()));
        StrictLoad.call(subscriber, "UNSUBSCRIBE");
      }
    }
  }

  private void assertReplicatedTo(GatewayUpgrade other) throws IOException {
    Await.until(
        "the writes of " + name + " have crossed",
        WAIT_MILLIS,
        () -> members.get(0).ask("RING", "SITE", "WAIT", "1", "10000").equals(":1"));
    for (StrictLoad load : loads) {
      load.verify(other.gateways);
    }
    String refusal = other.gateways.get(0).ask("INCR", name + ":probe");
    assertTrue(refusal.startsWith("-READONLY"), refusal);
  }

  private void awaitWritable(TestNode gateway) {
    awaitReply(gateway, "SET " + name + ":probe 0", "+OK");
    awaitReply(gateway, "INFO ring", "members_reachable:3");
  }

  void awaitAtMembers(String command, String text) {
    members.forEach(member -> awaitReply(member, command, text));
  }

  private void awaitReply(TestNode node, String command, String text) {
    Await.quietly(
        command + " shows " + text + " at " + name,
        WAIT_MILLIS,
        () -> node.ask(command.split(" ", -1)).contains(text));
  }

  @Override
  public void close() {
    loads.forEach(StrictLoad::close);
  }
}
