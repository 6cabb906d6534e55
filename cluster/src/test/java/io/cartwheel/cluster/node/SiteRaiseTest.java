package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.format.DataFormat.OLDEST_SERVED;
import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static io.cartwheel.cluster.node.SimulatedSites.machines;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Linked sites whose directories are those of cluster version 2, the first with sites. */
class SiteRaiseTest extends TwoSites {
  private static final int FIRST = 2;

  @Test
  void sitesRaiseOneAfterTheOther_andThenShareTheVersionAndAllWrites() {
    link(3);
    SimulatedSites.cut(east, west);
    assertNull(west.set(0, "before", "west").failure());
    for (SimulatedCluster site : sites.all) {
      leaveOldDirectories(site);
    }
    sites.heal();

    east.startAll();
    west.machine(0).start();
    pass(30_000);
    assertNull(east.set(0, "meanwhile", "east").failure());
    assertEquals(FIRST, admin(east).status().sharedVersion());
    assertEquals(FIRST, west.machine(0).node.ring().admin().upgrade().active());

    west.machine(1).start();
    west.machine(2).start();
    for (SimulatedCluster site : sites.all) {
      site.awaitLasting(
          () -> admin(site).status().sharedVersion() == OLDEST_SERVED, "shared version");
    }
    sites.sync();
    assertEverywhere("before", "west");
    assertEverywhere("meanwhile", "east");
  }

  /** Version 2 has recorded no versions. */
  private static void leaveOldDirectories(SimulatedCluster site) {
    Result<Contents> cleared =
        site.call(
            done -> site.machine(0).node.system().write(SiteRaiseTest::deleteVersions, done),
            "write");
    assertNull(cleared.failure());
    for (Machine machine : machines(site).toList()) {
      OlderRelease.leaveDirectory(machine, StoredVersion.at(FIRST));
    }
  }

  private static List<Change> deleteVersions(Contents contents) {
    return contents.under("sites/version/").keySet().stream()
        .<Change>map(Change.Delete::new)
        .toList();
  }
}
