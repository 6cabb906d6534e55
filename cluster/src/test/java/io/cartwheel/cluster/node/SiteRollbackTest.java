package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.FLOOR_MILLIS;
import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.cut;
import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.message.SystemMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.state.Condition;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A whole site comes back on snapshots of its volumes. */
@NullMarked
@Tag("slow")
class SiteRollbackTest extends TwoSites {
  private void linkWithKey(int westSize) {
    east = sites.add(1, 1);
    west = sites.add(westSize, 2);
    assertNull(east.set(0, "k", "v").failure());
    sites.sync();
  }

  private static List<ProbedDisk> snapshot(SimulatedCluster site) {
    return machines(site).map(Machine::copyDisk).toList();
  }

  private static void restartOn(SimulatedCluster site, List<ProbedDisk> disks) {
    machines(site).forEach(Machine::kill);
    for (Machine node : machines(site).toList()) {
      node.disk.close();
      node.disk = disks.get(node.index);
    }
    site.startAll();
  }

  private void awaitPurge(String key) {
    east.awaitLasting(
        () ->
            sites.all.stream()
                .flatMap(SimulatedSites::machines)
                .allMatch(node -> node.row(key).isEmpty()),
        "purge");
  }

  private void deleteAndPurge() {
    sites.write(east, "k", Draft::delete);
    awaitPurge("k");
  }

  private static boolean isOutdated(Machine node) {
    return node.node.ring().state().has(Condition.SITE_OUTDATED);
  }

  private void assertRefused(SimulatedCluster outdated, SimulatedCluster healthy) {
    pass(3 * FLOOR_MILLIS);
    assertEquals(List.of(), healthy.values(0, "k"));
    assertTrue(machines(outdated).allMatch(SiteRollbackTest::isOutdated));
    assertTrue(machines(healthy).noneMatch(SiteRollbackTest::isOutdated));
    assertTrue(admin(healthy).status().links().get(0).downReason().contains("old copies"));
  }

  @Test
  void snapshotsFromBeforeAPurge_stayRefused_untilTheLatestDisksAreBack() {
    linkWithKey(3);
    List<ProbedDisk> old = snapshot(west);
    deleteAndPurge();
    List<ProbedDisk> latest = snapshot(west);
    restartOn(west, old);
    assertRefused(west, east);
    sites.all.forEach(site -> restartOn(site, snapshot(site)));
    assertRefused(west, east);
    restartOn(west, latest);
    sites.sync();
    assertEverywhere("k");
  }

  @Test
  void snapshotFromACut_isRefused_thoughItIsYoungerThanTheDeletion() {
    linkWithKey(1);
    cut(east, west);
    sites.write(west, "k", Draft::delete);
    pass(FLOOR_MILLIS);
    List<ProbedDisk> old = snapshot(east);
    reunite();
    awaitPurge("k");
    restartOn(east, old);
    assertRefused(east, west);
  }

  @Test
  void snapshotFromBeforeAnExpiry_isRefused_withinTheGrace() {
    sites.graceMillis = 86_400_000;
    linkWithKey(1);
    List<ProbedDisk> old = snapshot(west);
    sites.beginExpire(east.machine(0), "k", 100);
    awaitPurge("k");
    restartOn(west, old);
    assertRefused(west, east);
  }

  @Test
  void snapshotsFromAfterTheLastPurge_catchUp() {
    linkWithKey(3);
    deleteAndPurge();
    List<ProbedDisk> recent = snapshot(west);
    assertNull(west.set(0, "later", "v").failure());
    sites.sync();
    restartOn(west, recent);
    sites.sync();
    assertEverywhere("later", "v");
    assertTrue(machines(west).noneMatch(SiteRollbackTest::isOutdated));
  }

  @Test
  void outdatedSite_isReplacedByANewOne_orGoesOnAlone() {
    linkWithKey(1);
    List<ProbedDisk> old = snapshot(west);
    deleteAndPurge();
    restartOn(west, old);
    assertRefused(west, east);
    cut(east, west);
    assertNull(east.<String>call(done -> admin(east).remove("s1", true, done), "REMOVE"));
    assertNull(west.<String>call(done -> admin(west).remove("s0", true, done), "REMOVE"));
    assertFalse(isOutdated(west.machine(0)));
    assertNull(east.set(0, "later", "v").failure());
    assertEquals(List.of("later"), sites.add(1, 1).machine(0).storedKeys());
  }

  @Test
  void purge_waitsUntilAllSitesHaveRecordedIt() {
    linkWithKey(1);
    sites.isLost = message -> message instanceof SystemMessages.SystemPage;
    sites.write(east, "k", Draft::delete);
    pass(5 * FLOOR_MILLIS);
    assertEquals(List.of("k"), east.machine(0).storedKeys());
    reunite();
    awaitPurge("k");
  }
}
