package io.cartwheel.conformance.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.sites.DistantSite;
import io.cartwheel.conformance.workload.StrictLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The rolling upgrade of two linked sites in the recommended setup. All keys are transactional, and
 * clients that accept no error work at a gateway of each site throughout.
 */
@NullMarked
@Tag("long")
@Tag("upgrade")
@Timeout(1_800)
class GatewaySitesUpgradeTest {
  private static final int WAIT_MILLIS = 120_000;

  private final Path oldJars = PreviousRelease.V1_4_0.jars();

  @Test
  void linkedSitesWithGateways_failNoRequest_andKeepEveryWrite() throws Exception {
    try (Site east = new Site("east");
        Site west = new Site("west")) {
      List<Site> sites = List.of(east, west);
      west.link.join(east.link);
      assertEquals("+OK", east.link.ask("RING", "SITE", "HOME", "west:", "west"));
      for (Site site : sites) {
        site.startGateways();
        site.startClientsAt(0);
      }

      east.upgrade();
      String refusal = east.link.ask("RING", "UPGRADE", "FINALIZE");
      assertTrue(refusal.matches("-ERR cannot finalize .*west.*"), refusal);
      west.upgrade();
      for (Site site : sites) {
        site.finalizeUpgrade();
        sites.forEach(each -> each.load().awaitProgress());
      }

      for (Site site : sites) {
        site.awaitAtMembers("RING SITE STATUS", "shared-version=" + DataFormat.SUPPORTED.newest());
        site.load().awaitProgress();
        site.load().stopAndVerify(site.gateways);
      }
      east.assertReplicatedTo(west);
      west.assertReplicatedTo(east);
    }
  }

  private TestNode released(TestNode node) {
    return node.withJars(oldJars)
        .with(KillTest.PATIENT)
        .with("cluster.partitions=16", "keyspaces.default.consistency=transactional");
  }

  /** Three members and two gateways. The site is the home of the keys that begin with its name. */
  private final class Site implements AutoCloseable {
    private final String name;
    private final DistantSite link;
    private final List<TestNode> members;
    private final List<TestNode> gateways = new ArrayList<>();
    private final List<StrictLoad> loads = new ArrayList<>();

    Site(String name) {
      this.name = name;
      this.link = new DistantSite(name, GatewaySitesUpgradeTest.this::released);
      this.members = List.copyOf(link.cluster.nodes());
      KeyspaceAdmin.set(members, "west:", "CONSISTENCY", "transactional");
    }

    void startGateways() {
      gateways.add(released(link.addGateway()).start());
      gateways.add(released(link.addGateway()).start());
      gateways.forEach(this::awaitWritable);
    }

    void startClientsAt(int gateway) {
      loads.add(new StrictLoad(name + ":" + gateway + ":", List.of(gateways.get(gateway))));
      load().awaitProgress();
    }

    StrictLoad load() {
      return loads.get(loads.size() - 1);
    }

    /** The clients move from the old gateway to the new one, and use both for a while. */
    void upgrade() throws IOException {
      for (TestNode member : members) {
        member.awaitSafeToStop();
        member.stop();
        load().awaitProgress();
        member.withOwnClasses().start().awaitServing();
        members.forEach(TestNode::awaitSafeToStop);
        assertGatewaysExchangeMessages();
      }
      upgradeGateway(gateways.get(1));
      StrictLoad atOldGateway = load();
      startClientsAt(1);
      atOldGateway.stopAndVerify(gateways);
      upgradeGateway(gateways.get(0));
    }

    private void upgradeGateway(TestNode gateway) throws IOException {
      gateway.stop();
      awaitWritable(gateway.withOwnClasses().start());
      assertGatewaysExchangeMessages();
    }

    void finalizeUpgrade() throws IOException {
      awaitAtMembers("RING UPGRADE STATUS", "state=ready");
      assertEquals("+OK", link.ask("RING", "UPGRADE", "FINALIZE"));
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

    void assertReplicatedTo(Site other) throws IOException {
      link.awaitShipped();
      for (StrictLoad load : loads) {
        load.verify(gateways);
        load.verify(other.gateways);
      }
      String refusal = other.gateways.get(0).ask("INCR", name + ":probe");
      assertTrue(refusal.startsWith("-READONLY"), refusal);
      for (TestNode node : link.cluster.nodes()) {
        assertFalse(node.log().contains("it sent a message of type"), node::log);
      }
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
      link.close();
    }
  }
}
