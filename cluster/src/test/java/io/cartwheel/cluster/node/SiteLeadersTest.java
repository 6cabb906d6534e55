package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.FLOOR_MILLIS;
import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.await;
import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.message.ExchangeMessages;
import io.cartwheel.cluster.message.MergeAll;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NullMarked
@Tag("slow")
class SiteLeadersTest extends TwoSites {
  private static final int KEYS = 200;

  private Runnable impair(Machine victim, LastingFault fault) {
    return sites.impair(east, victim, fault, new SplittableRandom(1));
  }

  private void linkThreeWithOne() {
    east = sites.add(3, 1);
    west = sites.add(1, 1);
    sites.sync();
    pass(FLOOR_MILLIS);
  }

  @Test
  void fullDisk_stopsNoFeed() {
    assertProgressDespite(LastingFault.FULL_DISK);
  }

  @Test
  void stalledDisk_stopsNoFeed() {
    assertProgressDespite(LastingFault.STALLED_DISK);
  }

  @Test
  void missingRoute_stopsNoFeed() {
    assertProgressDespite(LastingFault.NO_ROUTE_TO_SITE);
  }

  @Test
  void oneWayLink_stopsNoFeed() {
    assertProgressDespite(LastingFault.ONE_WAY_LINK);
  }

  @Test
  void repeatedPauses_stopNoFeed() {
    assertProgressDespite(LastingFault.SHORT_PAUSES);
  }

  private void assertProgressDespite(LastingFault fault) {
    linkThreeWithOne();
    new SitesLastingPhase(sites, east, new SplittableRandom(1)).run(fault);
  }

  @Test
  void nodeWithoutARoute_warns_andLeadsAgainUnderLoadOnceItHasOne() {
    linkThreeWithOne();
    Machine first = east.preferenceList("k").get(0);
    NodeState state = first.node.ring().state();
    Runnable end = impair(first, LastingFault.NO_ROUTE_TO_SITE);
    east.awaitLasting(() -> state.has(Condition.SITE_UNREACHABLE), "warning");
    assertEquals(
        1,
        machines(east)
            .filter(node -> node.node.ring().state().has(Condition.SITE_UNREACHABLE))
            .count());
    end.run();
    east.awaitLasting(
        () -> {
          west.beginSet(0, "{k}in", "v");
          east.beginSet(0, "k", "v");
          pass(40);
          return first.count("site.sent-rows") > 0;
        },
        "return of the lead");
    assertFalse(state.has(Condition.SITE_UNREACHABLE));
  }

  @Test
  void join_namesTheNodeWithoutARoute_andEndsOnceThatIsDrained() {
    east = sites.add(1, 1);
    west = sites.start(3, 1);
    NodeName first = west.machine(0).node.ring().ownership().of(0).first();
    Machine victim =
        machines(west).filter(one -> one.node.ring().self().equals(first)).findAny().orElseThrow();
    sites.impair(west, victim, LastingFault.NO_ROUTE_TO_SITE, new SplittableRandom(1));
    assertNull(sites.invite(west));
    assertNull(sites.join(west));

    NodeState state = west.machine(1).node.ring().state();
    west.awaitLasting(() -> state.has(Condition.SITES_WAITING), "warning");
    assertTrue(state.reason(Condition.SITES_WAITING).contains("waiting for " + first.value()));

    victim.node.ring().admin().drain().drain(() -> {});
    SimulatedSites.awaitState(west, Site.State.ACTIVE);
  }

  @Test
  void expiredCollection_isDeleted_thoughItsFirstOwnerHasNoRoute() {
    linkThreeWithOne();
    impair(east.preferenceList("cart").get(0), LastingFault.NO_ROUTE_TO_SITE);
    long deadline = east.time.wallMillis() + 2_000;
    sites.write(west, "cart", SimulatedSites.put(1).andThen(key -> key.expireAt(deadline)));
    east.awaitLasting(
        () -> west.machine(0).row("cart").siblings().stream().noneMatch(Sibling::isCollection),
        "deletion");
  }

  @Test
  void memberWithoutALinkToALeader_stillConfirmsWrites() {
    east = sites.add(4, 1);
    west = sites.add(1, 1);
    List<Machine> nodes = east.preferenceList("k");
    east.network.mute(nodes.get(0).address(), nodes.get(3).address());
    assertNull(east.set(nodes.get(0).index, "k", "v").failure());
    SiteAdmin admin = nodes.get(3).node.ring().admin().sites();
    assertEquals(1, east.<Integer>call(done -> admin.await(1, 20_000, done::accept), "WAIT"));
    assertEverywhere("k", "v");
  }

  @Test
  void secondOwnerThatAloneMissesTheFirst_confirmsNoneOfItsUnsentWrites() {
    linkThreeWithOne();
    List<Machine> owners = east.preferenceList("k");
    east.network.cut(owners.get(0).address(), owners.get(1).address());
    pass(500);
    sites.isLost = message -> message instanceof SiteMessages.Ship;
    assertNull(east.set(owners.get(0).index, "k", "v").failure());
    assertEquals(0, await(east, 1, 4_000));
    reunite();
    assertEverywhere("k", "v");
  }

  @Test
  void standIn_confirmsNoWriteThatItHasMissed() {
    linkThreeWithOne();
    List<Machine> owners = east.preferenceList("k");
    impair(owners.get(0), LastingFault.NO_ROUTE_TO_SITE);
    pass(3_000);
    sites.sync();
    sites.isLostAt =
        (to, message) ->
            to.equals(owners.get(1).address())
                && (message instanceof MergeMessages.Merge
                    || message instanceof MergeAll
                    || message instanceof ExchangeMessages.RowsCompared);
    assertNull(east.set(owners.get(0).index, "k", "v").failure());
    pass(800);
    assertEquals(List.of(), west.values(0, "k"));
    assertTrue(admin(east).status().links().get(0).lagMillis() >= 800);
    reunite();
    assertEverywhere("k", "v");
  }

  @Test
  void nodeThatIsCutOffFromItsOwnSite_doesNotKeepOtherSitesWritesOut() {
    linkThreeWithOne();
    east.silence(0);
    fill(west);
    assertEquals(1, await(west, 1, 20_000));
    assertEquals(KEYS, east.machine(1).storedKeys().size());
  }

  private void setQuorumsAtEast(String prefix, int n, int r, int w) {
    Keyspace keyspace =
        new Keyspace(prefix, n, r, w, Keyspace.Conflicts.NEWEST, 0, Keyspace.Fsync.EVERYSEC);
    KeyspaceAdmin admin = east.machine(0).node.ring().admin().keyspaces();
    assertNull(
        east.<String>call(
            done -> admin.change(all -> all.with(keyspace), false, done), "KEYSPACE"));
    pass(5_000);
  }

  private void loseAtLaterOwners(Predicate<Message> isLost) {
    List<String> later = east.preferenceList("k").stream().skip(1).map(Machine::address).toList();
    sites.isLostAt = (to, message) -> later.contains(to) && isLost.test(message);
  }

  private static boolean spreadsRows(Message message) {
    return message instanceof MergeMessages.Merge
        || message instanceof MergeAll
        || belongsToExchange(message);
  }

  private static boolean belongsToExchange(Message message) {
    return message instanceof ExchangeMessages.CompareRoots
        || message instanceof ExchangeMessages.RowsCompared;
  }

  @Test
  void rowThatOnlyTheReceiverHasStored_doesNotCountAsDelivered() {
    linkThreeWithOne();
    List<Machine> owners = east.preferenceList("k");
    loseAtLaterOwners(SiteLeadersTest::spreadsRows);
    assertNull(west.set(0, "k", "v").failure());
    // Long enough for the feed to end, and for the next one to compare the trees.
    assertEquals(0, await(west, 1, 15_000));
    assertEquals(1, machines(east).filter(node -> !node.storedKeys().isEmpty()).count());
    reunite();
    owners.get(0).kill();
    assertEquals(List.of("v"), east.values(owners.get(1).index, "k"));
  }

  @Test
  void rowThatOnlyTheReceiverHasStored_doesNotCountAsDeliveredAfterItsRestart() {
    linkThreeWithOne();
    List<Machine> owners = east.preferenceList("k");
    loseAtLaterOwners(SiteLeadersTest::spreadsRows);
    assertNull(west.set(0, "k", "v").failure());
    east.await(() -> !owners.get(0).storedKeys().isEmpty(), "row at the receiver");
    owners.get(1).kill();
    owners.get(2).kill();
    owners.get(0).kill();
    owners.get(0).start();
    assertEquals(0, await(west, 1, 15_000));
    owners.get(1).start();
    reunite();
    owners.get(2).start();
    owners.get(0).kill();
    assertEquals(List.of("v"), east.values(owners.get(1).index, "k"));
  }

  @Test
  void restartedReceiverThatOverlapsEveryWriteQuorumAlone_confirmsNoRowThatOnlyItHas() {
    linkThreeWithOne();
    setQuorumsAtEast("", 3, 1, 3);
    setQuorumsAtEast("queue:", 3, 1, 3);
    List<Machine> owners = east.preferenceList("k");
    loseAtLaterOwners(SiteLeadersTest::spreadsRows);
    assertNull(west.set(0, "k", "v").failure());
    east.await(() -> !owners.get(0).storedKeys().isEmpty(), "row at the receiver");
    owners.forEach(Machine::kill);
    owners.get(0).start();
    assertEquals(0, await(west, 1, 30_000));
    owners.get(1).start();
    owners.get(2).start();
    reunite();
    assertEquals(1, await(west, 1, 30_000));
    owners.forEach(owner -> assertEquals(1, owner.storedKeys().size()));
  }

  @Test
  void moreUnconfirmedRowsThanTheReceiverRemembers_doNotCountAsDelivered() {
    linkThreeWithOne();
    loseAtLaterOwners(SiteLeadersTest::spreadsRows);
    for (int i = 0; i < 257; i++) {
      west.beginSet(0, "{k}" + i, "v");
    }
    assertEquals(0, await(west, 1, 15_000));
    // The receiver could now replicate the rows that it remembers, but not the others.
    loseAtLaterOwners(SiteLeadersTest::belongsToExchange);
    assertEquals(0, await(west, 1, 15_000));
    reunite();
    assertTrue(machines(east).filter(node -> node.storedKeys().size() == 257).count() >= 2);
  }

  @Test
  void restartedOwnerWithOnlyFallbacks_receivesRows() {
    east = sites.add(5, 1);
    west = sites.add(1, 1);
    sites.sync();
    List<Machine> owners = east.preferenceList("k").subList(0, 3);
    owners.forEach(Machine::kill);
    assertNull(west.set(0, "k", "v").failure());
    owners.get(0).start();
    east.awaitLasting(() -> !owners.get(0).storedKeys().isEmpty(), "row at the last owner");
  }

  @Test
  void wipedNode_refillsFromItsOwnSite() {
    linkThreeWithOne();
    fill(east);
    east.machine(2).kill();
    east.machine(2).loseDisk();
    assertReturnsWithoutRowsOnTheLink(east.machine(2));
  }

  @Test
  void nodeThatWasDown_catchesUpFromItsOwnSite() {
    linkThreeWithOne();
    east.machine(2).kill();
    fill(east);
    assertReturnsWithoutRowsOnTheLink(east.machine(2));
  }

  private void assertReturnsWithoutRowsOnTheLink(Machine node) {
    sites.sync();
    long sent = sites.count("site.sent-rows");
    // Its own site is slow to serve it, as with much data.
    sites.isLostLocally = message -> message instanceof Message.Request;
    node.start();
    pass(3_000);
    sites.heal();
    east.awaitLasting(() -> node.storedKeys().size() == KEYS, "refill");
    pass(FLOOR_MILLIS);
    sites.sync();
    assertEquals(sent, sites.count("site.sent-rows"));
  }

  @Test
  void wipedNode_getsTheKeysWithoutALocalCopyFromTheOtherSite() {
    linkThreeWithOne();
    setQuorumsAtEast("queue:", 1, 1, 1);
    assertNull(east.set(0, "queue:k", "v").failure());
    fill(east);
    sites.sync();
    Machine owner = east.preferenceList("queue:k").get(0);
    owner.kill();
    owner.loseDisk();
    owner.start();
    east.awaitLasting(() -> owner.storedKeys().size() == KEYS + 1, "refill");
    assertTrue(west.machine(0).count("site.sent-rows") < 5);
  }

  private static void fill(SimulatedCluster site) {
    for (int i = 0; i < KEYS; i++) {
      assertNull(site.set(0, "k" + i, "v").failure());
    }
  }
}
