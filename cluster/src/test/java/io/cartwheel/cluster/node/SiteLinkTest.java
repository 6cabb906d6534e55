package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.FLOOR_MILLIS;
import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.await;
import static io.cartwheel.cluster.node.SimulatedSites.cut;
import static io.cartwheel.cluster.node.SimulatedSites.put;
import static io.cartwheel.cluster.node.SimulatedSites.remove;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Pack;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.kit.Wire;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SiteLinkTest extends TwoSites {
  @Test
  void write_isAnsweredLocally_andCrossesOnceToEachSite() {
    link(3);
    sites.add(1, 1);
    sites.sync();
    pass(FLOOR_MILLIS);
    long begun = east.time.wallMillis();

    east.set(1, "k", "v");

    assertTrue(east.time.wallMillis() - begun < 10);
    pass(sites.oneWayMillis + 20);
    assertEverywhere("k", "v");
    sites.sync();
    assertEquals(2, sites.count("site.sent-rows"));
  }

  @Test
  void wait_confirmsNothingThatWasLost_untilItIsRepaired() {
    link(1);
    sites.isLost = message -> message instanceof SiteMessages.Ship;
    east.set(0, "k", "v");

    assertEquals(0, await(east, 1, 8_000));
    assertTrue(admin(east).status().links().get(0).lagMillis() >= 8_000);

    reunite();
    assertEverywhere("k", "v");
  }

  @Test
  void leaderThatHasMissedAWrite_vouchesForNothing() {
    link(3);
    List<Machine> owners = east.preferenceList("k");
    sites.isLost = message -> message instanceof SiteMessages.Ship;
    owners.get(0).kill();
    assertNull(east.set(owners.get(1).index, "k", "v").failure());
    // Without the other owners' fitness, the first owner leads although it is behind.
    sites.isLostLocally =
        message -> message instanceof Message.Request || message instanceof SiteMessages.Fitness;
    owners.get(0).start();
    east.awaitLasting(east::allSeeEachOther, "return");
    assertEquals(0, await(east, 1, 8_000));
    reunite();
    assertEverywhere("k", "v");
  }

  @Test
  void watermark_staysBehindATransactionWhoseRowsAreOnTheirWay() {
    link(3);
    sites.isLostLocally =
        message ->
            message instanceof TransactionMessages.Apply
                || message instanceof TransactionMessages.Verdict
                || message instanceof BulkMessages.ApplyAll;
    List<String> keys = List.of("a", "b", "c", "d");
    sites.begin(east.machine(0), keys, SimulatedSites.increment(1), result -> {});
    pass(800);
    assertTrue(admin(east).status().links().get(0).lagMillis() >= 700);
    reunite();
    keys.forEach(key -> assertEverywhere(key, "1"));
  }

  @Test
  void silentLink_takesBoundedMemory_andLargeRowsFollowLater() {
    sites.waitingBytes = 16 << 20;
    link(1);
    sites.isLost = message -> true;
    for (int i = 0; i < 24; i++) {
      assertNull(east.set(0, "k" + i, "v".repeat(300_000)).failure());
      assertTrue(queuedBytes() <= sites.waitingBytes / 8);
    }
    pass(6_000);
    assertEquals(0, queuedBytes());

    reunite();
    assertEquals(24, west.machine(0).storedKeys().size());
  }

  private long queuedBytes() {
    return (Long) east.machine(0).metrics.getGauges().get("site.queued-bytes").getValue();
  }

  @Test
  void tombstone_outlastsACut_andIsThenPurgedEverywhere() {
    link(1);
    east.set(0, "k", "v");
    sites.sync();
    cut(east, west);
    sites.write(east, "k", Draft::delete);
    pass(5 * FLOOR_MILLIS);

    reunite();

    assertEverywhere("k");
    awaitPurge();
  }

  private void awaitPurge() {
    east.awaitLasting(
        () ->
            sites.all.stream()
                .flatMap(SimulatedSites::machines)
                .allMatch(node -> node.storedKeys().isEmpty()),
        "purge");
  }

  @Test
  void tombstone_staysWhileAnyNodeOfAnotherSiteIsDown() {
    east = sites.add(1, 1);
    west = sites.add(4, 1);
    Machine fallback = west.preferenceList("k").get(3);
    fallback.kill();
    east.set(0, "k", "v");
    sites.write(east, "k", Draft::delete);

    pass(5 * FLOOR_MILLIS);

    assertEquals(List.of("k"), east.machine(0).storedKeys());
    fallback.start();
    awaitPurge();
  }

  @Test
  void rowThatArrivesAfterThePurge_isRefused() {
    link(1);
    sites.isDoubled = message -> message instanceof SiteMessages.Ship;
    east.set(0, "k", "v");
    sites.sync();
    sites.heal();
    sites.write(east, "k", Draft::delete);

    pass(6 * FLOOR_MILLIS);

    assertEverywhere("k");
  }

  @Test
  void concurrentHeads_areSettledByOneSite() {
    link(1);
    sites.write(east, "cart", put(1));
    sites.write(west, "cart", put(2));
    sites.sync();

    for (int i = 0; i < 50; i++) {
      assertEquals(2, size(west, "cart"));
      assertEquals(2, size(east, "cart"));
      pass(50);
    }

    assertEquals(1, west.machine(0).row("cart").count());
    assertEquals(2, west.machine(0).count("site.sent-rows"), "its own head and element");
    assertEquals(3, east.machine(0).count("site.sent-rows"), "and one settled head");
  }

  private long size(SimulatedCluster site, String key) {
    return sites.show(site, key, draft -> OneCollection.fields(draft).size());
  }

  @Test
  void collectionThatAnotherSiteHasPersisted_survivesItsDeadline() {
    link(1);
    long deadline = east.time.wallMillis() + 2_000;
    sites.write(east, "cart", put(1).andThen(key -> key.expireAt(deadline)));
    sites.sync();
    cut(east, west);
    sites.write(west, "cart", key -> key.expireAt(Sibling.NO_EXPIRY));
    pass(6_000);

    reunite();

    assertEquals(1, size(east, "cart"));
  }

  @Test
  void queueFloor_risesOnlyWhenAllSitesHaveCaughtUp() {
    sites.graceMillis = 86_400_000;
    link(1);
    sites.write(east, "jobs", put(0));
    cut(east, west);
    churn(0, east);
    assertTrue(east.machine(0).row("jobs").elements().floor().isEmpty());

    reunite();
    churn(20, east);
    assertFalse(west.machine(0).row("jobs").elements().floor().isEmpty());
  }

  @Test
  void queueFloor_risesIfAnotherSiteConsumes() {
    // A packed key is closed between writes, and forgets when it last had a removal.
    sites.packing = new Pack.Limits(0, 0);
    sites.graceMillis = 86_400_000;
    link(1);
    sites.write(east, "jobs", put(0));
    long producer = east.machine(0).row("jobs").sibling(0).actor();

    churn(0, west);

    assertTrue(west.machine(0).row("jobs").elements().floor().timeOf(producer) > 0);
  }

  private void churn(int from, SimulatedCluster consumer) {
    for (int i = from; i < from + 20; i++) {
      sites.write(east, "jobs", put(i + 1));
      pass(100);
      sites.write(consumer, "jobs", remove(i));
      pass(100);
    }
  }

  @Test
  void firstOwnersOfTwoSites_haveDistinctPlacesForStreamIds() {
    link(1);
    assertEquals(
        List.of(0, 100),
        sites.all.stream()
            .map(site -> sites.show(site, "k", key -> key.execution().coordinator().globalPlace()))
            .toList());
  }

  @Tag("long")
  @Tag("simulation")
  @Test
  void catchingUp_sendsBytesInProportionToTheChanges() {
    int keys = Integer.getInteger("sites.keys", Tier.isRelease() ? 1_000_000 : 100_000);
    sites.partitions = 256;
    east = sites.add(1, 1);
    for (int i = 0; i < keys; i++) {
      east.beginSet(0, "k" + i, "v");
      pass(i % 500 == 0 ? 10 : 0);
    }
    west = sites.add(1, 1);
    for (int changed : new int[] {100, 1_000, 10_000}) {
      cut(east, west);
      pass(500);
      long repaired = sites.count("site.repaired-rows");
      IntStream.range(0, changed).forEach(i -> east.set(0, "k" + i, "v" + changed));
      long[] bytes = {0};
      sites.onCrossing =
          message ->
              bytes[0] += message instanceof SiteMessages.Report ? 0 : Wire.bytes(message).length;
      reunite();

      System.out.println(changed + " of " + keys + " keys: " + bytes[0] + " bytes");
      assertEverywhere("k" + (changed - 1), "v" + changed);
      assertEquals(changed, sites.count("site.repaired-rows") - repaired);
      assertTrue(bytes[0] < 400_000 + 2_000L * changed, bytes[0] + " bytes");
    }
  }
}
