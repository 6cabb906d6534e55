package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.awaitState;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.site.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that joins brings nothing to the existing sites. */
class SiteJoinTest extends TwoSites {
  private void start(int size) {
    sites.graceMillis = 60_000;
    east = sites.add(1, 1);
    east.set(0, "k", "production");
    west = sites.start(size, 2);
  }

  private void assertLinks() {
    assertNull(sites.invite(west));
    awaitState(west, Site.State.ACTIVE);
    sites.sync();
    assertEverywhere("k", "production");
  }

  private String removeAtWest(String name) {
    return west.call(done -> admin(west).remove(name, false, done), "REMOVE");
  }

  private Failure putEntry(String name) {
    return west.<Result<SystemDatabase.Contents>>call(
            done ->
                west.machine(0)
                    .node
                    .system()
                    .write(contents -> List.of(new Change.Put(name, new byte[0])), done),
            "write")
        .failure();
  }

  @Test
  void tombstoneAtAnyMember_refusesTheJoin() {
    start(4);
    String key =
        IntStream.range(0, 100)
            .mapToObj(i -> "k" + i)
            .filter(one -> west.preferenceList(one).get(3).index == 0)
            .findFirst()
            .orElseThrow();
    west.set(1, key, "trial");
    sites.write(west, key, Draft::delete);

    assertTrue(sites.join(west).contains("tombstones"));
    assertNull(west.set(0, "k", "v").failure());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 4, 6, 8, 12})
  void writeDuringTheJoin_isRefusedOrRefusesIt(int afterMillis) {
    start(3);
    List<String> refusals = new ArrayList<>();
    admin(west).join(List.of(east.machine(0).siteAddress()), false, refusals::add);
    pass(afterMillis);
    boolean isWritten = west.set(2, "k", "stray").failure() == null;
    west.await(() -> !refusals.isEmpty(), "answer");

    assertEquals(isWritten, refusals.get(0) != null);
    assertEquals(isWritten, west.set(1, "k", "later").failure() == null);
  }

  @Test
  void candidate_bringsNoWriteAndNoSystemEntry() {
    start(3);
    assertNull(putEntry("before"));
    assertNull(sites.join(west));

    assertInstanceOf(Failure.ReadOnly.class, west.set(1, "k", "stray").failure());
    assertInstanceOf(Failure.ReadOnly.class, putEntry("after"));
    assertLinks();
    assertNull(east.machine(0).node.system().contents().get("before"));
  }

  @Test
  void join_canBeUndone() {
    start(3);
    assertNull(sites.join(west));
    assertNull(removeAtWest("s1"));
    assertNull(west.set(1, "k", "own").failure());
    assertNull(sites.invite(west));
    awaitRefusal(east, "has not been given RING SITE JOIN");
  }

  @Test
  void addAtTheNewCluster_linksNothing_andCanBeUndone() {
    start(1);
    assertNull(
        west.<String>call(
            done ->
                admin(west)
                    .add(
                        "s0",
                        admin(east).status().id(),
                        List.of(east.machine(0).siteAddress()),
                        false,
                        done),
            "ADD"));
    assertNull(sites.invite(west));
    awaitRefusal(east, "separate lists");

    assertNull(removeAtWest("s0"));
    assertNull(sites.join(west));

    assertLinks();
    assertNull(east.set(0, "k", "v").failure());
  }

  @Test
  void addOfAThirdSite_canBeUndone_andRepeated() {
    link(1);
    east.set(0, "k", "production");
    SimulatedCluster north = sites.start(1, 1);
    long id = admin(north).status().id();
    List<String> seeds = List.of(north.machine(0).siteAddress());
    assertNull(west.<String>call(done -> admin(west).add("typo", id, seeds, false, done), "ADD"));
    assertNull(removeAtWest("typo"));
    west.awaitLasting(() -> admin(west).status().links().size() == 1, "removal");

    assertNull(sites.invite(north));
    assertNull(sites.join(north));

    awaitState(north, Site.State.ACTIVE);
    assertEverywhere("k", "production");
  }

  @Test
  void siteThatHasLostAllDisks_cannotResumeUnderItsId() {
    link(1);
    west.machine(0).kill();
    west.machine(0).loseDisk();
    west.startAll();
    west.awaitLasting(() -> sites.join(west) == null, "JOIN");

    awaitRefusal(west, "but not its data");
    assertNull(admin(west).status().state());
  }
}
