package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedSites.admin;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.SharedSettings;
import io.cartwheel.cluster.state.Condition;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A linked site gets a machine that lacks the site's settings. */
@Tag("slow")
class SitePortlessMemberTest extends TwoSites {
  private static SharedSettings ofSite(String name) {
    return new SharedSettings("", true, new TreeMap<>(Map.of("site.name", name)));
  }

  private void restart(Machine machine, boolean hasPort) {
    String name = east.siteName;
    machine.kill();
    // Its peers keep its last report until they find it unreachable.
    east.time.advanceMillis(2_000);
    east.siteName = hasPort ? name : null;
    machine.start();
    east.siteName = name;
    east.await(east::allSeeEachOther, "connections");
  }

  private String moveHomeTo(SimulatedCluster site) {
    return east.call(
        done -> admin(east).moveHome(Database.ALL, "queue:", site.siteName, false, done), "HOME");
  }

  @Test
  void itsWrites_reachTheOtherSite_andItWarns() {
    link(3);
    Machine portless = east.machine(2);
    restart(portless, false);

    for (int i = 0; i < 20; i++) {
      assertNull(east.set(2, "key" + i, "v").failure());
      assertEquals(1, SimulatedSites.await(east, 1, 20_000));
      assertEverywhere("key" + i, "v");
    }
    assertTrue(portless.node.ring().state().has(Condition.SITE_UNREACHABLE));
    assertFalse(east.machine(0).node.ring().state().has(Condition.SITE_UNREACHABLE));
  }

  @Test
  void aPlannedMoveOfAHome_isRefusedUntilItHasItsPort() {
    link(3);
    assertNull(moveHomeTo(east));
    restart(east.machine(2), false);

    String refusal = moveHomeTo(west);

    assertTrue(refusal.contains("no site port: " + east.machine(2).name()), refusal);
    assertNull(east.set(0, "queue:a", "v").failure());
    restart(east.machine(2), true);
    assertNull(moveHomeTo(west));
    west.awaitLasting(() -> west.set(0, "queue:a", "w").failure() == null, "the new home");
  }

  @Test
  void aNewcomer_isNotCommittedUntilItHasTheSettings() {
    sites.onNew = machine -> machine.shared = ofSite("east");
    east = sites.add(3, 1);
    RingAdmin ring = east.machine(0).node.ring().admin();
    Machine newcomer = east.add();
    newcomer.shared = ofSite("");
    newcomer.start();
    east.await(() -> ring.seats().size() == 4, "the newcomer");
    MemberState joining = ring.seats().get(3).plan(MemberState.Status.MEMBER, 1);
    east.call(done -> ring.say(joining, () -> done.accept(true)), "join");

    east.await(() -> ring.keyspaces().refusalOfPlannedMembers() != null, "a refusal");
    assertTrue(ring.keyspaces().refusalOfPlannedMembers().contains("settings of site east"));

    newcomer.kill();
    newcomer.shared = ofSite("east");
    newcomer.start();
    pass(5_000);
    assertNull(ring.keyspaces().refusalOfPlannedMembers());
  }
}
