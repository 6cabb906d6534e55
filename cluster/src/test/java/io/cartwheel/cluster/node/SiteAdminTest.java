package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.OneCollection.fields;
import static io.cartwheel.cluster.node.OneCollection.name;
import static io.cartwheel.cluster.node.SimulatedSites.FLOOR_MILLIS;
import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.await;
import static io.cartwheel.cluster.node.SimulatedSites.awaitState;
import static io.cartwheel.cluster.node.SimulatedSites.cut;
import static io.cartwheel.cluster.node.SimulatedSites.increment;
import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static io.cartwheel.cluster.node.SimulatedSites.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.kit.LastingFault;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.membership.stored.Restore;
import io.cartwheel.cluster.message.SiteMessages;
import io.cartwheel.cluster.message.StreamMessages;
import io.cartwheel.cluster.message.SystemMessages;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.site.Site;
import io.cartwheel.cluster.site.SiteAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SiteAdminTest extends TwoSites {
  private static String home(SimulatedCluster at, SimulatedCluster home, boolean isForced) {
    return at.call(
        done -> admin(at).moveHome(Database.ALL, "queue:", home.siteName, isForced, done), "HOME");
  }

  private String removeWest(boolean isForced) {
    return east.call(done -> admin(east).remove(west.siteName, isForced, done), "REMOVE");
  }

  private static boolean isReadOnly(SimulatedCluster site) {
    return site.set(0, "queue:probe", "v").failure() instanceof Failure.ReadOnly;
  }

  private void linkWithHomeInEast(int size) {
    link(size);
    assertNull(home(east, east, false));
    west.awaitLasting(
        () -> isReadOnly(west) && admin(west).status().homes().get(0).nextSite() == null, "home");
  }

  @Test
  void policyOfAKey_namesItsHome() {
    linkWithHomeInEast(1);
    KeyspaceAdmin keyspaces = west.machine(0).node.ring().admin().keyspaces();

    assertEquals(east.siteName, keyspaces.policyOf(TestUpdates.key("queue:a")).home());
    assertNull(keyspaces.policyOf(TestUpdates.key("other")).home());
  }

  @Test
  void home_movesOnlyWithAllItsWrites() {
    linkWithHomeInEast(3);
    sites.isLost = message -> message instanceof SiteMessages.Ship;
    east.set(1, "queue:a", "last");

    assertTrue(home(west, west, false).contains("at its present site"));
    assertNull(home(east, west, false));
    pass(2_000);
    assertTrue(isReadOnly(east) && isReadOnly(west));
    east.machine(0).kill();
    east.machine(0).start();
    sites.heal();

    west.awaitLasting(() -> !isReadOnly(west), "move");
    assertEquals(List.of("last"), west.values(0, "queue:a"));
    assertTrue(isReadOnly(east));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void memberThatHasMissedAMove_commitsNothingAtTheOldHome(boolean wasPaused) {
    link(3);
    sites.all.forEach(site -> setOption(site, KeyspaceOptions.CONSISTENCY, "linearizable"));
    assertNull(home(east, east, false));
    SimulatedCluster.Machine absent = east.machine(2);
    if (wasPaused) {
      absent.pause();
    } else {
      absent.kill();
    }
    machines(west).forEach(far -> east.network.cut(absent.siteAddress(), far.siteAddress()));
    pass(3_000);
    assertNull(home(east, west, false));
    west.awaitLasting(() -> !isReadOnly(west), "move");

    sites.isLostLocally = message -> message instanceof SystemMessages.SystemPull;
    if (wasPaused) {
      absent.resume();
    } else {
      absent.start();
    }
    List<Result<byte[]>> results = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      sites.begin(absent, List.of("queue:" + i), increment(1), results::add);
      pass(10);
    }
    sites.heal();

    east.await(() -> results.size() == 50, "answers");
    results.forEach(result -> assertNotNull(result.failure()));
  }

  @Test
  void memberThatReturns_failsNoTransactionAtTheHome() {
    link(3);
    sites.all.forEach(site -> setOption(site, KeyspaceOptions.CONSISTENCY, "linearizable"));
    assertNull(home(east, east, false));
    east.machine(2).kill();
    pass(3_000);

    east.machine(2).start();
    for (int i = 0; i < 100; i++) {
      sites.write(east, "queue:n", increment(1));
      pass(5);
    }

    assertEquals(List.of("100"), east.values(0, "queue:n"));
  }

  @Test
  void wait_isNotHeldUpByALinearizableLockAtAStalledDisk() {
    link(3);
    sites.all.forEach(site -> setOption(site, KeyspaceOptions.CONSISTENCY, "linearizable"));
    assertNull(home(east, east, false));
    List<SimulatedCluster.Machine> owners = east.preferenceList("queue:n");
    List<Result<byte[]>> results = new ArrayList<>();

    // The disk stalls between the lock and the commit.
    List<Runnable> faults = new ArrayList<>();
    sites.isLostLocally =
        message -> {
          if (message instanceof TransactionMessages.StoreRecord && faults.isEmpty()) {
            faults.add(
                sites.impair(
                    east, owners.get(1), LastingFault.STALLED_DISK, new SplittableRandom(1)));
          }
          return false;
        };
    sites.begin(owners.get(0), List.of("queue:n"), increment(1), results::add);
    pass(5_000);

    assertNull(results.get(0).failure());
    assertEquals(1, await(east, 1, 20_000));
    assertEquals(List.of("1"), west.values(0, "queue:n"));
  }

  @Test
  void forcedHome_servesAtOnce_andTheOldOneYieldsAtFirstContact() {
    linkWithHomeInEast(1);
    cut(east, west);

    assertNull(home(west, west, true));

    assertFalse(isReadOnly(west));
    reunite();
    assertTrue(isReadOnly(east));
    assertTrue(removeWest(true).contains("is the home of"));
  }

  @Test
  void writeOfSeveralKeys_mayReadAForeignKeyspace_butNotChangeIt() {
    linkWithHomeInEast(1);
    List<String> keys = List.of("{a}", "queue:{a}");
    Consumer<Draft> onlyFirst =
        key -> {
          if (key.key().equals(TestUpdates.key("{a}"))) {
            increment(1).accept(key);
          }
        };

    Result<byte[]> both =
        west.call(done -> sites.begin(west.machine(0), keys, increment(5), done), "write");
    Result<byte[]> one =
        west.call(done -> sites.begin(west.machine(0), keys, onlyFirst, done), "write");

    assertInstanceOf(Failure.ReadOnly.class, both.failure());
    assertNull(one.failure());
    assertEquals(List.of("1"), west.values(0, "{a}"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, Draft.EXPIRED_SLICE + 1})
  void transaction_mayReadAForeignHashWithExpiredFields_butNotSetOne(int count) {
    linkWithHomeInEast(1);
    long deadline = east.time.wallMillis() + 2_000;
    for (int i = 0; i < count; i++) {
      Element field = new Element(name(i), new byte[1], deadline);
      sites.write(east, "queue:h", put(-1).andThen(key -> fields(key).put(field)));
    }
    sites.sync();
    pass(deadline - west.time.wallMillis());
    List<String> keys = List.of("other", "queue:h");
    List<Result<byte[]>> results = new ArrayList<>();

    sites.begin(west.machine(0), keys, put(0), results::add);
    west.await(() -> results.size() == 1, "write");
    sites.begin(
        west.machine(0),
        keys,
        key -> fields(key).byName().range(0, fields(key).size()),
        results::add);
    west.await(() -> results.size() == 2, "read");

    assertInstanceOf(Failure.ReadOnly.class, results.get(0).failure());
    assertNull(results.get(1).failure());
  }

  @Test
  void removedSite_handsOverItsWrites_andIsRefusedForGood() {
    link(1);
    sites.isLost = message -> message instanceof SiteMessages.Ship;
    west.set(0, "k", "last");

    assertNull(removeWest(false));
    awaitState(west, Site.State.LEAVING);
    pass(1_000);
    assertTrue(isReadOnly(west));
    sites.heal();

    awaitRefusal(west, "has been removed");
    assertEquals(List.of("last"), east.values(0, "k"));
    assertTrue(sites.invite(west).contains("has been removed"));
  }

  @Test
  void rowsOfALostSite_reachAllThatStay() {
    link(1);
    SimulatedCluster north = sites.add(1, 1);
    pass(2 * FLOOR_MILLIS);
    cut(west, north);
    west.set(0, "k", "v");
    assertEquals(1, await(west, 2, 1_000));
    west.machine(0).kill();

    assertNull(removeWest(true));

    north.awaitLasting(() -> north.values(0, "k").equals(List.of("v")), "repair");
  }

  @Test
  void stranger_getsNothing_untilItIsAdded_andServesOnlyWhenFilled() {
    link(1);
    east.set(0, "k", "v");
    sites.sync();
    SimulatedCluster north = sites.start(1, 1);
    assertNull(sites.join(north));
    awaitRefusal(north, "has not been added");
    assertEquals(List.of(), north.machine(0).storedKeys());

    sites.isLost =
        message ->
            message instanceof SiteMessages.Ship || message instanceof StreamMessages.FetchedPage;
    assertNull(sites.invite(north));
    awaitState(north, Site.State.JOINING);
    pass(2_000);
    assertInstanceOf(Failure.Filling.class, north.get(0, "k", 0).failure());
    assertEquals(1, admin(north).status().links().get(0).toReceive());

    sites.heal();
    awaitState(north, Site.State.ACTIVE);
    assertEverywhere("k", "v");
    assertEquals(0, west.machine(0).count("site.sent-rows"), "one site fills it");
  }

  @Test
  void restoredCopy_isNoSite() {
    linkWithHomeInEast(1);
    west.machine(0).kill();
    west.machine(0).restore = new Restore.Settings(OptionalLong.of(west.time.wallMillis()), false);
    west.startAll();

    awaitRefusal(east, "has not been given RING SITE JOIN");

    assertFalse(isReadOnly(west));
    assertTrue(sites.join(west).contains("restored copy"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"transactional", "linearizable"})
  void keyspaceThatIsNotEventual_needsAHome_whoseRowsTheOthersAccept(String level) {
    link(3);
    setOption(east, KeyspaceOptions.CONSISTENCY, level);
    setOption(west, KeyspaceOptions.CONSISTENCY, level);
    assertTrue(isReadOnly(east));

    assertNull(home(east, east, false));
    sites.write(east, "queue:n", increment(1));
    sites.sync();
    assertEverywhere("queue:n", "1");

    assertNull(home(east, west, false));
    west.awaitLasting(() -> !isReadOnly(west), "move");
    sites.write(west, "queue:n", increment(1));
    sites.sync();
    assertEverywhere("queue:n", "2");
  }

  private void setOption(SimulatedCluster site, String name, String value) {
    setOption(site, "queue:", name, value);
  }

  @Test
  void waitAndMove_coverWritesOfAThirdSite_thatIsCutOff() {
    linkWithHomeInEast(1);
    SimulatedCluster north = sites.add(3, 1);
    pass(2 * FLOOR_MILLIS);
    cut(east, north);
    east.set(0, "k", "v");
    pass(200);
    assertEquals(2, await(west, 2, 5_000));
    assertEverywhere("k", "v");

    east.set(0, "queue:a", "last");
    assertNull(home(east, west, false));
    west.awaitLasting(() -> !isReadOnly(west), "first move");
    assertNull(home(west, north, false));
    north.awaitLasting(() -> !isReadOnly(north), "second move");
    assertEverywhere("queue:a", "last");
  }

  @Test
  void firstHome_waitsForTheWritesOfAllSites() {
    link(1);
    cut(east, west);
    assertNull(home(east, east, false));
    assertNull(west.set(0, "queue:a", "last").failure());
    assertTrue(isReadOnly(east));

    sites.heal();

    east.awaitLasting(() -> !isReadOnly(east), "home");
    assertEverywhere("queue:a", "last");
    assertTrue(isReadOnly(west));
  }

  @Test
  void siteThatFlushesKeptKeys_isReported_untilItKeepsThemToo() {
    linkWithHomeInEast(1);
    setOption(east, KeyspaceOptions.FLUSH, "keep");

    assertEquals(
        List.of(new SiteAdmin.Difference("s1", Database.ALL, "queue:", "flush", "keep", "delete")),
        admin(east).status().differences());
    west.await(() -> admin(west).status().differences().size() == 1, "the other site's report");

    setOption(west, KeyspaceOptions.FLUSH, "keep");
    east.await(() -> admin(east).status().differences().isEmpty(), "agreement");
  }

  @Test
  void weakerSite_isReported_andCanNeitherTakeNorRemoveTheHome() {
    linkWithHomeInEast(1);
    setOption(east, KeyspaceOptions.CONSISTENCY, "transactional");

    assertEquals(
        List.of(
            new SiteAdmin.Difference(
                "s1", Database.ALL, "queue:", "consistency", "transactional", "eventual")),
        admin(east).status().differences());
    assertTrue(home(east, west, false).contains("weaker consistency"));
    assertTrue(
        west.<String>call(
                done -> admin(west).moveHome(Database.ALL, "queue:", null, false, done), "HOME")
            .contains("must have a home"));
  }

  @Test
  void sitesThatRemoveEachOther_leaveTheOldest() {
    link(1);
    cut(east, west);
    west.set(0, "k", "v");
    assertNull(removeWest(false));
    assertNull(west.<String>call(done -> admin(west).remove("s0", false, done), "REMOVE"));

    sites.heal();

    awaitRefusal(west, "has been removed");
    assertFalse(isReadOnly(east));
    assertEquals(List.of("v"), east.values(0, "k"));
  }

  @Test
  void lag_survivesARestart_andIsWhatAForcedHomeGivesUp() {
    linkWithHomeInEast(1);
    pass(40_000);
    cut(east, west);
    pass(20_000);
    east.machine(0).kill();
    east.startAll();

    SiteAdmin.Link link = admin(east).status().links().get(0);
    assertEquals(25_500, (double) link.lagMillis(), 5_500);
    assertEquals("no node answers at " + west.machine(0).siteAddress(), link.downReason());
    assertEquals(20_500, (double) admin(west).lagOfHomeMillis(Database.ALL, "queue:", "s1"), 500);
  }
}
